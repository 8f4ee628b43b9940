//! Sending a plan: one transaction, whose writes are repeated unchanged until its outcome is known.
//!
//! A *guard item* is one of the 16 copies of the registry-wide settings and the layout number.
//! `docs/internals/storage.md#terms` explains heads, fingerprints, shares, pins and intents.

use super::guards::{PlanName, ProtocolGuard, ProtocolStep};
use super::key::{Key, Scope};
use super::plan::{Action, Guard, Plan};
use super::retry_budget::NoResponse;
use crate::response_cache::epochs::EpochUpdate;
use crate::table::attributes::number;
use crate::table::{AttemptError, Change, Transaction, TransactionOutcome, Write, limits};
use crate::versions::row::WRITTEN;
use crate::{AuditEvent, COPIES, Layout, Store, StoreError};
use futures_util::future::BoxFuture;
use std::sync::Arc;

/// A transaction, and what its earlier sends have shown.
struct CommitAttempts {
    transaction: Arc<Transaction>,
    /// For each write, whether a conflict on its item means that the plan is probably outdated.
    decisive: Vec<bool>,
    /// The scope whose settings the transaction changes.
    scope: Option<Scope>,
    /// If the transaction writes all 16 guard items or all cache epochs, this is the index of the first such write. The
    /// writer of any subject may conflict with these writes.
    first_global_write: Option<usize>,
    conflicts: u32,
    /// Whether a send may have taken effect.
    is_undecided: bool,
}

impl CommitAttempts {
    /// Chooses the token for the retry of a failed send.
    ///
    /// AWS does not say that a cancelled token is evaluated again, so a transaction that certainly had no effect gets a
    /// new one. Once any send may have taken effect, only its token prevents a second effect, so that token stays.
    fn prepare_retry(&mut self, failure: &AttemptError) {
        self.is_undecided |= matches!(failure, AttemptError::Lost(_));
        if !self.is_undecided {
            // The successor of 128 random bits is as unique as they are.
            let transaction = Arc::make_mut(&mut self.transaction);
            transaction.token = transaction.token.wrapping_add(1);
        }
    }
}

impl Store {
    /// Commits a plan, or learns that another writer was first. After throttling it is sent again. If a response is
    /// lost, it is sent again with the same token, so the plan takes effect at most once. Pins that it gives back are
    /// removed afterwards.
    ///
    /// # Errors
    /// [`StoreError::OutcomeUnknown`] if the time is over and the plan may have taken effect.
    pub fn commit(&self, mut plan: Plan) -> BoxFuture<'_, Result<TransactionOutcome, StoreError>> {
        Box::pin(async move {
            let released = std::mem::take(&mut plan.released);
            for action in &mut plan.actions {
                // The id of this intent has the time at which its version was registered. The current time is stored as
                // well, so that the intent does not look abandoned.
                if let (Key::Intent(..), Change::Put(item)) = (&action.key, &mut action.change) {
                    item.push((WRITTEN, number(self.runtime().now_millis())));
                }
            }

            let enters_feed = self.bind_to_feed_flag(&mut plan);
            let events = self.add_events(&mut plan, enters_feed);
            if enters_feed {
                Box::pin(self.add_to_outbox(&mut plan, &events)).await?;
            }

            plan.count(self.runtime().now_millis());
            let counts = plan.counts;
            let outcome = self.send_plan(plan).await?;
            if outcome == TransactionOutcome::Committed {
                self.count_commit(counts);
                if enters_feed {
                    self.note_feed_entry();
                }
                events.iter().for_each(AuditEvent::log);
                for intent in &released {
                    // The change is complete without this, so the client gets its response.
                    if let Err(error) = Box::pin(self.remove_intent(intent)).await {
                        tracing::warn!(%error, "pins are left for a later registration to clear");
                    }
                }
            }
            Ok(outcome)
        })
    }

    /// Sends a plan under the condition that the table has the layout that the plan was made for.
    pub(crate) async fn send_plan(&self, plan: Plan) -> Result<TransactionOutcome, StoreError> {
        if self.has_lost_layout() {
            // This fails until a restore has replaced the item.
            Box::pin(self.check_layout(true)).await?;
        }

        let Plan { name, mut actions, layout: layout_read, epoch_update, held_until, expects_feed, .. } = plan;
        let layout = layout_read.unwrap_or_else(|| self.last_layout());
        let guard_item = self.find_or_add_guard_item(&mut actions);
        actions[guard_item].guards.extend(expects_feed.map(crate::feed::switch::guard));

        let decisive = actions.iter().map(is_decisive).collect();
        let scope = actions.iter().find_map(changed_scope);
        let epoch_writes = if layout == Layout::Current { self.raises(epoch_update, &actions) } else { Vec::new() };
        let first_global_write = (epoch_update == EpochUpdate::All).then_some(actions.len());

        for action in &mut actions {
            if let (Key::Settings(Scope::Shared, _), Change::Put(item)) = (&action.key, &mut action.change) {
                item.push(layout.attribute());
            }
        }
        let mut writes: Vec<Write> =
            actions.into_iter().map(|action| self.write(name, action)).chain(epoch_writes).collect();
        writes[guard_item].conditions.push(layout.test());

        self.yield_until(held_until).await;
        let recorded = self.record_commit(&writes).map(Box::new);
        let outcome =
            self.send(CommitAttempts { decisive, scope, first_global_write, ..self.new_attempts(writes)? }).await?;
        if outcome == TransactionOutcome::Committed
            && let Some(recorded) = recorded
        {
            recorded.committed()?;
        }

        if outcome == TransactionOutcome::Conflict && layout_read.is_none() {
            // The next attempt would not notice another layout by its own reads.
            Box::pin(self.check_layout(true)).await?;
        }
        Ok(outcome)
    }

    /// Sends writes that make or change the layout.
    pub(crate) async fn send_writes(&self, writes: Vec<Write>) -> Result<TransactionOutcome, StoreError> {
        self.send(self.new_attempts(writes)?).await
    }

    /// Sends writes that change the layout in all guard items. After repeated conflicts, other writers yield to them.
    pub(crate) async fn send_to_all_guards(&self, writes: Vec<Write>) -> Result<TransactionOutcome, StoreError> {
        self.send(CommitAttempts { first_global_write: Some(0), ..self.new_attempts(writes)? }).await
    }

    /// The position of a guard item among the actions. A plan that consults no settings gets a check of any copy.
    fn find_or_add_guard_item(&self, actions: &mut Vec<Action>) -> usize {
        let is_guard_item = |action: &Action| matches!(action.key, Key::Settings(Scope::Shared, _));
        if let Some(position) = actions.iter().position(is_guard_item) {
            return position;
        }

        let copy = self.runtime().entropy.next().to_le_bytes()[0] % COPIES;
        actions.push(Action { key: Key::Settings(Scope::Shared, copy), change: Change::Check, guards: Vec::new() });
        actions.len() - 1
    }

    fn new_attempts(&self, writes: Vec<Write>) -> Result<CommitAttempts, StoreError> {
        limits::check_writes(&writes)?;
        let transaction = Arc::new(Transaction { writes, token: self.runtime().token() });
        Ok(CommitAttempts {
            transaction,
            decisive: Vec::new(),
            scope: None,
            first_global_write: None,
            conflicts: 0,
            is_undecided: false,
        })
    }

    async fn send(&self, attempts: CommitAttempts) -> Result<TransactionOutcome, StoreError> {
        self.before_write().await?;
        let sent = self
            .retry_call_with(attempts, |mut attempts| async move { (self.send_once(&mut attempts).await, attempts) });
        let outcome = sent.await.map_err(NoResponse::of_change)?;
        if outcome == TransactionOutcome::Committed {
            self.deadline.renew(self.runtime().now());
        }
        Ok(outcome)
    }

    async fn send_once(&self, attempts: &mut CommitAttempts) -> Result<TransactionOutcome, AttemptError> {
        if !self.enabled(ProtocolStep::SameToken) {
            Arc::make_mut(&mut attempts.transaction).token = self.runtime().token();
        }
        let outcome = self.shared.table.commit(&attempts.transaction).await;
        if let Err(failure) = &outcome {
            attempts.prepare_retry(failure);
        }

        let Err(AttemptError::Conflict(conflicting_writes)) = &outcome else { return outcome };
        // A cancelled transaction costs as much as one that commits, and a read much less.
        if !attempts.is_undecided && conflicting_writes.iter().any(|&at| attempts.decisive.get(at) == Some(&true)) {
            return Ok(TransactionOutcome::Conflict);
        }

        attempts.conflicts += 1;
        if let Some(scope) = attempts.scope.as_ref()
            && attempts.conflicts > 1
        {
            Box::pin(self.hold(scope)).await;
        }
        let meets_any_writer =
            attempts.first_global_write.is_some_and(|first| conflicting_writes.iter().any(|&at| at >= first));
        if meets_any_writer && attempts.conflicts > 1 && attempts.scope != Some(Scope::Shared) {
            Box::pin(self.hold(&Scope::Shared)).await;
        }
        outcome
    }

    pub(crate) fn write(&self, plan: PlanName, action: Action) -> Write {
        let is_kept = |guard: &Guard| !self.shared.disabled_guards.contains(&ProtocolGuard::Guard(plan, guard.name));
        let conditions = action.guards.into_iter().filter(is_kept).map(|guard| guard.test).collect();
        Write { address: action.key.address(), change: action.change, conditions }
    }
}

/// Whether a `TransactionConflict` on this item should restart the operation instead of resending the transaction.
/// Another write of a head makes the plan's condition fail. Another write of a fingerprint does so too, or creates a
/// share that a new plan can use instead.
fn is_decisive(action: &Action) -> bool {
    matches!(action.key, Key::Head(_) | Key::Fingerprint(..)) && !matches!(action.change, Change::Check)
}

fn changed_scope(action: &Action) -> Option<Scope> {
    match action {
        Action { key: Key::Settings(scope, _), change: Change::Put(_), .. } => Some(scope.clone()),
        _ => None,
    }
}
