//! `IncomingSchema`, a request's schema with its references resolved but not yet parsed, and the checks of its size.

use super::candidate::Candidate;
use super::lazy_schema::{LazySchema, Source};
use super::references::ResolvedReferences;
use crate::error::RequestExcerpt;
use crate::{InvalidSchema, Limit, Registry, RegistryError, SchemaRequest};
use registrar_formats::{SchemaError, Strictness, extent, protobuf};
use registrar_model::{Reference, SchemaContent, SchemaId, SchemaType, Subject};
use registrar_settings::declared::REGISTRAR_PROTOBUF_EDITIONS;
use std::sync::Arc;

/// A request's schema with its references resolved, not yet parsed.
#[derive(Clone, Debug)]
pub(crate) struct IncomingSchema {
    subject: Subject,
    version: i32,
    id: Option<SchemaId>,
    pub(crate) schema_type: SchemaType,
    source: Arc<Source>,
    /// Whether the schema's text is stored as it was given, and not in its canonical form. That is so in a restore.
    keeps_text: bool,
    /// The schema's resolved references. Their texts have been moved to `source`.
    pub(crate) resolved: ResolvedReferences,
}

impl Registry {
    /// Prepares a request's schema for parsing: checks the limits on its size, and reads the texts that it refers to.
    /// For a large schema, it then waits until the scheduler admits the work.
    pub(crate) async fn incoming(
        &self,
        subject: &Subject,
        request: &SchemaRequest,
    ) -> Result<IncomingSchema, RegistryError> {
        let schema_type = Self::schema_type(request.schema_type.as_deref())?;
        let text = request.schema.clone().unwrap_or_default();
        if text.len() > self.settings.max_schema_bytes {
            return Err(Limit::SchemaBytes(self.settings.max_schema_bytes).into());
        }
        if request.references.len() > self.settings.max_references {
            return Err(Limit::References(self.settings.max_references).into());
        }

        let SchemaRequest { version, id, .. } = *request;
        let metadata = request.metadata.clone();
        let rule_set = request.rule_set.clone();
        let mut content =
            SchemaContent { schema_type, text, references: posted_references(request), metadata, rule_set };

        let refusal = |details| {
            unparsable(RequestExcerpt { subject: subject.clone(), version, id, content: content.clone() }, details)
        };
        let mut resolved = ResolvedReferences::default();
        if !request.references.is_empty() {
            resolved = Box::pin(self.resolve(subject.context(), &request.references, refusal)).await?;
            content.references.clone_from(&resolved.references);
        }

        let source = Source::of_request(content, std::mem::take(&mut resolved.texts).into(), Arc::clone(&self.schemas));
        // A restored version keeps its text as it was stored.
        let keeps_text = self.original.is_some() && id.is_some();
        let incoming =
            IncomingSchema { subject: subject.clone(), version, id, schema_type, source, keeps_text, resolved };

        self.check_pending(schema_type)?;
        incoming.source.check_limits(|| self.check_extent(&incoming))?;
        self.check_edition(&incoming)?;
        self.admit(incoming.bytes()).await;
        Ok(incoming)
    }

    /// Checks, before any parsing, that the schema is within `max_nesting`, and with its references within
    /// `max_values`.
    fn check_extent(&self, incoming: &IncomingSchema) -> Result<(), RegistryError> {
        let nesting = self.settings.max_nesting;
        let values = self.settings.max_values;
        if incoming.bytes() <= nesting.min(values) {
            return Ok(());
        }
        let own = extent(incoming.schema_type, &incoming.source.content.text);
        if own.nesting > nesting {
            return Err(Limit::Nesting(nesting).into());
        }
        // Their nesting was checked when they were registered, and each value takes at least a byte.
        let others = incoming.source.referenced.iter().map(|other| extent(incoming.schema_type, &other.text).values);
        if incoming.bytes() > values && own.values + others.sum::<usize>() > values {
            return Err(Limit::Values(values).into());
        }
        Ok(())
    }

    /// Refuses a Protobuf schema that uses an edition, unless `REGISTRAR_PROTOBUF_EDITIONS` is on.
    /// Confluent's Java client parses stored texts, and cannot read an `edition` line.
    fn check_edition(&self, incoming: &IncomingSchema) -> Result<(), RegistryError> {
        if incoming.schema_type != SchemaType::Protobuf {
            return Ok(());
        }
        match protobuf::refuse_edition(&incoming.source.content.text) {
            Err(error) if !self.settings.values.get(&REGISTRAR_PROTOBUF_EDITIONS) => {
                Err(incoming.unparsable(format!("{error} (see the setting REGISTRAR_PROTOBUF_EDITIONS)")))
            }
            _ => Ok(()),
        }
    }

    /// Parses the schema type of a request, in upper or lower case. It is Avro if the request names none.
    pub(crate) fn schema_type(name: Option<&str>) -> Result<SchemaType, RegistryError> {
        let Some(name) = name else { return Ok(SchemaType::Avro) };
        SchemaType::parse(&name.to_ascii_uppercase()).ok_or_else(|| InvalidSchema::UnknownType(name.to_owned()).into())
    }
}

impl IncomingSchema {
    /// Returns the bytes of the schema's text and of all referenced texts together.
    pub(crate) fn bytes(&self) -> usize {
        self.source.bytes()
    }

    /// Returns this schema with its text replaced, and with the same references, metadata and rules.
    pub(crate) fn with_text(self, text: &str) -> Self {
        Self { source: self.source.with_text(text.to_owned()), ..self }
    }

    /// Returns a Protobuf descriptor without its `features` options, as earlier releases stored it. Returns `None` if
    /// that makes no difference.
    pub(super) fn without_features(&self) -> Option<Self> {
        let descriptor = (self.schema_type == SchemaType::Protobuf).then_some(&self.source.content.text)?;
        protobuf::text_without_features(descriptor).map(|text| self.clone().with_text(&text))
    }

    /// Parses the schema, and returns it in the form in which it is stored and looked up.
    pub(crate) fn parse(&self, strictness: Strictness) -> Result<Candidate, RegistryError> {
        let form = LazySchema::new(&self.source, strictness);
        let candidate =
            self.candidate(form, self.resolved.references.clone(), |error| self.unparsable(error.to_string()))?;
        if self.keeps_text { candidate.with_stored_text(&self.source.content.text) } else { Ok(candidate) }
    }

    /// Parses the schema by the strict rules for new schemas, and reuses the `lenient` result where that is known to be
    /// the same. A text that only earlier releases accepted passes here, since validation has already judged it.
    pub(crate) fn parse_as_new(&self, lenient: &Candidate) -> Result<Candidate, RegistryError> {
        match lenient.as_new().map_or_else(|| self.parse(Strictness::New), Ok) {
            Err(_) if lenient.schema()?.is_only_tolerated(false) => Ok(lenient.clone()),
            parsed => parsed,
        }
    }

    /// Refuses a JSON Schema with a reference that would have to be fetched over the network. Imports are refused too.
    pub(crate) fn check_remote(&self, candidate: &Candidate) -> Result<(), RegistryError> {
        candidate.schema()?.check_remote().map_err(|error| self.unparsable(error.to_string()))
    }

    /// Returns `candidate` with its text normalized, its references sorted, and adjacent duplicates among them removed.
    pub(crate) fn normalize(&self, candidate: &Candidate) -> Result<Candidate, RegistryError> {
        let mut references = candidate.content.references.clone();
        references.sort_by(|a, b| (&a.subject, a.version).cmp(&(&b.subject, b.version)));
        references.dedup();
        self.candidate(candidate.form.normalized(), references, |error| self.unsound(error.to_string()))
    }

    /// Builds the candidate for `form`, and refuses one whose text is empty. A Protobuf text of comments alone may
    /// become empty when it is normalized. A response cannot show that, and sent back it would not be a schema.
    fn candidate(
        &self,
        form: LazySchema,
        references: Vec<Reference>,
        refusal: impl FnOnce(SchemaError) -> RegistryError,
    ) -> Result<Candidate, RegistryError> {
        let metadata = self.source.content.metadata.clone();
        let rule_set = self.source.content.rule_set.clone();
        let content =
            SchemaContent { schema_type: self.schema_type, text: String::new(), references, metadata, rule_set };
        let candidate = Candidate::new(form, content, self.resolved.cache.clone()).map_err(refusal)?;
        if candidate.content.text.trim().is_empty() { Err(InvalidSchema::Empty.into()) } else { Ok(candidate) }
    }

    /// Builds the error for a schema that does not parse, or whose references are invalid. For Avro, its message
    /// repeats the request.
    pub(crate) fn unparsable(&self, details: String) -> RegistryError {
        unparsable(self.posted(), details)
    }

    /// Builds the error for a schema that parses but is invalid. Its message repeats the request.
    pub(super) fn unsound(&self, details: String) -> RegistryError {
        InvalidSchema::Unsound { request: Box::new(self.posted()), details }.into()
    }

    fn posted(&self) -> RequestExcerpt {
        RequestExcerpt {
            subject: self.subject.clone(),
            version: self.version,
            id: self.id,
            content: self.source.content.clone(),
        }
    }
}

pub(super) fn unparsable(posted: RequestExcerpt, details: String) -> RegistryError {
    InvalidSchema::Unparsable { request: Box::new(posted), details }.into()
}

/// Returns a request's references as an error message quotes them, with "null" for a missing name or subject.
fn posted_references(request: &SchemaRequest) -> Vec<Reference> {
    let posted = request.references.iter();
    let printed = |text: &Option<String>| text.clone().unwrap_or_else(|| "null".to_owned());
    posted
        .map(|reference| Reference {
            name: printed(&reference.name),
            subject: printed(&reference.subject),
            version: reference.version.unwrap_or_default(),
        })
        .collect()
}
