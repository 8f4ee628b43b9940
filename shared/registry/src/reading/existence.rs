//! Checks whether a subject exists, which decides the error code of a 404 response.

use crate::{Registry, RegistryError};
use registrar_model::Subject;
use registrar_store::{Head, ListedState};

/// Whether the subject whose state is `head` has a version. Soft-deleted versions count only with `deleted`.
pub(crate) fn has_versions(head: &Head, deleted: bool) -> bool {
    if deleted { head.total > 0 } else { head.live > 0 }
}

impl Registry {
    /// Whether a subject has a version; soft-deleted ones count only with `deleted`. A name that stands for a whole
    /// context exists if a subject in that context does (rest-api.md §2.2).
    pub(crate) async fn exists(&self, subject: &Subject, head: &Head, deleted: bool) -> Result<bool, RegistryError> {
        if has_versions(head, deleted) || !subject.is_context() {
            return Ok(has_versions(head, deleted));
        }
        let counts = |state| state == ListedState::Live || deleted;
        Ok(self.store.has_entry(subject.context(), |entry| entry.state.is_some_and(counts)).await?)
    }
}
