//! Records of contexts.

use crate::attributes::text;
use crate::items::ContextItem;
use crate::items::context::DESCRIPTION;
use crate::items::head::REVISION;
use crate::key::Key;
use crate::retry_budget::NoAnswer;
use crate::table::{Change, Edit};
use crate::{ProtocolStep, Store, StoreError};
use registrar_model::{ContextName, Update};

impl Store {
    /// The record of a context, if it has one; the default context has no record.
    pub async fn context(&self, context: &ContextName) -> Result<Option<ContextItem>, StoreError> {
        self.get(&Key::Context(context.clone())).await?.as_ref().map(ContextItem::decode).transpose()
    }

    /// Notes that a context may come to hold a schema, before the registration commits; `revision` is that of the context's
    /// settings, as the registration read it. Idempotent; a failed registration leaves an empty context behind.
    pub async fn note_context(&self, context: &ContextName, revision: u64) -> Result<(), StoreError> {
        if !self.enabled(ProtocolStep::ContextNote) {
            return Ok(());
        }
        self.raise(Key::Context(context.clone()), REVISION, revision).await
    }

    /// Creates a context, or changes the description of an existing one. Returns the record afterwards.
    ///
    /// # Errors
    /// [`StoreError::OutcomeUnknown`] if the time is over and an attempt was not answered.
    pub async fn describe_context(
        &self,
        context: &ContextName,
        description: Update<String>,
    ) -> Result<ContextItem, StoreError> {
        let mut edits = vec![Edit::Add(REVISION, 0)];
        match description {
            Update::Keep => {}
            Update::Clear => edits.push(Edit::Remove(DESCRIPTION)),
            Update::Set(description) => edits.push(Edit::Set(DESCRIPTION, text(description))),
        }
        let updated = self.update(Key::Context(context.clone()), Change::Update(edits), None).await;
        Ok(updated.map_err(NoAnswer::of_change)?.as_ref().map(ContextItem::decode).transpose()?.unwrap_or_default())
    }
}
