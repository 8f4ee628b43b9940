//! A stored content as a schema.

use super::cache::{Form, Source};
use super::incoming_schema::unparsable;
use crate::error::Posted;
use crate::{Registry, RegistryError};
use registrar_formats::{Schema, Strictness};
use registrar_model::{ContextName, SchemaContent, Subject};
use std::sync::Arc;

/// A stored content with the texts that it refers to, not yet parsed.
pub(crate) struct Stored<'a> {
    context: &'a ContextName,
    content: &'a SchemaContent,
    pub(crate) form: Form,
}

impl Registry {
    /// Reads the texts that a stored content refers to.
    pub(crate) async fn stored<'a>(
        &self,
        context: &'a ContextName,
        content: &'a SchemaContent,
    ) -> Result<Stored<'a>, RegistryError> {
        let mut texts = Vec::new();
        if !content.references.is_empty() {
            let refusal = |details| broken(context, content, details);
            texts = Box::pin(self.texts_of(context, &content.references, refusal)).await?;
        }
        self.admit(content.text.len() + texts.iter().map(|other| other.text.len()).sum::<usize>()).await;
        let source = Source::new(content.clone(), texts, Arc::clone(&self.schemas));
        Ok(Stored { context, content, form: Form::new(&source, Strictness::Existing) })
    }
}

impl Stored<'_> {
    /// The parsed schema.
    pub(crate) fn schema(&self) -> Result<Schema, RegistryError> {
        self.form.tree_to_compare().map_err(|error| broken(self.context, self.content, error.to_string()))
    }
}

fn broken(context: &ContextName, content: &SchemaContent, details: String) -> RegistryError {
    unparsable(
        Posted { subject: Subject::new(context.clone(), ""), version: 0, id: None, content: content.clone() },
        details,
    )
}
