//! Sending a plan: one transaction, whose writes are repeated unchanged until its outcome is known.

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
    /// If the transaction writes all 16 guard items or all cache epochs, this is the index of the first such write. The writer of any
    /// subject may conflict with these writes.
    everywhere_from: Option<usize>,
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
    /// Commits a plan, or learns that another writer was first. After throttling it is sent again. If a response is lost, it is
    /// sent again with the same token, so the plan takes effect at most once. Pins that it gives back are removed afterwards.
    ///
    /// # Errors
    /// [`StoreError::OutcomeUnknown`] if the time is over and the plan may have taken effect.
    pub fn commit(&self, mut plan: Plan) -> BoxFuture<'_, Result<TransactionOutcome, StoreError>> {
        Box::pin(async move {
            let released = std::mem::take(&mut plan.released);
            for action in &mut plan.actions {
                // The id of this intent has the time at which its version was registered. The current time is stored as well, so
                // that the intent does not look abandoned.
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
        let Plan { name, mut actions, layout: read, epoch_update, held_until, expects_feed, .. } = plan;
        let layout = read.unwrap_or_else(|| self.last_layout());
        let guard = self.guard_in(&mut actions);
        actions[guard].guards.extend(expects_feed.map(crate::feed::switch::guard));
        let decisive = actions.iter().map(is_decisive).collect();
        let scope = actions.iter().find_map(changed_scope);
        let raises = if layout == Layout::Current { self.raises(epoch_update, &actions) } else { Vec::new() };
        let everywhere_from = (epoch_update == EpochUpdate::All).then_some(actions.len());
        for action in &mut actions {
            if let (Key::Settings(Scope::Shared, _), Change::Put(item)) = (&action.key, &mut action.change) {
                item.push(layout.attribute());
            }
        }
        let mut writes: Vec<Write> = actions.into_iter().map(|action| self.write(name, action)).chain(raises).collect();
        writes[guard].conditions.push(layout.test());
        self.yield_until(held_until).await;
        let recorded = self.record_commit(&writes).map(Box::new);
        let outcome = self.send(CommitAttempts { decisive, scope, everywhere_from, ..self.sending(writes)? }).await?;
        if outcome == TransactionOutcome::Committed
            && let Some(recorded) = recorded
        {
            recorded.committed()?;
        }
        if outcome == TransactionOutcome::Conflict && read.is_none() {
            // The next attempt would not notice another layout by its own reads.
            Box::pin(self.check_layout(true)).await?;
        }
        Ok(outcome)
    }

    /// Sends writes that make or change the layout.
    pub(crate) async fn send_writes(&self, writes: Vec<Write>) -> Result<TransactionOutcome, StoreError> {
        self.send(self.sending(writes)?).await
    }

    /// The same for writes to all guard items, to which other writers yield.
    pub(crate) async fn send_to_all_guards(&self, writes: Vec<Write>) -> Result<TransactionOutcome, StoreError> {
        self.send(CommitAttempts { everywhere_from: Some(0), ..self.sending(writes)? }).await
    }

    /// The position of a guard item among the actions. A plan that consults no settings gets a check of any copy.
    fn guard_in(&self, actions: &mut Vec<Action>) -> usize {
        actions.iter().position(|action| matches!(action.key, Key::Settings(Scope::Shared, _))).unwrap_or_else(|| {
            let copy = self.runtime().entropy.next().to_le_bytes()[0] % COPIES;
            actions.push(Action { key: Key::Settings(Scope::Shared, copy), change: Change::Check, guards: Vec::new() });
            actions.len() - 1
        })
    }

    fn sending(&self, writes: Vec<Write>) -> Result<CommitAttempts, StoreError> {
        limits::check_writes(&writes)?;
        let transaction = Arc::new(Transaction { writes, token: self.runtime().token() });
        Ok(CommitAttempts {
            transaction,
            decisive: Vec::new(),
            scope: None,
            everywhere_from: None,
            conflicts: 0,
            is_undecided: false,
        })
    }

    async fn send(&self, sending: CommitAttempts) -> Result<TransactionOutcome, StoreError> {
        self.before_write().await?;
        let sent =
            self.retry_call_with(sending, |mut sending| async move { (self.send_once(&mut sending).await, sending) });
        let outcome = sent.await.map_err(NoResponse::of_change)?;
        if outcome == TransactionOutcome::Committed {
            self.deadline.renew(self.runtime().now());
        }
        Ok(outcome)
    }

    async fn send_once(&self, sending: &mut CommitAttempts) -> Result<TransactionOutcome, AttemptError> {
        if !self.enabled(ProtocolStep::SameToken) {
            Arc::make_mut(&mut sending.transaction).token = self.runtime().token();
        }
        let answer = self.shared.table.commit(&sending.transaction).await;
        if let Err(failure) = &answer {
            sending.prepare_retry(failure);
        }

        let Err(AttemptError::Conflict(busy)) = &answer else { return answer };
        // A cancelled transaction costs as much as one that commits, and a read much less.
        if !sending.is_undecided && busy.iter().any(|&at| sending.decisive.get(at) == Some(&true)) {
            return Ok(TransactionOutcome::Conflict);
        }
        sending.conflicts += 1;
        if let Some(scope) = sending.scope.as_ref()
            && sending.conflicts > 1
        {
            Box::pin(self.hold(scope)).await;
        }
        let meets_any_writer = sending.everywhere_from.is_some_and(|first| busy.iter().any(|&at| at >= first));
        if meets_any_writer && sending.conflicts > 1 && sending.scope != Some(Scope::Shared) {
            Box::pin(self.hold(&Scope::Shared)).await;
        }
        answer
    }

    pub(crate) fn write(&self, plan: PlanName, action: Action) -> Write {
        let is_kept = |guard: &Guard| !self.shared.disabled_guards.contains(&ProtocolGuard::Guard(plan, guard.name));
        let conditions = action.guards.into_iter().filter(is_kept).map(|guard| guard.test).collect();
        Write { address: action.key.address(), change: action.change, conditions }
    }
}

/// Whether a `TransactionConflict` on this item should restart the operation instead of resending the transaction. Another write of
/// a head makes the plan's condition fail. Another write of a fingerprint does so too, or creates a share that a new plan can use instead.
fn is_decisive(action: &Action) -> bool {
    matches!(action.key, Key::Head(_) | Key::Fingerprint(..)) && !matches!(action.change, Change::Check)
}

fn changed_scope(action: &Action) -> Option<Scope> {
    match action {
        Action { key: Key::Settings(scope, _), change: Change::Put(_), .. } => Some(scope.clone()),
        _ => None,
    }
}
