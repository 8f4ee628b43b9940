//! The outbox of the feed of changes. It holds the changes that have committed but have no position in the feed yet.
//!
//! Each subject numbers its own changes with a counter (its *turn* item). So their order needs no clock, and writers of
//! different subjects share no item.

use super::entry::{decode_event, event_attributes};
use super::key::{OrderingKey, outbox_pk};
use crate::protocol::key::SHARDS;
use crate::protocol::parse_key::{FeedPartition, unexpected_key};
use crate::protocol::plan::{Action, Guard, GuardName};
use crate::table::attributes::{Attributes, number};
use crate::table::{Change, Condition, Item, Range};
use crate::{AuditEvent, Key, Plan, Store, StoreError};
use futures_util::future::try_join_all;
use std::collections::{BTreeMap, BTreeSet};

/// The most writes that the feed of changes adds to a transaction on one subject: one for the subject's counter of
/// changes, and one for each of up to two changes.
pub(crate) const MOST_ACTIONS: usize = 3;
pub(crate) const TURN: &str = "n";

/// A committed change that waits in the outbox for its number in the feed.
pub(super) struct OutboxEntry {
    pub(super) lane: OrderingKey,
    pub(super) turn: u64,
    pub(super) event: AuditEvent,
}

impl OutboxEntry {
    fn decode(item: &Item) -> Result<Self, StoreError> {
        let key = item.sort_key();
        let Some(Key::Outbox(lane, turn)) = FeedPartition::Outbox.key(key) else {
            return Err(unexpected_key("outbox", key));
        };
        Ok(Self { lane, turn, event: decode_event(item)? })
    }

    fn predecessor(&self) -> Key {
        Key::Outbox(self.lane, self.turn.saturating_sub(1))
    }
}

impl Store {
    /// Returns whether the transaction's changes are to be recorded in the feed. If the operation has not read whether
    /// the feed is on, the process assumes what it saw last, and makes that a condition of the transaction.
    pub(crate) fn bind_to_feed_flag(&self, plan: &mut Plan) -> bool {
        if plan.effects.is_empty() {
            return false;
        }
        plan.has_feed.unwrap_or_else(|| *plan.expects_feed.insert(self.expects_feed()))
    }

    /// Adds to the plan the writes that put its events into the outbox, each under its subject's next sequence number.
    pub(crate) async fn add_to_outbox(&self, plan: &mut Plan, events: &[AuditEvent]) -> Result<(), StoreError> {
        let mut lanes: BTreeMap<OrderingKey, Vec<&AuditEvent>> = BTreeMap::new();
        for event in events {
            lanes.entry(OrderingKey::of(&event.effect.subject)).or_default().push(event);
        }
        let turns = self.fetch(lanes.keys().copied().map(Key::Turn)).await?;
        for (lane, events) in lanes {
            let seen = turns.item(&Key::Turn(lane)).map_or(Ok(0), |item| Attributes::of(item).count(TURN))?;
            let mut turn = seen;
            for event in events {
                turn += 1;
                plan.push(Key::Outbox(lane, turn), Change::Put(event_attributes(event)), Vec::new());
            }
            let guards = vec![Guard::new(GuardName::TurnSeen, Condition::Counts(TURN, seen))];
            plan.actions.push(Action { key: Key::Turn(lane), change: Change::Put(vec![(TURN, number(turn))]), guards });
        }
        Ok(())
    }

    /// Wakes the tasks that wait for the feed, after a commit has put changes into the outbox.
    pub(crate) fn note_feed_entry(&self) {
        self.note_switch(true);
        self.notifier().notify();
    }

    /// Reads up to `most` changes from the outbox, in the order in which they are to get their positions in the feed.
    /// Also returns whether the outbox had more.
    pub(super) async fn pending(&self, most: usize) -> Result<(Vec<OutboxEntry>, bool), StoreError> {
        let read = |shard| self.query(Range { limit: Some(most + 1), ..Range::all(outbox_pk(shard), "") });
        let items = try_join_all((0..SHARDS).map(read)).await?.concat();
        let found = items.iter().map(OutboxEntry::decode).collect::<Result<Vec<_>, _>>()?;
        let mut ready = by_time(self.without_overtakers(found).await?);
        ready.truncate(most);
        let has_more = ready.len() < items.len();
        Ok((ready, has_more))
    }

    /// Drops the changes that would overtake an earlier change of their subject. A query is no snapshot, so it may miss
    /// one change and still return the next. A second read finds such a missed change, and the later ones then wait for
    /// the next round.
    async fn without_overtakers(&self, mut found: Vec<OutboxEntry>) -> Result<Vec<OutboxEntry>, StoreError> {
        let seen: BTreeSet<Key> = found.iter().map(|change| Key::Outbox(change.lane, change.turn)).collect();
        let unseen = found.iter().filter(|change| change.turn > 1).map(OutboxEntry::predecessor);
        let missed = self.fetch(unseen.filter(|key| !seen.contains(key)).collect::<Vec<_>>()).await?;
        let mut waiting = BTreeSet::new();
        found.retain(|change| {
            if missed.item(&change.predecessor()).is_some() {
                waiting.insert(change.lane);
            }
            !waiting.contains(&change.lane)
        });
        Ok(found)
    }
}

/// Sorts changes by their writers' clocks, as people expect, while the changes of each subject keep their own order.
fn by_time(found: Vec<OutboxEntry>) -> Vec<OutboxEntry> {
    let mut latest = BTreeMap::new();
    let timed = found.into_iter().map(|change| {
        let time: &mut u64 = latest.entry(change.lane).or_default();
        *time = change.event.id.micros.max(*time);
        ((*time, change.lane, change.turn), change)
    });
    timed.collect::<BTreeMap<_, _>>().into_values().collect()
}
