//! `LazySchema`, a schema text that is parsed only when a result is needed that the [`SchemaCache`] does not have.

use super::cache::{Canonical, Comparison, FormKey, SchemaCache};
use crate::LIGHT_BYTES;
use registrar_formats::protobuf::{ProtobufFile, ProtobufSchema};
use registrar_formats::{NamedText, Schema, SchemaError, Strictness, parse, parse_once, source_hash};
use registrar_model::{Level, Policy, SchemaContent, SchemaType, Sha256Hash};
use std::sync::{Arc, OnceLock};
use xxhash_rust::xxh3::xxh3_64;

/// The most bytes of a request's schema, with its references, for which the canonical text and the hashes are cached.
const MAX_CANONICAL_BYTES: usize = 1 << 20;

/// Where a schema's text comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Origin {
    Request,
    Table,
}

/// The input for parsing a schema: its own content, and the texts of the schemas that it refers to.
#[derive(Clone, Debug)]
pub(crate) struct Source {
    /// The schema's content, with its text as it was given and not yet in canonical form.
    pub(super) content: SchemaContent,
    pub(super) referenced: Arc<[NamedText]>,
    origin: Origin,
    /// The schema's cache key, which is computed when it is first needed. It is `None`, and no result is cached, if the
    /// texts are very long or the process has not seen the schema's text recently.
    hash: Option<OnceLock<Sha256Hash>>,
    cache: Arc<SchemaCache>,
}

impl Source {
    pub(super) fn of_request(
        content: SchemaContent,
        referenced: Arc<[NamedText]>,
        cache: Arc<SchemaCache>,
    ) -> Arc<Self> {
        Self::new(Origin::Request, content, referenced, cache)
    }

    pub(super) fn of_stored(
        content: SchemaContent,
        referenced: Arc<[NamedText]>,
        cache: Arc<SchemaCache>,
    ) -> Arc<Self> {
        Self::new(Origin::Table, content, referenced, cache)
    }

    fn new(origin: Origin, content: SchemaContent, referenced: Arc<[NamedText]>, cache: Arc<SchemaCache>) -> Arc<Self> {
        // A request's canonical form is cached also if it is long, because every producer sends its schema when it starts.
        let most_bytes = if origin == Origin::Request { MAX_CANONICAL_BYTES } else { LIGHT_BYTES };
        let mut source = Self { content, referenced, origin, hash: None, cache };
        // A fast hash suffices for admission. The key of the cache is the SHA-256 of the whole source.
        if source.bytes() <= most_bytes
            && source.cache.doorkeeper.record(xxh3_64(source.content.text.as_bytes()).to_le_bytes())
        {
            source.hash = Some(OnceLock::new());
        }
        Arc::new(source)
    }

    pub(super) fn with_text(self: Arc<Self>, text: String) -> Arc<Self> {
        let Self { content, referenced, origin, cache, .. } = Arc::unwrap_or_clone(self);
        Self::new(origin, SchemaContent { text, ..content }, referenced, cache)
    }

    fn hash(&self) -> Option<Sha256Hash> {
        Some(*self.hash.as_ref()?.get_or_init(|| source_hash(&self.content, &self.referenced)))
    }

    /// Runs `check`, the test of the limits on nesting and values, unless this source is known to pass it.
    pub(super) fn check_limits<E>(&self, check: impl FnOnce() -> Result<(), E>) -> Result<(), E> {
        if self.hash().and_then(|hash| self.cache.within_limits.get(&hash)).is_none() {
            check()?;
            self.hash().inspect(|&hash| self.cache.within_limits.insert(hash, (), 0));
        }
        Ok(())
    }

    /// Parses the schema, as far as the cache lacks it and its imports.
    fn parse(&self, strictness: Strictness) -> Result<Schema, SchemaError> {
        let Self { content: SchemaContent { schema_type, text, .. }, referenced, cache, .. } = self;
        if *schema_type == SchemaType::Protobuf {
            let read_import = |text: &str| cache.trees.import(text);
            return ProtobufSchema::with_imports(self.protobuf_file()?, referenced, read_import).map(Schema::Protobuf);
        }

        match (strictness, self.origin) {
            (Strictness::Existing, Origin::Request) => parse_once(*schema_type, text, referenced),
            (Strictness::Existing, Origin::Table) => {
                let cached = cache.trees.schema(*schema_type, text, referenced);
                cached.map_or_else(|| parse(*schema_type, text, referenced, strictness), Ok)
            }
            (Strictness::New, _) => parse(*schema_type, text, referenced, strictness),
        }
    }

    fn protobuf_file(&self) -> Result<ProtobufFile, SchemaError> {
        let text = &self.content.text;
        let cached = if self.origin == Origin::Table { self.cache.trees.file(text) } else { None };
        cached.map_or_else(|| ProtobufFile::parse(text), Ok)
    }

    /// Returns the bytes of the schema's text and of all referenced texts together.
    pub(super) fn bytes(&self) -> usize {
        self.content.text.len() + self.referenced.iter().map(|other| other.text.len()).sum::<usize>()
    }
}

/// A schema text with its parsing options. It is parsed only when a result is needed that the cache does not have.
#[derive(Clone, Debug)]
pub(crate) struct LazySchema {
    source: Arc<Source>,
    strictness: Strictness,
    is_normalized: bool,
    /// The parsed schema before normalization, if it was already parsed, so that it need not be parsed again.
    plain: Option<Schema>,
    tree: OnceLock<Schema>,
}

impl LazySchema {
    pub(super) fn new(source: &Arc<Source>, strictness: Strictness) -> Self {
        Self { source: Arc::clone(source), strictness, is_normalized: false, plain: None, tree: OnceLock::new() }
    }

    pub(super) fn normalized(&self) -> Self {
        Self { is_normalized: true, plain: self.tree.get().cloned(), ..Self::new(&self.source, self.strictness) }
    }

    /// Returns the schema as it was sent, or `None` unless this one is normalized.
    pub(super) fn before_normalizing(&self) -> Option<Self> {
        let tree = self.plain.clone().map(OnceLock::from).unwrap_or_default();
        self.is_normalized.then(|| Self { tree, ..Self::new(&self.source, self.strictness) })
    }

    /// Returns an unparsed schema that has `text` and the references of this schema.
    pub(super) fn with_text(&self, text: String) -> Self {
        Self::new(&Arc::clone(&self.source).with_text(text), Strictness::Existing)
    }

    /// Returns this schema with the strict parsing rules for new schemas, or `None` if it is normalized.
    pub(super) fn as_new(&self) -> Option<Self> {
        let tree = self.tree.get().and_then(Schema::as_new).map(OnceLock::from).unwrap_or_default();
        (!self.is_normalized).then(|| Self { tree, ..Self::new(&self.source, Strictness::New) })
    }

    /// Whether this value holds its parsed schema.
    pub(super) fn is_parsed(&self) -> bool {
        self.tree.get().is_some()
    }

    /// Returns the bytes of the schema's text and of all referenced texts together.
    pub(crate) fn bytes(&self) -> usize {
        self.source.bytes()
    }

    /// Returns the texts of all schemas that this schema refers to, directly or not.
    pub(crate) fn referenced(&self) -> &[NamedText] {
        &self.source.referenced
    }

    /// Returns the content of this schema, with its text as it was given.
    pub(crate) fn content(&self) -> &SchemaContent {
        &self.source.content
    }

    /// Returns an unparsed stored schema with `content`, which must have the same references as this one.
    pub(super) fn with_content(&self, content: SchemaContent) -> Self {
        let source = Source::of_stored(content, Arc::clone(&self.source.referenced), Arc::clone(&self.source.cache));
        Self::new(&source, Strictness::Existing)
    }

    /// Whether the results for this schema are not cached, because its text is new to the process or very long.
    pub(super) fn is_uncached(&self) -> bool {
        self.source.hash.is_none()
    }

    /// Returns the cache key for a compatibility check against `old`, or `None` if either schema is not cacheable.
    pub(crate) fn comparison(&self, old: &Self, level: Level, policy: Policy) -> Option<Comparison> {
        Some((self.light_key()?, old.light_key()?, level, policy))
    }

    /// Returns the schema's canonical text and hashes from the cache, or has `of` compute them from the parsed schema.
    pub(super) fn canonical(&mut self, of: impl FnOnce(&Schema) -> Canonical) -> Result<Canonical, SchemaError> {
        let cache = &self.source.cache.canonical;
        let key = self.key();
        if let Some(cached) = key.and_then(|key| cache.get(&key)) {
            return Ok(Canonical::clone(&cached));
        }
        let made = of(self.tree()?);
        if let Some(key) = key {
            cache.insert(key, Arc::new(made.clone()), size_of::<Canonical>() + made.text.len());
        }
        self.plain = None;
        Ok(made)
    }

    pub(super) fn validate(&self, strict: bool) -> Result<(), SchemaError> {
        let cache = &self.source.cache.valid;
        let key = self.key().map(|key| (key, strict));
        if key.and_then(|key| cache.get(&key)).is_none() {
            self.tree()?.validate(strict)?;
            key.inspect(|&key| cache.insert(key, (), 0));
        }
        Ok(())
    }

    pub(super) fn tree(&self) -> Result<&Schema, SchemaError> {
        if let Some(tree) = self.tree.get() {
            return Ok(tree);
        }
        let plain = self.plain.clone().map_or_else(|| self.source.parse(self.strictness), Ok)?;
        let tree = if self.is_normalized { plain.normalized()? } else { plain };
        Ok(self.tree.get_or_init(|| tree))
    }

    /// Parses this stored Protobuf schema with the parsed imports that it shares with `other`, which the cache may have
    /// no room for. It does nothing for any other schema, or for one that is already parsed or has no references.
    pub(super) fn parse_beside(&self, other: &Self) -> Result<(), SchemaError> {
        let Source { content, referenced, cache, .. } = &*self.source;
        if content.schema_type != SchemaType::Protobuf || referenced.is_empty() || self.is_parsed() {
            return Ok(());
        }
        let Schema::Protobuf(neighbour) = other.tree()? else { return Ok(()) };
        let file = self.source.protobuf_file()?;
        let tree = neighbour.other_version(other.referenced(), file, referenced, |text| cache.trees.import(text))?;
        self.tree.get_or_init(|| Schema::Protobuf(tree));
        Ok(())
    }

    /// Returns this parsed stored schema, and caches it unless its text is long or new to the process.
    pub(super) fn stored_tree(&self) -> Result<Schema, SchemaError> {
        let tree = self.tree()?;
        if !self.is_uncached() {
            self.keep_tree();
        }
        Ok(tree.clone())
    }

    /// Caches this stored schema, however long it is, if it has been parsed.
    pub(crate) fn keep_tree(&self) {
        let Source { content, referenced, cache, .. } = &*self.source;
        if let Some(tree) = self.tree.get() {
            cache.trees.keep(&content.text, referenced, tree);
        }
    }

    /// Returns this request's parsed schema as parsing its `stored` text would give it. Returns `None` if it has not been
    /// parsed, or is not known to be the same.
    pub(super) fn tree_as_stored(&self, stored: &str) -> Option<Schema> {
        self.tree.get().filter(|tree| tree.text() == stored)?.as_stored()
    }

    /// Caches this request's parsed schema for its `stored` text, in place of the version that it has `superseded`.
    pub(super) fn keep_as_stored(&self, stored: &str, superseded: Option<&SchemaContent>) {
        let Source { referenced, cache, .. } = &*self.source;
        if let Some(old) = superseded {
            cache.trees.remove(old.schema_type, &old.text);
        }
        if let Some(tree) = self.tree_as_stored(stored) {
            cache.trees.keep(stored, referenced, &tree);
        }
    }

    /// Returns the cache key if the schema is short enough for its verdicts to be cached.
    fn light_key(&self) -> Option<FormKey> {
        if self.bytes() <= LIGHT_BYTES { self.key() } else { None }
    }

    fn key(&self) -> Option<FormKey> {
        Some((self.source.hash()?, self.strictness, self.is_normalized))
    }
}
