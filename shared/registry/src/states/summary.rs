//! Reads the summary of a subject: its versions, compatibility level and mode.

use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::{OwnSettings, Registry, RegistryError, StatedVersion};
use registrar_access::{Action, Resource};
use registrar_model::{Level, Mode, SchemaContent, SchemaType, Subject, Version, VersionState};
use registrar_store::VersionRow;

/// The versions of a subject at one moment, and the settings in force for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SubjectSummary {
    /// The subject.
    pub subject: Subject,
    /// The subject's latest version with its schema type, or `None` if all its versions are soft-deleted or disabled.
    pub latest: Option<(StatedVersion, SchemaType)>,
    /// The live versions, ascending, each with its state.
    pub live: Vec<(Version, VersionState)>,
    /// The soft-deleted versions, ascending.
    pub deleted: Vec<Version>,
    /// The versions that were soft-deleted by the last delete of the whole subject.
    pub deleted_with_subject: Vec<Version>,
    /// The compatibility level in force for the subject, or `None` if the caller may not read it.
    pub level: Option<Level>,
    /// The mode in force for the subject, or `None` if the caller may not read it.
    pub mode: Option<Mode>,
    /// Which of the level and the mode are the subject's own.
    pub own: OwnSettings,
    /// The configured owner, or else the owners that the metadata of the latest version name.
    pub owners: Vec<String>,
}

impl Registry {
    /// Reads a subject's versions, compatibility level and mode, without searching other contexts. A subject that has
    /// only soft-deleted versions is found only with `deleted`.
    pub async fn subject_summary(&self, subject: &Subject, deleted: bool) -> Result<SubjectSummary, RegistryError> {
        self.retry("summarize a subject", || self.try_summary(subject, deleted)).await
    }

    async fn try_summary(&self, subject: &Subject, deleted: bool) -> Result<SubjectSummary, Abort> {
        let state = self.subject_state(subject).await?;
        let head = &state.head;
        self.check_alias(subject, head)?;
        if head.total == 0 || (head.live == 0 && !deleted) {
            return Err(RegistryError::SubjectNotFound(subject.clone()).into());
        }
        let (live, dead): (Vec<_>, Vec<_>) =
            self.rows_at(&state, true).await?.into_iter().partition(|row| row.is_live(head));
        // A soft delete leaves the number of all rows as it was.
        let live = self.snapshot(head, live, false)?;
        let with_subject = dead.iter().filter(|row| row.is_deleted_with_subject(head));
        let shows = |action| self.shows(action, Resource::Subject(subject));
        let latest = self.summary_of_latest(&state, &live).await?;
        let owners = match &latest {
            Some((_, content)) => content.owners(state.owner()),
            None => Vec::from_iter(state.owner().map(str::to_owned)),
        };
        Ok(SubjectSummary {
            subject: subject.clone(),
            owners,
            latest: latest.map(|(version, content)| (version, content.schema_type)),
            own: OwnSettings::of(&state),
            live: live.iter().map(|row| (row.version, row.state.undated())).collect(),
            deleted: dead.iter().map(|row| row.version).collect(),
            deleted_with_subject: with_subject.map(|row| row.version).collect(),
            level: shows(Action::ReadConfig).then(|| state.effective(&self.settings).level),
            mode: shows(Action::ReadMode).then(|| state.mode()),
        })
    }

    async fn summary_of_latest(
        &self,
        state: &SubjectState,
        live: &[VersionRow],
    ) -> Result<Option<(StatedVersion, SchemaContent)>, Abort> {
        let Some(row) = live.iter().rfind(|row| row.may_be_latest(&state.head)) else { return Ok(None) };
        let row = self.with_content(state.subject.context(), row.clone()).await?;
        let version = StatedVersion::of(&state.subject, &row);
        Ok(row.content.map(|content| (version, content)))
    }
}
