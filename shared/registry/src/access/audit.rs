//! Commits a change together with its audit events, and lists the audit events that a caller may read.

use super::policy_filter::CANDIDATES;
use crate::protocol::{SubjectState, latest_live_version};
use crate::reading::{ContentReader, unless_locked};
use crate::retry::Abort;
use crate::{Registry, RegistryError};
use registrar_access::{Action, Resource};
use registrar_model::{Config, SchemaContent};
use registrar_store::{AuditEvent, Effect, EventId, EventRange, Plan, StoreError};

/// Returns the owner that an audit event names for a version with this `content`. A metadata property has no limit of
/// its own, so its value is cut.
pub(crate) fn audited_owner(state: &SubjectState, content: &SchemaContent) -> Option<String> {
    let mut owner = content.owners(state.owner()).into_iter().next()?;
    owner.truncate(owner.floor_char_boundary(Config::MAX_OWNER_BYTES));
    Some(owner)
}

impl Registry {
    /// Commits a transaction that a client has asked for, together with an audit event for each of `effects`.
    pub(crate) async fn commit_change(&self, mut plan: Plan, effects: Vec<Effect>) -> Result<(), Abort> {
        if self.expectation != crate::Expectation::default() {
            Box::pin(self.check_expectation(&effects)).await?;
        }
        let is_unauthorized =
            self.permissions().is_some_and(|permissions| permissions.are_waived && permissions.denial.get().is_some());
        plan.effects = effects.into_iter().map(|effect| Effect { is_unauthorized, ..effect }).collect();
        self.commit(plan).await
    }

    /// Commits the change of one subject as [`Registry::commit_change`] does. Its events name the subject's owner, by
    /// which they can still be found after a permanent delete.
    pub(crate) async fn commit_subject_change(
        &self,
        state: &SubjectState,
        plan: Plan,
        mut effects: Vec<Effect>,
    ) -> Result<(), Abort> {
        if self.store.is_audited()
            && let Some(owner) = Box::pin(self.owner_of(state)).await?
        {
            for effect in &mut effects {
                effect.owner = Some(owner.clone());
            }
        }
        self.commit_change(plan, effects).await
    }

    /// Reads the owner of a subject: the configured one, or else that of its latest or highest version.
    async fn owner_of(&self, state: &SubjectState) -> Result<Option<String>, StoreError> {
        if let Some(owner) = state.owner() {
            return Ok(Some(owner.to_owned()));
        }
        let Some(version) = latest_live_version(&state.head).or(state.head.highest) else { return Ok(None) };
        let Some(mut row) = self.store.version(&state.subject, version).await? else { return Ok(None) };
        unless_locked(ContentReader::for_search().fill(&self.store, state.subject.context(), &mut row).await)?;
        Ok(row.content.and_then(|content| audited_owner(state, &content)))
    }

    /// Returns up to `limit` audit events that the caller may read, and a cursor if more may follow. It looks at no
    /// more than 1,000 events.
    pub async fn audit_events(
        &self,
        mut range: EventRange,
        limit: usize,
    ) -> Result<(Vec<AuditEvent>, Option<EventId>), RegistryError> {
        self.demand_audit(&range)?;
        let mut shown = Vec::new();
        let mut left = CANDIDATES;
        let mut count = limit.saturating_add(1).min(CANDIDATES);
        while left > 0 {
            let events = self.store.events(&range, count).await?;
            let is_last = events.len() < count;
            for event in events {
                let is_shown = !self.store.is_expired(&event)
                    && self.has_right(Action::ReadAudit, Resource::of_scope(&event.effect.subject));
                if is_shown && shown.len() == limit {
                    return Ok((shown, range.after));
                }
                range.after = Some(event.id);
                shown.extend(is_shown.then_some(event));
            }
            if is_last {
                return Ok((shown, None));
            }
            left -= count;
            count = left.min(4 * count);
        }
        Ok((shown, range.after))
    }

    /// Checks that the caller may list these audit events. If the range names no subject, it suffices that a grant or a
    /// custom policy could let the caller read some event.
    fn demand_audit(&self, range: &EventRange) -> Result<(), RegistryError> {
        match &range.subject {
            None if self.may_read_some_events() => Ok(()),
            scope => self
                .require_permission(Action::ReadAudit, scope.as_ref().map_or(Resource::Registry, Resource::of_scope)),
        }
    }

    /// Whether the caller might be allowed to read at least one audit event, by a grant or by a custom policy.
    pub fn may_read_some_events(&self) -> bool {
        self.permissions().is_none_or(|permissions| {
            let own = &permissions.effective.own;
            let grants = &permissions.effective.principal.grants;
            (own.as_ref().is_some_and(|own| own.might_permit(Action::ReadAudit)) && self.principal().is_some())
                || grants.iter().any(|grant| grant.role >= Action::ReadAudit.role())
        })
    }
}
