//! Deletes one version of a subject, softly or permanently (rest-api.md §6.7).

use crate::audit_detail;
use crate::protocol::{SubjectState, latest_live_version};
use crate::retry::{Abort, restart_unless};
use crate::{DeniedOperation, Registry, RegistryError};
use registrar_model::{ChangeKind, Subject, Version, VersionSpec};
use registrar_store::{
    DeletedRow, Effect, LookupAfter, ProtocolStep, PurgeVersion, SoftDeleteVersion, VersionRow, purge_version,
    soft_delete_version,
};

impl Registry {
    /// Deletes one version of a subject, and returns its number. A permanent delete needs a soft delete before it.
    pub async fn delete_version(
        &self,
        subject: &Subject,
        version: VersionSpec,
        permanent: bool,
    ) -> Result<Version, RegistryError> {
        let _lock = self.lock(subject).await?;
        self.retry("delete a version", || self.try_delete_version(subject, version, permanent)).await
    }

    /// Makes one attempt to delete a version, and returns its number. A permanent delete needs a soft delete before it.
    async fn try_delete_version(
        &self,
        subject: &Subject,
        spec: VersionSpec,
        permanent: bool,
    ) -> Result<Version, Abort> {
        let state = self.subject_state(subject).await?;
        let head = &state.head;
        self.check_alias(subject, head)?;
        self.sweep_first(subject, head).await?;
        if head.total == 0 {
            return Err(self.no_version(subject, spec, head, true).await.into());
        }

        let row = self.row_to_change(&state, spec).await?;
        let version = row.version;
        if !permanent && !row.is_live(head) {
            return Err(RegistryError::VersionSoftDeleted(subject.clone(), version).into());
        }

        if state.mode().is_read_only() {
            self.confirm_unchanged(&state).await?;
            return Err(DeniedOperation::ReadOnly(Some(subject.clone())).into());
        }
        // A subject with associations must keep a live version.
        if !permanent && head.associations > 0 && head.live == 1 {
            return Err(RegistryError::SubjectAssociated(subject.clone()).into());
        }

        // A live referrer blocks any delete, even from the same subject. A soft-deleted one blocks a permanent delete.
        let referrers = self.version_referred(subject, &row, |referrer| referrer.counts(permanent)).await?;
        referrers.check(subject)?;
        if permanent && row.is_live(head) {
            return Err(RegistryError::VersionNotSoftDeleted(subject.clone(), version).into());
        }

        // Stop the registrations that are about to refer to the version.
        self.settle(&referrers).await?;
        if permanent {
            self.purge_version(&state, row, false).await?;
        } else {
            self.soft_delete_version(&state, row).await?;
        }
        Ok(version)
    }

    /// Reads the version that a request wants to change, whether live or soft-deleted. It restarts the attempt if the
    /// version was written after `state` was read.
    pub(crate) async fn row_to_change(&self, state: &SubjectState, spec: VersionSpec) -> Result<VersionRow, Abort> {
        let subject = &state.subject;
        let head = &state.head;
        let version = match spec {
            VersionSpec::Number(version) => version,
            VersionSpec::Latest => latest_live_version(head).ok_or(RegistryError::VersionNotFound(spec))?,
        };

        let row = self.store.version(subject, version).await?;
        restart_unless(row.as_ref().is_none_or(|row| row.created_at_revision <= head.revision))?;
        // If the row is not live any more, another version is the latest.
        let latest = spec != VersionSpec::Latest || row.as_ref().is_some_and(|row| row.is_live(head));
        restart_unless(self.store.confirms(ProtocolStep::LatestDelete, latest))?;

        if row.is_none() {
            // Which 404 it is depends on the head, too, which may have changed before the row was read.
            self.confirm_unchanged(state).await?;
        }
        Ok(row.ok_or(RegistryError::VersionNotFound(spec))?)
    }

    /// Returns the number that the subject's latest version will have once `version` is deleted or disabled, or `None`
    /// if no version can be the latest then.
    pub(crate) async fn latest_without(
        &self,
        state: &SubjectState,
        version: Version,
    ) -> Result<Option<Version>, Abort> {
        let head = &state.head;
        if head.latest != Some(version) {
            return Ok(head.latest);
        }
        let counts = |other: &VersionRow| other.may_be_latest(head) && other.created_at_revision <= head.revision;
        Ok(self.store.highest_below(&state.subject, version, counts).await?)
    }

    async fn soft_delete_version(&self, state: &SubjectState, row: VersionRow) -> Result<(), Abort> {
        let head = &state.head;
        let latest = self.latest_without(state, row.version).await?;
        Box::pin(self.refuse_plain_successor(state, &row, latest)).await?;

        let lookup = match self.lookup_after(state, &row).await? {
            // A lookup among deleted versions still finds the version.
            LookupAfter::Gone => LookupAfter::Deleted,
            LookupAfter::Means(heir) if !heir.is_live(head) => LookupAfter::Deleted,
            after => after,
        };
        let written = self.written();
        let delete = SoftDeleteVersion {
            seen: state.seen(),
            row: &row,
            latest,
            lookup,
            written,
            first_written: self.first_written(Some(&row)),
        };
        self.commit_subject_change(
            state,
            soft_delete_version(&delete),
            vec![deletion(&state.subject, Some(&row), ChangeKind::VersionDeleted)],
        )
        .await
    }

    /// Deletes a soft-deleted version permanently.
    pub(crate) async fn purge_version(
        &self,
        state: &SubjectState,
        row: VersionRow,
        keep_settings: bool,
    ) -> Result<(), Abort> {
        let head = &state.head;
        let highest = if head.highest == Some(row.version) {
            let counts = |other: &VersionRow| other.created_at_revision <= head.revision;
            self.store.highest_below(&state.subject, row.version, counts).await?
        } else {
            head.highest
        };
        let lookup = self.lookup_after(state, &row).await?;
        let ids = self.store.fetch(DeletedRow::keys(&state.subject, &row)).await?;
        let row = DeletedRow::read(&ids, &state.subject, row)?;
        let pins_per_commit = self.store.pins_per_commit();
        let purge = PurgeVersion { seen: state.seen(), row: &row, highest, lookup, keep_settings, pins_per_commit };

        let mut effect = deletion(&state.subject, Some(&row.row), ChangeKind::VersionDeletedPermanently);
        let lost = if head.total == 1 && !keep_settings { audit_detail::lost_settings(head) } else { Vec::new() };
        if !lost.is_empty() {
            effect = effect.detailed(audit_detail::detail("the last version".to_owned(), &lost));
        }
        self.commit_subject_change(state, purge_version(&purge)?, vec![effect]).await
    }

    async fn lookup_after(&self, state: &SubjectState, row: &VersionRow) -> Result<LookupAfter, RegistryError> {
        let lookup = self.store.lookup(&state.subject, row.equality).await?;
        self.lookup_without(&state.head, &state.subject, row, lookup.as_ref()).await
    }
}

/// Describes a delete for its audit event. `row` is the highest of the deleted versions.
pub(super) fn deletion(subject: &Subject, row: Option<&VersionRow>, outcome: ChangeKind) -> Effect {
    Effect {
        version: row.map(|row| (row.version, row.id)),
        before: row.map(|row| row.hash),
        ..Effect::new(subject, outcome)
    }
}
