//! Reads and changes whether a version is enabled, deprecated or disabled.

use crate::protocol::SubjectState;
use crate::retry::Abort;
use crate::{DeniedOperation, Registry, RegistryError};
use registrar_metrics::{Label, Metric};
use registrar_model::{ChangeKind, DatedState, SchemaId, Subject, Update, Version, VersionSpec, VersionState};
use registrar_store::{Effect, ProtocolStep, StateChange, Target, VersionRow, set_state};

/// A version with its state: enabled, deprecated or disabled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatedVersion {
    /// The subject that the version belongs to.
    pub subject: Subject,
    /// The version number within the subject.
    pub version: Version,
    /// The schema id within the subject's context.
    pub id: SchemaId,
    /// Whether the version is enabled, deprecated or disabled.
    pub state: DatedState,
    /// The note of a deprecated or disabled version.
    pub note: Option<Box<str>>,
}

impl StatedVersion {
    pub(crate) fn of(subject: &Subject, row: &VersionRow) -> Self {
        Self {
            subject: subject.clone(),
            version: row.version,
            id: row.id,
            state: row.state,
            note: row.state_note.clone(),
        }
    }
}

impl Registry {
    /// Reads whether a version is enabled, deprecated or disabled, without searching other contexts. A soft-deleted
    /// version is found only with `deleted`.
    pub async fn version_state(
        &self,
        subject: &Subject,
        version: VersionSpec,
        deleted: bool,
    ) -> Result<StatedVersion, RegistryError> {
        Ok(StatedVersion::of(subject, &self.addressed_row(subject, version, deleted).await?.0))
    }

    /// Enables, deprecates or disables a live version. If it already has that state and note, nothing is written, whatever
    /// the mode. Enabling removes the note. Once a version is disabled, no new schema can refer to it directly, except by an import.
    pub async fn set_version_state(
        &self,
        subject: &Subject,
        version: VersionSpec,
        wanted: VersionState,
        note: &Update<String>,
    ) -> Result<StatedVersion, RegistryError> {
        let _lock = self.lock(subject).await?;
        self.retry("change the state of a version", || self.try_set_state(subject, version, wanted, note)).await
    }

    /// Makes one attempt to enable, deprecate or disable a live version, and returns the version with its new state.
    async fn try_set_state(
        &self,
        subject: &Subject,
        spec: VersionSpec,
        requested_state: VersionState,
        note: &Update<String>,
    ) -> Result<StatedVersion, Abort> {
        let subject_state = self.subject_state(subject).await?;
        let head = &subject_state.head;
        self.check_alias(subject, head)?;
        if head.live == 0 {
            return Err(self.no_version(subject, spec, head, false).await.into());
        }

        let row = self.row_to_change(&subject_state, spec).await?;
        if !row.is_live(head) {
            // If this was the last live version, and it was deleted after the head was read, the right 404 is "subject
            // not found".
            self.confirm_unchanged(&subject_state).await?;
            return Err(RegistryError::VersionNotFound(spec).into());
        }

        let before = StatedVersion::of(subject, &row);
        let note = match requested_state {
            VersionState::Enabled => None,
            _ => note.clone().apply(row.state_note.clone().map(String::from)),
        };
        if row.state.undated() == requested_state && row.state_note.as_deref() == note.as_deref() {
            return Ok(before);
        }

        if subject_state.mode().is_read_only() {
            self.confirm_unchanged(&subject_state).await?;
            return Err(DeniedOperation::ReadOnly(Some(subject.clone())).into());
        }
        if row.state.is_disabled() && requested_state != VersionState::Disabled {
            self.check_approval_of_return(subject)?;
        }

        let state = row.state.changed_to(requested_state, self.written());
        self.commit_state(&subject_state, &row, state, note.as_deref()).await?;
        Metric::StateChanges.count(&[Label::Name(requested_state.name())]);
        Ok(StatedVersion { state, note: note.map(Box::from), ..before })
    }

    async fn commit_state(
        &self,
        read: &SubjectState,
        row: &VersionRow,
        state: DatedState,
        note: Option<&str>,
    ) -> Result<(), Abort> {
        let subject = &read.subject;
        let latest = if state.is_disabled() {
            let next = self.latest_without(read, row.version).await?;
            Box::pin(self.refuse_plain_successor(read, row, next)).await?;
            next
        } else {
            Box::pin(self.refuse_plain_return(read, row)).await?;
            read.head.latest.max(Some(row.version))
        };
        let lookup = self.store.lookup(subject, row.equality).await?;
        if state.is_disabled() && row.refs_revision > 0 && self.store.enabled(ProtocolStep::SettleDisabled) {
            // Referrers stay, so no pin is read. But one that is not committed yet would be a new one.
            Box::pin(self.store.close_intents_on(&Target { subject: subject.clone(), version: row.version })).await?;
        }
        let plan = set_state(&StateChange { seen: read.seen(), row, lookup: lookup.as_ref(), state, note, latest });
        self.commit_subject_change(read, plan, vec![effect(subject, row, state.undated(), note)]).await
    }
}

fn effect(subject: &Subject, row: &VersionRow, state: VersionState, note: Option<&str>) -> Effect {
    let outcome = match state {
        VersionState::Enabled => ChangeKind::VersionEnabled,
        VersionState::Deprecated => ChangeKind::VersionDeprecated,
        VersionState::Disabled => ChangeKind::VersionDisabled,
    };
    let note = note.map(|note| format!("; note {note}")).unwrap_or_default();
    Effect {
        version: Some((row.version, row.id)),
        before: Some(row.hash),
        after: Some(row.hash),
        detail: Some(format!("{} to {}{note}", row.state.undated().name(), state.name())),
        ..Effect::new(subject, outcome)
    }
}
