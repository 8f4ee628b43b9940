//! Loads the references of a stored schema, and parses it on demand.

use super::incoming_schema::unparsable;
use super::lazy_schema::{LazySchema, Source};
use super::reference_cache::ReferenceCache;
use crate::error::RequestExcerpt;
use crate::{Forbidden, Registry, RegistryError};
use registrar_access::Action;
use registrar_formats::{Schema, SchemaError, Strictness};
use registrar_model::{ContextName, SchemaContent, Subject};
use std::sync::Arc;

/// A stored schema with the texts that it refers to. It is parsed only on demand.
pub(crate) struct UnparsedSchema<'a> {
    context: &'a ContextName,
    content: &'a SchemaContent,
    pub(crate) form: LazySchema,
    /// Whether the caller may read all schemas that this stored schema refers to.
    pub(crate) is_readable: bool,
}

impl Registry {
    /// Reads the texts that a stored schema refers to, and returns the schema ready to be parsed.
    pub(crate) async fn stored<'a>(
        &self,
        context: &'a ContextName,
        content: &'a SchemaContent,
    ) -> Result<UnparsedSchema<'a>, RegistryError> {
        self.stored_with(context, content, &mut ReferenceCache::default()).await
    }

    /// Reads the texts that a stored schema refers to through `cache`, so that several versions share those reads.
    pub(crate) async fn stored_with<'a>(
        &self,
        context: &'a ContextName,
        content: &'a SchemaContent,
        cache: &mut ReferenceCache,
    ) -> Result<UnparsedSchema<'a>, RegistryError> {
        let mut texts = Vec::new();
        let mut is_readable = true;
        if !content.references.is_empty() {
            let refusal = |details| broken(context, content, details);
            (texts, is_readable) = Box::pin(self.texts_of(context, &content.references, cache, refusal)).await?;
            self.admit(cache.content_bytes()).await;
        }
        self.admit_content(content, texts.iter().map(|other| other.text.len()).sum::<usize>()).await;
        let source = Source::of_stored(content.clone(), texts.into(), Arc::clone(&self.schemas));
        Ok(UnparsedSchema { is_readable, context, content, form: LazySchema::new(&source, Strictness::Existing) })
    }
}

impl<'a> UnparsedSchema<'a> {
    /// Returns a stored schema that has the same references as `other`, whose texts it shares. `is_readable` says whether
    /// the caller may read those.
    pub(crate) fn beside(
        other: &LazySchema,
        is_readable: bool,
        context: &'a ContextName,
        content: &'a SchemaContent,
    ) -> Self {
        Self { context, content, form: other.with_content(content.clone()), is_readable }
    }
}

impl LazySchema {
    /// Returns the parsed schema without storing it in `self`, so that holding many of these takes little memory.
    pub(crate) fn detached_schema(&self) -> Result<Schema, SchemaError> {
        self.clone().stored_tree()
    }
}

impl UnparsedSchema<'_> {
    /// Returns the parsed schema for a response that may quote its references. Fails unless the caller may read them.
    pub(crate) fn shown_schema(&self) -> Result<Schema, RegistryError> {
        if self.is_readable {
            self.schema()
        } else {
            Err(RegistryError::Forbidden(Forbidden {
                own_context: None,
                action: Action::ReadSubject,
                resource: None,
                grants: Vec::new(),
            }))
        }
    }

    /// Returns the parsed schema. For Protobuf, it reuses the parsed imports that this schema shares with `other`.
    pub(crate) fn schema_beside(&self, other: &LazySchema) -> Result<Schema, RegistryError> {
        self.form.parse_beside(other).map_err(|error| broken(self.context, self.content, error.to_string()))?;
        self.schema()
    }

    /// The parsed schema.
    pub(crate) fn schema(&self) -> Result<Schema, RegistryError> {
        self.form.stored_tree().map_err(|error| broken(self.context, self.content, error.to_string()))
    }
}

pub(crate) fn broken(context: &ContextName, content: &SchemaContent, details: String) -> RegistryError {
    unparsable(
        RequestExcerpt { subject: Subject::new(context.clone(), ""), version: 0, id: None, content: content.clone() },
        details,
    )
}
