//! `Candidate`, a parsed schema that is to be registered, looked up or checked, with its hashes, metadata and rules
//! (rest-api.md §6.1 C4c, C4d). Metadata or rules that the request omits come from the latest live version, and the
//! configuration adds defaults and overrides.

use super::cache::Canonical;
use super::lazy_schema::LazySchema;
use super::reference_cache::SharedReferences;
use crate::{Registered, RegistryError};
use registrar_formats::search::{hint_of, hint_of_parsed};
use registrar_formats::{Schema, SchemaError, content_hash, equality_hash, guid};
use registrar_model::{
    Config, DatedState, Metadata, MetadataDiscriminator, Reference, RuleSet, SchemaContent, SchemaId, SchemaType,
    Version,
};
use registrar_store::{ContentKeys, StoreError};
use std::sync::{Arc, OnceLock};

/// A schema to register, look up or check, which is known to parse. It includes its references, metadata and rules.
#[derive(Clone, Debug)]
pub(crate) struct Candidate {
    pub(crate) form: LazySchema,
    is_strict: bool,
    pub(crate) content: SchemaContent,
    keys: LazyKeys,
    /// The cache of the referenced versions that this attempt has read, beginning with those that this schema refers
    /// to.
    pub(crate) references: SharedReferences,
}

/// A schema's hashes, possibly not computed yet. A compatibility check needs none, and they cost a tenth of its time.
#[derive(Clone, Debug)]
enum LazyKeys {
    Computed(ContentKeys),
    OnDemand(Schema, Arc<OnceLock<ContentKeys>>),
}

impl Candidate {
    /// Builds a candidate from the schema `form`, and stores its canonical text in `content`. It fails if `form` does
    /// not parse.
    pub(super) fn new(
        mut form: LazySchema,
        mut content: SchemaContent,
        references: SharedReferences,
    ) -> Result<Self, SchemaError> {
        if form.is_uncached() {
            let schema = form.tree()?.clone();
            schema.text().clone_into(&mut content.text);
            let is_strict = schema.as_new().is_some();
            return Ok(Self { form, is_strict, content, keys: LazyKeys::OnDemand(schema, Arc::default()), references });
        }
        let Canonical { text, keys, is_strict } = form.canonical(|schema| {
            schema.text().clone_into(&mut content.text);
            Canonical {
                is_strict: schema.as_new().is_some(),
                keys: content_keys(schema, &content),
                text: std::mem::take(&mut content.text),
            }
        })?;
        Ok(Self {
            form,
            is_strict,
            content: SchemaContent { text, ..content },
            keys: LazyKeys::Computed(keys),
            references,
        })
    }

    /// The hashes under which the content is stored and looked up.
    pub(crate) fn keys(&self) -> &ContentKeys {
        match &self.keys {
            LazyKeys::Computed(keys) => keys,
            LazyKeys::OnDemand(schema, keys) => keys.get_or_init(|| content_keys(schema, &self.content)),
        }
    }

    /// Returns a copy of this candidate that counts as parsed by the stricter rules for new schemas, or `None` if its
    /// text is not known to pass them.
    pub(super) fn as_new(&self) -> Option<Self> {
        let form = self.form.as_new()?;
        if !self.is_strict && !form.is_parsed() {
            return None;
        }
        Some(Self {
            form,
            is_strict: true,
            content: self.content.clone(),
            keys: self.keys.clone(),
            references: self.references.clone(),
        })
    }

    /// Replaces the canonical text with `text`, as another registry has stored it. They can differ, because a few
    /// normalized texts are not their own canonical form.
    pub(super) fn with_stored_text(self, text: &str) -> Result<Self, RegistryError> {
        if self.content.text == text {
            return Ok(self);
        }
        let content = SchemaContent { text: text.to_owned(), ..self.content.clone() };
        let keys = match content.schema_type {
            SchemaType::Protobuf => keys_of(text, &content),
            SchemaType::Avro | SchemaType::Json => content_keys(self.schema()?, &content),
        };
        Ok(Self { content, keys: LazyKeys::Computed(keys), ..self })
    }

    /// The parsed schema.
    pub(crate) fn schema(&self) -> Result<&Schema, RegistryError> {
        self.form.tree().map_err(|error| parsed_before(&error))
    }

    /// Builds the search hint of a validated schema, from its parsed form if that stands for the stored text.
    pub(crate) fn search_hint(&self) -> Vec<u8> {
        match self.form.tree_as_stored(&self.content.text) {
            Some(schema) => hint_of_parsed(&self.content, &schema),
            None => hint_of(&self.content),
        }
    }

    /// Caches the parsed schema, which has become the latest version, for the next check. `superseded` is a version
    /// that no check will compare any more.
    pub(crate) fn keep_as_latest(&self, superseded: Option<&SchemaContent>) {
        self.form.keep_as_stored(&self.content.text, superseded);
    }

    /// Builds the response to a registration of this schema under `id` and `version`. Its `is_new` is false.
    pub(crate) fn registered(&self, id: SchemaId, version: Version, format: &str) -> Result<Registered, RegistryError> {
        let mut content = self.content.clone();
        if !format.is_empty() {
            content.text = self.schema()?.formatted(format);
        }
        let state = DatedState::Enabled;
        Ok(Registered {
            id,
            version,
            guid: self.keys().guid,
            content,
            ts: None,
            create_ts: None,
            deleted: None,
            state,
            is_new: false,
            warnings: Vec::new(),
            losses: None,
        })
    }

    /// Returns the schema with the metadata and rules that it inherits from the configuration and the latest version,
    /// or `None` if that changes nothing.
    pub(crate) fn with_inherited_contract(
        &self,
        contract: Contract<'_>,
        latest: Option<&SchemaContent>,
        numbering: Numbering,
    ) -> Result<Option<Self>, RegistryError> {
        let own = &self.content;
        let metadata = own.metadata.as_ref().or_else(|| latest?.metadata.as_ref());
        let rule_set = own.rule_set.as_ref().or_else(|| latest?.rule_set.as_ref());
        let metadata = numbering.apply(contract.metadata(metadata));
        let rule_set = contract.rule_set(rule_set);
        if metadata == own.metadata && rule_set == own.rule_set {
            return Ok(None);
        }
        self.with_content(SchemaContent { metadata, rule_set, ..own.clone() }).map(Some)
    }

    /// Returns the schema without the metadata property `confluent:version`, or `None` if it has no such number.
    pub(crate) fn without_version_number(&self) -> Result<Option<Self>, RegistryError> {
        if !matches!(self.keys().discriminator, MetadataDiscriminator::Numbered(_)) {
            return Ok(None);
        }
        let metadata = Metadata::filed(self.content.metadata.as_ref());
        self.with_content(SchemaContent { metadata, ..self.content.clone() }).map(Some)
    }

    /// Returns the schema with the metadata and rules of `content`.
    fn with_content(&self, content: SchemaContent) -> Result<Self, RegistryError> {
        Ok(Self {
            keys: LazyKeys::Computed(content_keys(self.schema()?, &content)),
            form: self.form.clone(),
            is_strict: self.is_strict,
            content,
            references: self.references.clone(),
        })
    }
}

/// Builds the error for a schema that has parsed once and then fails to parse, which is a bug.
fn parsed_before(error: &SchemaError) -> RegistryError {
    StoreError::Broken(format!("a schema does not parse a second time: {error}")).into()
}

pub(super) fn content_keys(schema: &Schema, content: &SchemaContent) -> ContentKeys {
    keys_of(&schema.equality_text(), content)
}

/// Computes the hashes under which a schema is stored and looked up. `text` is the form in which lookups compare it.
pub(super) fn keys_of(text: &str, content: &SchemaContent) -> ContentKeys {
    let equality = |references: &[Reference]| {
        equality_hash(content.schema_type, text, references, content.metadata.as_ref(), content.rule_set.as_ref())
    };
    ContentKeys {
        hash: content_hash(content),
        equality: equality(&content.references),
        discriminator: MetadataDiscriminator::of(content.metadata.as_ref()),
        inlined: (!content.references.is_empty()).then(|| equality(&[])),
        guid: guid(content),
    }
}

/// The default and override metadata and rules that a configuration adds to every schema.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Contract<'a> {
    default_metadata: Option<&'a Metadata>,
    override_metadata: Option<&'a Metadata>,
    default_rule_set: Option<&'a RuleSet>,
    override_rule_set: Option<&'a RuleSet>,
}

impl<'a> Contract<'a> {
    pub(crate) fn of(config: &'a Config) -> Self {
        Self {
            default_metadata: config.default_metadata.as_ref(),
            override_metadata: config.override_metadata.as_ref(),
            default_rule_set: config.default_rule_set.as_ref(),
            override_rule_set: config.override_rule_set.as_ref(),
        }
    }

    pub(crate) fn is_empty(self) -> bool {
        let metadata = self.default_metadata.is_none() && self.override_metadata.is_none();
        metadata && self.default_rule_set.is_none() && self.override_rule_set.is_none()
    }

    pub(crate) fn metadata(self, specific: Option<&Metadata>) -> Option<Metadata> {
        let parts = [self.default_metadata, specific, self.override_metadata];
        parts.into_iter().flatten().fold(None, |left: Option<Metadata>, right| {
            Some(left.map_or_else(|| right.clone(), |left| left.merged(right)))
        })
    }

    pub(crate) fn rule_set(self, specific: Option<&RuleSet>) -> Option<RuleSet> {
        let parts = [self.default_rule_set, specific, self.override_rule_set];
        parts.into_iter().flatten().fold(None, |left: Option<RuleSet>, right| {
            Some(left.map_or_else(|| right.clone(), |left| left.merged(right)))
        })
    }
}

/// Whether a schema's metadata property `confluent:version` is set to its version number (rest-api.md §6.1 C4d).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Numbering {
    /// Leaves the metadata property `confluent:version` alone, as lookups do.
    Off,
    /// Sets `confluent:version` to this version only if the metadata already has that property.
    Kept(Version),
    /// Always sets `confluent:version` to this version, because the request names a version.
    Set(Version),
}

impl Numbering {
    fn apply(self, metadata: Option<Metadata>) -> Option<Metadata> {
        let number = |version: Version| i64::from(version.get());
        match self {
            Self::Set(version) => Some(metadata.unwrap_or_default().with_version(number(version))),
            Self::Kept(version) => metadata
                .map(|metadata| if metadata.has_version() { metadata.with_version(number(version)) } else { metadata }),
            Self::Off => metadata,
        }
    }
}
