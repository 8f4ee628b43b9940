//! Finds the version from which a new one inherits metadata, rules and tags: the highest live one, even if it is
//! disabled. Otherwise disabling a version would drop its rules, such as one that encrypts, from all later ones.

use crate::{Registry, RegistryError};
use registrar_model::Subject;
use registrar_store::{Head, VersionRow};

impl Registry {
    /// Reads the subject's highest live version with its schema, even if it is disabled. A new version inherits its
    /// metadata and rules from that version.
    pub(crate) async fn predecessor(
        &self,
        subject: &Subject,
        head: &Head,
    ) -> Result<Option<VersionRow>, RegistryError> {
        match self.disabled_predecessor(subject, head).await? {
            None => self.latest_row(subject).await,
            disabled => Ok(disabled),
        }
    }

    /// Returns the highest live version with its content if it is disabled, and so above the latest version. It reads
    /// nothing of a subject in which no version was ever disabled.
    pub(crate) async fn disabled_predecessor(
        &self,
        subject: &Subject,
        head: &Head,
    ) -> Result<Option<VersionRow>, RegistryError> {
        if !head.has_disabled || head.live == 0 || head.latest == head.highest {
            return Ok(None);
        }
        Box::pin(self.live_above_latest(subject, head)).await
    }

    async fn live_above_latest(&self, subject: &Subject, head: &Head) -> Result<Option<VersionRow>, RegistryError> {
        let Some(highest) = head.highest else { return Ok(None) };
        let is_live = |row: &VersionRow| row.is_live(head);
        let mut row = self.store.version(subject, highest).await?.filter(is_live);
        if row.is_none() {
            let below = self.store.highest_below(subject, highest, is_live).await?;
            let Some(below) = below.filter(|&below| Some(below) > head.latest) else { return Ok(None) };
            row = self.store.version(subject, below).await?;
        }
        let Some(mut row) = row else { return Ok(None) };
        self.fill_content(subject.context(), &mut row).await?;
        Ok(Some(row))
    }
}
