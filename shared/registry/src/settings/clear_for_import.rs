//! Prepares a subject, a context or the registry for the switch to IMPORT mode (rest-api.md §6.5 step 6). It must have
//! no live version. Only with `REGISTRAR_EXACT_CONFLUENT` are its soft-deleted versions deleted permanently.
//!
//! For one subject it is one write, together with the mode. For a wider scope all subjects are checked before any is
//! cleared, and the mode changes last. A registration that commits before that stays, as it would have with `force`.

use super::SettingTarget;
use crate::protocol::{Referrer, SubjectState};
use crate::registry::SIDE_BY_SIDE;
use crate::retry::Abort;
use crate::{DeniedOperation, Registry, RegistryError};
use futures_util::future::join_all;
use registrar_access::Action;
use registrar_model::{ChangeKind, Mode, Subject};
use registrar_store::{Effect, ListedState, clear_subject};

impl Registry {
    /// Refuses to switch a context, or the whole registry, to IMPORT mode if a subject has a live version. With
    /// `REGISTRAR_EXACT_CONFLUENT`, it deletes all soft-deleted versions permanently, or refuses if one has a referrer.
    pub(crate) async fn clear_for_import(&self, target: &SettingTarget) -> Result<(), RegistryError> {
        let contexts = match target {
            SettingTarget::Context(subject) => vec![subject.context().clone()],
            _ => self.all_contexts().await?,
        };

        let mut soft_deleted_subjects = Vec::new();
        for context in contexts {
            for entry in self.store.directory(&context, "").await? {
                match entry.state {
                    Some(ListedState::Live) => return Err(DeniedOperation::ExistingSubjects.into()),
                    Some(ListedState::OnlyDeleted) => soft_deleted_subjects.push(entry.subject),
                    None => {}
                }
            }
        }

        if !self.settings.exact_confluent {
            return Ok(());
        }

        // A refusal names the subject, so it has to be readable, too.
        for action in [Action::DeletePermanently, Action::ReadSubject] {
            soft_deleted_subjects.iter().try_for_each(|subject| self.demand_found(action, subject))?;
        }
        for subjects in soft_deleted_subjects.chunks(SIDE_BY_SIDE) {
            // All checks are awaited, so that the caller gets the first refusal in order, and not the fastest.
            for checked in join_all(subjects.iter().map(|subject| self.check_unreferenced_subject(subject))).await {
                checked?;
            }
        }

        for subject in &soft_deleted_subjects {
            self.clear_in_scope(subject).await?;
        }
        Ok(())
    }

    async fn check_unreferenced_subject(&self, subject: &Subject) -> Result<(), RegistryError> {
        self.subject_referred(subject, &self.store.head(subject).await?, blocks).await?.check(subject)
    }

    /// Deletes a subject's soft-deleted versions permanently and sets its mode, in one transaction. Its other settings
    /// stay. It refuses if a version is live or referred to.
    pub(crate) async fn clear_subject(&self, state: &SubjectState, mode: Mode) -> Result<(), Abort> {
        self.check_no_live_version(state).await?;
        self.demand_found(Action::DeletePermanently, &state.subject)?;
        let referred = self.subject_referred(&state.subject, &state.head, blocks).await?;
        if referred.blocked.is_some() {
            self.confirm_unchanged(state).await?;
        }
        referred.check(&state.subject)?;
        self.settle(&referred).await?;
        self.commit_subject_change(
            state,
            clear_subject(state.seen(), mode),
            vec![
                Effect::new(&state.subject, ChangeKind::ClearedForImport)
                    .detailed(super::effects::mode_change(state.head.mode, Some(mode))),
            ],
        )
        .await?;
        Ok(self.sweep_after_commit(&state.subject).await?)
    }

    /// Deletes a subject's soft-deleted versions permanently, one by one. After a crash, the repeated request finds the
    /// remaining subjects in the directory. The highest version goes first, so that a concurrent reader sees a shorter
    /// subject and not one with holes.
    async fn clear_in_scope(&self, subject: &Subject) -> Result<(), RegistryError> {
        loop {
            let cleared = self.retry("make room for an import", || self.clear_highest(subject)).await?;
            if cleared == ClearProgress::All {
                return Ok(());
            }
        }
    }

    async fn clear_highest(&self, subject: &Subject) -> Result<ClearProgress, Abort> {
        let state = self.subject_state(subject).await?;
        let head = &state.head;
        if head.total == 0 && head.purge_revision.is_none() {
            return Ok(ClearProgress::All);
        }
        if self.must_sweep(head) {
            self.sweep(subject).await?;
            return Ok(ClearProgress::Some);
        }
        self.check_no_live_version(&state).await?;
        let row = self.store.highest_version(subject).await?;
        let row = row.filter(|row| row.created_at_revision <= head.revision).ok_or(Abort::Conflict)?;
        // A schema may refer to it that was registered after all versions were looked at.
        let referred = self.version_referred(subject, &row, blocks).await?;
        referred.check(subject)?;
        self.settle(&referred).await?;
        self.purge_version(&state, row, true).await?;
        Ok(ClearProgress::Some)
    }

    /// Refuses the switch to IMPORT mode if the subject has a live version.
    pub(super) async fn check_no_live_version(&self, state: &SubjectState) -> Result<(), Abort> {
        if state.head.live == 0 {
            return Ok(());
        }
        self.confirm_unchanged(state).await?;
        Err(DeniedOperation::ExistingSubjects.into())
    }
}

/// Whether a referring version prevents clearing a subject. Live and soft-deleted ones do, also in the same subject.
fn blocks(referrer: &Referrer) -> bool {
    referrer.counts(true)
}

/// Whether all of a subject's soft-deleted versions have been removed for an import, or only some so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClearProgress {
    Some,
    All,
}
