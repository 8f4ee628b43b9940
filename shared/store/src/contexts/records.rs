//! Reads the stored record of one schema context, and adds a context to the list of contexts before a subject's first
//! registration in it.

use super::item::ContextItem;
use crate::protocol::key::Key;
use crate::subjects::head::REVISION;
use crate::{JoinedWrites, ProtocolStep, Store, StoreError};
use registrar_model::ContextName;

impl Store {
    /// Reads the record of a context, with its description. Returns `None` if there is none, as for the default
    /// context.
    pub async fn context(&self, context: &ContextName) -> Result<Option<ContextItem>, StoreError> {
        self.get(&Key::Context(context.clone())).await?.as_ref().map(ContextItem::decode).transpose()
    }

    /// Adds a context to the list of contexts, before a subject's first registration in it commits. `revision` is the
    /// revision of the context's settings that the registration has read. The call can be repeated, and a failed
    /// registration may leave an empty context in the list.
    pub async fn note_context(&self, context: &ContextName, revision: u64) -> Result<(), StoreError> {
        if !self.enabled(ProtocolStep::ContextNote) {
            return Ok(());
        }
        self.raise(Key::Context(context.clone()), REVISION, revision).await
    }

    /// Adds the write of [`Store::note_context`] to `joined`, if it is needed.
    pub async fn join_context_note(
        &self,
        joined: &mut JoinedWrites,
        context: &ContextName,
        revision: u64,
    ) -> Result<(), StoreError> {
        self.join_raise(joined, &Key::Context(context.clone()), REVISION, revision).await
    }
}
