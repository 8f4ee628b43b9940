//! Commits a plan (a list of writes and conditions) as one transaction, and sends the same writes again until the
//! outcome is known.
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

/// The facts about a transaction that decide what follows its collision with another one.
#[derive(Default)]
struct CollisionRules {
    /// For each write of the transaction, whether a collision on its item means that the transaction is probably
    /// outdated, so that the operation should read again instead of resending it.
    decisive: Vec<bool>,
    /// The context, or the whole registry, whose settings the transaction changes. `None` if it changes neither.
    scope: Option<Scope>,
    /// The index of the first write with which the writer of any subject may conflict. Only a transaction that writes
    /// all copies of the registry-wide settings, or invalidates all cached responses, has such writes.
    first_global_write: Option<usize>,
}

/// A transaction that is being sent, and what is known from the earlier attempts to send it.
struct CommitAttempts {
    transaction: Arc<Transaction>,
    collision_rules: CollisionRules,
    conflicts: u32,
    /// Whether an earlier attempt got a server error or no response, and so may have committed the transaction.
    may_have_committed: bool,
}

impl CommitAttempts {
    /// Chooses the idempotency token with which a transaction is sent again after a failed attempt.
    ///
    /// AWS does not say that a cancelled token is evaluated again, so a transaction that certainly had no effect gets a
    /// new one. Once any attempt may have taken effect, only its token prevents a second effect, so that token stays.
    fn prepare_retry(&mut self, failure: &AttemptError) {
        self.may_have_committed |= matches!(failure, AttemptError::Lost(_));
        if !self.may_have_committed {
            // The successor of 128 random bits is as unique as they are.
            let transaction = Arc::make_mut(&mut self.transaction);
            transaction.token = transaction.token.wrapping_add(1);
        }
    }
}

impl Store {
    /// Commits a plan together with its audit events and feed entries. The outcome is `Conflict` if another writer was
    /// first. After throttling the plan is sent again. If a response is lost, it is sent again with the same token, so
    /// it takes effect at most once. Obsolete records of references that did not fit are removed afterwards.
    ///
    /// # Errors
    /// [`StoreError::OutcomeUnknown`] if the time is over and the plan may have taken effect. In a process that watches
    /// for outages, `StoreError::Unavailable` can report such an unknown outcome too.
    pub fn commit(&self, mut plan: Plan) -> BoxFuture<'_, Result<TransactionOutcome, StoreError>> {
        Box::pin(async move {
            let released_intents = std::mem::take(&mut plan.released);
            self.timestamp_intents(&mut plan);

            let enters_feed = self.bind_to_feed_flag(&mut plan);
            let events = self.add_events(&mut plan, enters_feed);
            if enters_feed {
                Box::pin(self.add_to_outbox(&mut plan, &events)).await?;
            }

            plan.count(self.runtime().now_millis());
            let counts = plan.counts;
            let outcome = self.send_plan(plan).await?;
            if outcome != TransactionOutcome::Committed {
                return Ok(outcome);
            }

            self.count_commit(counts);
            if enters_feed {
                self.note_feed_entry();
            }
            events.iter().for_each(AuditEvent::log);

            for intent in &released_intents {
                // The change has committed, so a failed cleanup must not fail the request.
                if let Err(error) = Box::pin(self.remove_intent(intent)).await {
                    tracing::warn!(%error, "pins are left for a later registration to clear");
                }
            }
            Ok(outcome)
        })
    }

    /// Adds the current time to each intent (a list of items to clean up) that the plan writes. Otherwise it would look
    /// abandoned, because the time in its id is that of the registration of its version.
    fn timestamp_intents(&self, plan: &mut Plan) {
        for action in &mut plan.actions {
            if let (Key::Intent(..), Change::Put(item)) = (&action.key, &mut action.change) {
                item.push((WRITTEN, number(self.runtime().now_millis())));
            }
        }
    }

    /// Turns a plan into one transaction and sends it, on the condition that the table still has the layout that the
    /// plan was made for.
    pub(crate) async fn send_plan(&self, plan: Plan) -> Result<TransactionOutcome, StoreError> {
        if self.has_lost_layout() {
            // This fails until a restore has replaced the layout item.
            Box::pin(self.check_layout(true)).await?;
        }

        let has_read_layout = plan.layout.is_some();
        let held_until = plan.held_until;
        let has_joined_writes = !plan.joined.is_empty();
        let (writes, collision_rules) = self.writes_of_plan(plan);
        if has_joined_writes && limits::check_writes(&writes).is_err() {
            // The caller now sends the joined writes separately, and gets the error if the rest is still too much.
            return Ok(TransactionOutcome::Conflict);
        }

        // Wait if a writer of settings has asked the others to let it through.
        self.yield_until(held_until).await;
        let cache_invalidation = self.record_commit(&writes).map(Box::new);
        let outcome = self.send(self.new_attempts(writes, collision_rules)?).await?;
        if outcome == TransactionOutcome::Committed
            && let Some(cache_invalidation) = cache_invalidation
        {
            cache_invalidation.committed()?;
        }

        if outcome == TransactionOutcome::Conflict && !has_read_layout {
            // The operation has not read the layout, so its next attempt would not notice that the layout has changed.
            Box::pin(self.check_layout(true)).await?;
        }
        Ok(outcome)
    }

    /// Converts a plan's actions into writes, followed by the writes that invalidate outdated cached responses, and
    /// the joined ones. It adds conditions on one copy of the registry-wide settings: that the table's layout is
    /// unchanged, and that the feed is on or off if the plan has assumed so.
    fn writes_of_plan(&self, plan: Plan) -> (Vec<Write>, CollisionRules) {
        let Plan { name, mut actions, joined, layout, epoch_update, expects_feed, .. } = plan;
        let layout = layout.unwrap_or_else(|| self.last_layout());
        let guard_item_index = self.find_or_add_guard_item(&mut actions);
        actions[guard_item_index].guards.extend(expects_feed.map(crate::feed::switch::guard));

        let collision_rules = CollisionRules {
            decisive: actions.iter().map(is_decisive).collect(),
            scope: actions.iter().find_map(changed_scope),
            first_global_write: (epoch_update == EpochUpdate::All).then_some(actions.len()),
        };
        let epoch_writes = if layout.has_epochs() { self.raises(epoch_update, &actions) } else { Vec::new() };

        keep_layout_in_guard_items(&mut actions, layout);
        let mut writes: Vec<Write> =
            actions.into_iter().map(|action| self.write(name, action)).chain(epoch_writes).chain(joined).collect();
        writes[guard_item_index].conditions.push(layout.test());
        (writes, collision_rules)
    }

    /// Sends writes as one transaction, without the check of the table's layout that a plan gets. It is for
    /// maintenance, such as initializing, upgrading, recounting or repairing a table.
    pub(crate) async fn send_writes(&self, writes: Vec<Write>) -> Result<TransactionOutcome, StoreError> {
        self.send(self.new_attempts(writes, CollisionRules::default())?).await
    }

    /// Sends a transaction that changes the layout number in all copies of the registry-wide settings. If it conflicts
    /// repeatedly, it asks the other writers to wait.
    pub(crate) async fn send_to_all_guards(&self, writes: Vec<Write>) -> Result<TransactionOutcome, StoreError> {
        let collision_rules = CollisionRules { first_global_write: Some(0), ..CollisionRules::default() };
        self.send(self.new_attempts(writes, collision_rules)?).await
    }

    /// Returns the index of the action on a copy of the registry-wide settings. If the plan has none, it adds a check
    /// of a random copy.
    fn find_or_add_guard_item(&self, actions: &mut Vec<Action>) -> usize {
        let is_guard_item = |action: &Action| matches!(action.key, Key::Settings(Scope::Shared, _));
        if let Some(position) = actions.iter().position(is_guard_item) {
            return position;
        }

        let copy = self.runtime().entropy.next().to_le_bytes()[0] % COPIES;
        actions.push(Action { key: Key::Settings(Scope::Shared, copy), change: Change::Check, guards: Vec::new() });
        actions.len() - 1
    }

    fn new_attempts(&self, writes: Vec<Write>, collision_rules: CollisionRules) -> Result<CommitAttempts, StoreError> {
        limits::check_writes(&writes)?;
        let transaction = Arc::new(Transaction { writes, token: self.runtime().token() });
        Ok(CommitAttempts { transaction, collision_rules, conflicts: 0, may_have_committed: false })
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

    /// Sends the transaction once, and decides what follows if it collides with a concurrent transaction.
    /// `Ok(Conflict)` restarts the whole operation from its reads, whereas `Err(Conflict)` has the same writes sent
    /// again.
    async fn send_once(&self, attempts: &mut CommitAttempts) -> Result<TransactionOutcome, AttemptError> {
        if !self.enabled(ProtocolStep::SameToken) {
            Arc::make_mut(&mut attempts.transaction).token = self.runtime().token();
        }
        let outcome = self.shared.table.commit(&attempts.transaction).await;
        if let Err(failure) = &outcome {
            attempts.prepare_retry(failure);
        }

        let Err(AttemptError::Conflict(conflicting_writes)) = &outcome else { return outcome };
        let rules = &attempts.collision_rules;

        // An outdated plan is not sent again: a cancelled transaction costs as much as one that commits, and a read
        // much less.
        let is_probably_outdated = conflicting_writes.iter().any(|&index| rules.decisive.get(index) == Some(&true));
        if is_probably_outdated && !attempts.may_have_committed {
            return Ok(TransactionOutcome::Conflict);
        }

        attempts.conflicts += 1;
        if attempts.conflicts == 1 {
            return outcome;
        }

        // The collisions repeat, so ask the other writers to wait: those of the scope whose settings change, and all of
        // them if the collision is on an item that any writer may use.
        if let Some(scope) = rules.scope.as_ref() {
            Box::pin(self.hold(scope)).await;
        }
        let collides_on_global_item =
            rules.first_global_write.is_some_and(|first| conflicting_writes.iter().any(|&index| index >= first));
        if collides_on_global_item && rules.scope != Some(Scope::Shared) {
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

/// Adds the layout number to each put of the registry-wide settings, because a put replaces the whole item.
fn keep_layout_in_guard_items(actions: &mut [Action], layout: Layout) {
    for action in actions {
        if let (Key::Settings(Scope::Shared, _), Change::Put(item)) = (&action.key, &mut action.change) {
            item.push(layout.attribute());
        }
    }
}

/// Whether a `TransactionConflict` on this item should restart the operation instead of resending the transaction.
/// That holds for writes of a subject's state (`Head`) and of a schema's id (`Fingerprint`). The other writer makes the
/// plan's condition fail, or creates a `Share` item in which a new plan can count its use of the id instead.
fn is_decisive(action: &Action) -> bool {
    matches!(action.key, Key::Head(_) | Key::Fingerprint(..)) && !matches!(action.change, Change::Check)
}

fn changed_scope(action: &Action) -> Option<Scope> {
    match action {
        Action { key: Key::Settings(scope, _), change: Change::Put(_), .. } => Some(scope.clone()),
        _ => None,
    }
}
