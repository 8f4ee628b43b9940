//! Prepares a stored schema for a response: it converts the text to the requested format, and adds the context to its
//! references.

use super::no_content;
use crate::{Registry, RegistryError, VersionedSchema};
use registrar_model::{ContextName, Reference, SchemaContent, Subject};
use registrar_store::VersionRow;

impl Registry {
    /// Rewrites a schema's text in the requested `format`. An empty format keeps the stored text (rest-api.md §6.11).
    pub(crate) async fn render(
        &self,
        context: &ContextName,
        content: &mut SchemaContent,
        format: &str,
    ) -> Result<(), RegistryError> {
        // Large texts are copied and written into answers one at a time.
        self.admit_content(content, 0).await;
        if !format.trim().is_empty() {
            let stored = Box::pin(self.stored(context, content)).await?;
            let schema = if format.trim().eq_ignore_ascii_case("resolved") {
                stored.shown_schema()?
            } else {
                stored.schema()?
            };
            content.text = schema.formatted(format.trim());
        }
        Ok(())
    }

    /// Builds the response for a version, with its text in the requested `format`. `row.content` must be loaded.
    pub(crate) async fn versioned(
        &self,
        subject: &Subject,
        mut row: VersionRow,
        deleted: bool,
        format: &str,
    ) -> Result<VersionedSchema, RegistryError> {
        let mut content = row.content.take().ok_or_else(|| no_content(&row))?;
        self.render(subject.context(), &mut content, format).await?;
        Ok(VersionedSchema {
            subject: subject.clone(),
            version: row.version,
            id: row.id,
            guid: row.guid,
            content,
            ts: Some(row.written),
            create_ts: row.first_written,
            deleted: Some(deleted),
            state: row.state,
            tagged: Vec::new(),
            created_by: row.created_by,
            state_note: row.state_note,
        })
    }
}

/// Adds the referring schema's context to the references that name none, unless it is the default context.
pub(crate) fn qualify(references: &mut [Reference], context: &ContextName) {
    if context.is_default() {
        return;
    }
    for reference in references {
        if Subject::parse(&reference.subject).context().is_default() {
            reference.subject = reference.target(context).to_string();
        }
    }
}
