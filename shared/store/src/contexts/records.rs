//! Records of contexts.

use super::item::ContextItem;
use crate::protocol::key::Key;
use crate::subjects::head::REVISION;
use crate::{ProtocolStep, Store, StoreError};
use registrar_model::ContextName;

impl Store {
    /// The record of a context, if it has one; the default context has no record.
    pub async fn context(&self, context: &ContextName) -> Result<Option<ContextItem>, StoreError> {
        self.get(&Key::Context(context.clone())).await?.as_ref().map(ContextItem::decode).transpose()
    }

    /// Notes that a context may come to hold a schema, before the registration commits; `revision` is that of the
    /// context's settings, as the registration read it. Idempotent; a failed registration leaves an empty context
    /// behind.
    pub async fn note_context(&self, context: &ContextName, revision: u64) -> Result<(), StoreError> {
        if !self.enabled(ProtocolStep::ContextNote) {
            return Ok(());
        }
        self.raise(Key::Context(context.clone()), REVISION, revision).await
    }
}
