//! Finds the version that producers got last from a subject in which all versions are soft-deleted or disabled. Its topic
//! may still have records and producers.

use crate::{Registry, RegistryError};
use registrar_model::{Subject, Version};
use registrar_store::{Head, VersionRow};

impl Registry {
    /// Returns the number of the version that was the subject's latest most recently, or `None` if it has no versions.
    pub async fn last_latest_version(&self, subject: &Subject) -> Result<Option<Version>, RegistryError> {
        let state = self.subject_state(subject).await?;
        Ok(self.last_latest(subject, &state.head).await?.map(|row| row.version))
    }

    /// Reads the subject's latest version, or else the one that was the latest until the subject had none.
    pub(crate) async fn last_latest(
        &self,
        subject: &Subject,
        head: &Head,
    ) -> Result<Option<VersionRow>, RegistryError> {
        let Some(highest) = head.highest.filter(|_| head.total > 0) else { return Ok(None) };
        if let Some(number) = head.latest.or(head.last_latest)
            && let Some(row) = self.store.version(subject, number).await?
        {
            return Ok(Some(row));
        }

        // That version is permanently deleted, or the release that withdrew it did not record it. The newest one stands in
        // for it, without those that were withdrawn before the whole subject was deleted.
        let counts = |row: &VersionRow| {
            if row.was_deleted_with_subject(head) {
                !row.state.is_disabled()
            } else {
                row.created_at_revision > head.deleted_through
            }
        };
        let newest = self.store.version(subject, highest).await?;
        if newest.as_ref().is_some_and(counts) {
            return Ok(newest);
        }
        Ok(self.store.nearest_below(subject, highest, counts).await?.or(newest))
    }
}
