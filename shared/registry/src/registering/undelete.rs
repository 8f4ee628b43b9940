//! Undeletes a soft-deleted version (`docs/guides/versions.md`). It keeps its number, id and state, and is
//! checked like a registration: against the mode, its references and the live versions.

use super::neighbours::Neighbours;
use super::prepared_schema::stored_references;
use super::retry_state::RetryState;
use crate::protocol::SubjectState;
use crate::reading::no_content;
use crate::retry::Abort;
use crate::schema::IncomingSchema;
use crate::{DeniedOperation, Registry, RegistryError, SchemaRequest, StatedVersion};
use registrar_formats::Strictness;
use registrar_model::{ChangeKind, Subject, Version, VersionSpec};
use registrar_store::{Effect, Intent, IntentId, ReferenceTarget, Undelete, VersionRow, undelete_version};
use std::ops::RangeInclusive;

/// The numbers of the soft-deleted versions that the trial of an undelete takes for live, because they are to return
/// before the version that it checks.
#[derive(Debug, Default)]
pub struct AssumedLive(pub Vec<RangeInclusive<u32>>);

impl AssumedLive {
    pub(super) fn contains(&self, version: Version) -> bool {
        self.0.iter().any(|range| range.contains(&version.get()))
    }

    pub(super) fn has_below(&self, version: Version) -> bool {
        self.0.iter().any(|range| *range.start() < version.get())
    }

    pub(super) fn has_above(&self, version: Version) -> bool {
        self.0.iter().any(|range| *range.end() > version.get())
    }
}

/// What the checks of an undelete have found.
struct CheckedUndelete {
    /// The versions that the undeleted one refers to, which must stay as they are until the commit.
    targets: Vec<ReferenceTarget>,
    /// Whether all lower versions are known to be soft-deleted or disabled.
    is_lowest: bool,
}

/// Whether an undelete takes effect, or is only checked.
#[derive(Clone, Copy)]
enum Purpose<'a> {
    Commit(&'a RetryState),
    Trial(&'a AssumedLive),
}

impl Registry {
    /// Undeletes a version, also one that was deleted with its whole subject. If it is live, nothing is written,
    /// whatever the mode. `force` skips the compatibility check.
    pub async fn undelete_version(
        &self,
        subject: &Subject,
        version: Version,
        force: bool,
    ) -> Result<StatedVersion, RegistryError> {
        let retry_state = RetryState::new(self.lock(subject).await?);
        let attempt = || Box::pin(self.try_undelete(subject, version, force, Purpose::Commit(&retry_state)));
        let response = self.retry("undelete a version", attempt).await;
        self.release_retry_state(&retry_state, response).await
    }

    /// Makes every check of [`Registry::undelete_version`] as if the `assumed` versions were live, and writes nothing.
    pub async fn check_undelete_after(
        &self,
        subject: &Subject,
        version: Version,
        force: bool,
        assumed: &AssumedLive,
    ) -> Result<StatedVersion, RegistryError> {
        let attempt = || Box::pin(self.try_undelete(subject, version, force, Purpose::Trial(assumed)));
        self.retry("check an undelete", attempt).await
    }

    async fn try_undelete(
        &self,
        subject: &Subject,
        version: Version,
        force: bool,
        purpose: Purpose<'_>,
    ) -> Result<StatedVersion, Abort> {
        let state = self.subject_state(subject).await?;
        let head = &state.head;
        let spec = VersionSpec::Number(version);
        self.check_alias(subject, head)?;
        if head.total == 0 {
            return Err(self.no_version(subject, spec, head, true).await.into());
        }
        let row = self.row_to_change(&state, spec).await?;
        if row.is_live(head) {
            return Ok(StatedVersion::of(subject, &row));
        }
        let row = self.with_content(subject.context(), row).await?;
        let assumed = match purpose {
            Purpose::Trial(assumed) => assumed,
            Purpose::Commit(_) => &AssumedLive::default(),
        };
        let CheckedUndelete { targets, is_lowest } = match self.check_undelete(&state, &row, force, assumed).await {
            Err(Abort::Failed(refusal)) if !matches!(refusal, RegistryError::Store(_)) => {
                self.confirm_unchanged(&state).await?;
                return Err(refusal.into());
            }
            checked => checked?,
        };
        self.check_approval_of_return(subject)?;

        if let Purpose::Commit(retry_state) = purpose {
            self.commit_undelete(&state, &row, &targets, force, retry_state).await?;
            if is_lowest {
                self.lowest_live.record(&state, version);
            }
        }
        Ok(StatedVersion::of(subject, &row))
    }

    /// Checks a soft-deleted version as if it were registered again: the mode, its references, the content rules, its
    /// encryption and, without `force`, its compatibility with the live versions.
    async fn check_undelete(
        &self,
        state: &SubjectState,
        row: &VersionRow,
        force: bool,
        assumed: &AssumedLive,
    ) -> Result<CheckedUndelete, Abort> {
        if state.mode().is_read_only() {
            return Err(DeniedOperation::ReadOnly(Some(state.subject.clone())).into());
        }

        let content = row.content.as_ref().ok_or_else(|| no_content(row))?;
        let request = SchemaRequest {
            schema: Some(content.text.clone()),
            schema_type: Some(content.schema_type.name().to_owned()),
            references: stored_references(content),
            metadata: content.metadata.clone(),
            rule_set: content.rule_set.clone(),
            ..SchemaRequest::default()
        };
        let incoming = self.incoming(&state.subject, &request).await?;

        let is_import = state.mode().takes_ids();
        let returns = |(subject, version): (&Subject, Version)| *subject == state.subject && assumed.contains(version);
        let will_have_targets = !assumed.0.is_empty() && incoming.resolved.deleted_targets().all(returns);
        let needs_live_targets =
            !is_import && !will_have_targets && state.effective(&self.settings).validate_new_schemas;
        let targets = incoming.resolved.targets(needs_live_targets).map_err(|details| incoming.unparsable(details))?;
        if let Some(subject) = incoming.resolved.strongly_associated() {
            return Err(DeniedOperation::StronglyAssociated(subject.clone()).into());
        }

        Box::pin(self.check_undeleted(state, &incoming)).await?;
        incoming.check_target_states(state)?;
        if !row.state.is_disabled() && !assumed.has_above(row.version) {
            Box::pin(self.refuse_plain_return(state, row)).await?;
        }
        if is_import || force {
            return Ok(CheckedUndelete { targets, is_lowest: false });
        }
        let neighbours = self.neighbours(state, row, assumed).await?;
        let is_lowest = neighbours.is_lowest;
        self.check_among_live(state, &incoming, neighbours).await?;
        Ok(CheckedUndelete { targets, is_lowest })
    }

    /// Checks that a version to undelete is compatible with the older live versions, and that the newer live versions
    /// are compatible with it.
    async fn check_among_live(
        &self,
        state: &SubjectState,
        incoming: &IncomingSchema,
        Neighbours { below, above, .. }: Neighbours,
    ) -> Result<(), Abort> {
        let subject = &state.subject;
        let config = state.effective(&self.settings);
        let candidate = incoming.parse(Strictness::Existing)?;
        let mut conflict = self.incompatibilities(subject, &candidate, below, &config).await?;
        if conflict.messages.is_empty() {
            conflict = self.incompatibilities_of_later(subject, &candidate, above, &config).await?;
        }
        if conflict.messages.is_empty() {
            return Ok(());
        }
        Err(RegistryError::Incompatible(subject.clone(), conflict.messages).into())
    }

    /// Commits the transaction that makes a soft-deleted version live again. `targets` are the versions that it refers
    /// to, and `force` is only recorded in the audit event.
    async fn commit_undelete(
        &self,
        state: &SubjectState,
        row: &VersionRow,
        targets: &[ReferenceTarget],
        force: bool,
        retry_state: &RetryState,
    ) -> Result<(), Abort> {
        let subject = &state.subject;
        let lookup = self.store.lookup(subject, row.equality).await?;

        // A pin records a reference beside its target. Those of a soft-deleted version do not stop a soft delete of the
        // target, so new ones are written under a new intent, as in a registration.
        let intent = match Intent::of_row(subject, row) {
            Some(old_intent) => {
                let new_intent = Intent { id: IntentId::new(self.store.runtime()), ..old_intent };
                Some(Box::pin(self.claim_intent(retry_state, new_intent, row.version, targets, None)).await?)
            }
            None => None,
        };

        let plan = undelete_version(&Undelete {
            seen: state.seen(),
            row,
            lookup: lookup.as_ref(),
            intent: intent.as_ref(),
            written: self.store.runtime().now_millis(),
            pins_per_commit: self.store.pins_per_commit(),
        });
        let effect = Effect {
            version: Some((row.version, row.id)),
            after: Some(row.hash),
            detail: force.then(|| "without a compatibility check".to_owned()),
            ..Effect::new(subject, ChangeKind::VersionUndeleted)
        };

        self.commit_subject_change(state, plan, vec![effect]).await?;
        retry_state.committed();
        Ok(())
    }
}
