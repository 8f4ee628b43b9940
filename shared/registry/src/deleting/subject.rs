//! Deletes a subject with all its versions, softly or permanently (rest-api.md §6.7).

use super::version::deletion;
use crate::audit_detail::{detail, lost_settings, shortened};
use crate::protocol::{Referrer, SubjectState};
use crate::retry::Abort;
use crate::{DeniedOperation, PendingResponse, Registry, RegistryError};
use registrar_model::{ChangeKind, Subject, Version};
use registrar_store::{VersionRow, purge_subject, soft_delete_subject};

impl Registry {
    /// Deletes a subject's versions atomically, softly or permanently, and returns their numbers in ascending order. If
    /// an earlier permanent delete is unfinished, a permanent delete completes it, and returns the numbers that it had
    /// deleted.
    pub async fn delete_subject(&self, subject: &Subject, permanent: bool) -> Result<Vec<Version>, RegistryError> {
        let _lock = self.lock(subject).await?;
        self.retry("delete a subject", || self.try_delete_subject(subject, permanent)).await
    }

    /// Makes one attempt to delete a subject, and returns the numbers of the deleted versions. A permanent delete
    /// commits by marking the subject as deleted, and the rows of its versions are removed afterwards.
    async fn try_delete_subject(&self, subject: &Subject, permanent: bool) -> Result<Vec<Version>, Abort> {
        let fetched = self.store.fetch_with_configs(SubjectState::keys(subject)).await?;
        let state = SubjectState::read(subject, &fetched, &self.settings)?;
        let head = &state.head;
        self.check_alias(subject, head)?;

        // An earlier permanent delete has committed, but its sweep has not removed all rows yet.
        if let Some(versions) = fetched.purged(subject)? {
            if !permanent {
                // The sweep is left to the permanent delete, which a client repeats after this one.
                return Err(RegistryError::SubjectNotFound(subject.clone()).into());
            }
            self.check_response_size(|| Ok(PendingResponse::Versions(versions.clone())))?;

            self.sweep_after_commit(subject).await?;
            return Ok(versions);
        }

        self.sweep_first(subject, head).await?;
        if head.total == 0 {
            if !self.exists(subject, head, true).await? {
                return Err(RegistryError::SubjectNotFound(subject.clone()).into());
            }
            if permanent {
                Box::pin(self.delete_context_settings(subject)).await?;
            }
            return Ok(Vec::new());
        }

        if !permanent && head.live == 0 {
            return Err(RegistryError::SubjectSoftDeleted(subject.clone()).into());
        }
        if state.mode().is_read_only() {
            self.confirm_unchanged(&state).await?;
            return Err(DeniedOperation::ReadOnly(Some(subject.clone())).into());
        }
        if head.associations > 0 {
            return Err(RegistryError::SubjectAssociated(subject.clone()).into());
        }

        let rows = self.rows_at(&state, permanent).await?;
        self.check_deletable(&state, &rows, permanent).await?;
        let versions: Vec<Version> = rows.iter().map(|row| row.version).collect();
        self.check_response_size(|| Ok(PendingResponse::Versions(versions.clone())))?;

        let (plan, change_kind) = if permanent {
            (purge_subject(state.seen(), &versions), ChangeKind::SubjectDeletedPermanently)
        } else {
            (soft_delete_subject(state.seen()), ChangeKind::SubjectDeleted)
        };
        let numbers: Vec<_> = versions.iter().map(ToString::to_string).collect();
        let lost = if permanent { lost_settings(head) } else { Vec::new() };
        let detail = detail(format!("versions {}", shortened(&numbers.join(", "))), &lost);
        self.commit_subject_change(&state, plan, vec![deletion(subject, rows.last(), change_kind).detailed(detail)])
            .await?;

        if permanent {
            self.sweep_after_commit(subject).await?;
        }
        Ok(versions)
    }

    /// Refuses to delete a subject if a version of another subject refers to one of its versions, or if the delete is
    /// permanent and a version is still live. The lowest such version decides the error. Soft-deleted referrers block
    /// only a permanent delete.
    async fn check_deletable(&self, state: &SubjectState, rows: &[VersionRow], permanent: bool) -> Result<(), Abort> {
        let subject = &state.subject;
        let blocks = |referrer: &Referrer| {
            let is_deleted = rows.binary_search_by_key(&referrer.pin.key.version, |row| row.version).is_ok();
            is_deleted && referrer.pin.subject != *subject && referrer.counts(permanent)
        };
        let referred = self.subject_referred(subject, &state.head, blocks).await?;
        let live = rows.iter().find(|row| permanent && row.is_live(&state.head));
        if live.is_some_and(|live| referred.blocked.is_none_or(|blocked| live.version < blocked)) {
            return Err(RegistryError::SubjectNotSoftDeleted(subject.clone()).into());
        }
        referred.check(subject)?;
        self.settle(&referred).await
    }
}
