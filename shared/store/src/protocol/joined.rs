//! Lets the single writes that precede a registration's transaction join it, so that a data folder syncs only once.
//!
//! The joined writes keep their conditions. So the transaction has the same effect as the separate writes would have
//! if no other writer came between them, and the protocol needs no further safeguard. Where the writes cannot be
//! joined, or the transaction loses a race, the registration sends them separately.

use super::key::Key;
use super::plan::Plan;
use crate::table::attributes::number;
use crate::table::{Change, Condition, Edit, Write};
use crate::{Store, StoreError};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The writes that a registration makes within its transaction, instead of ahead of it.
#[derive(Clone, Debug, Default)]
pub struct JoinedWrites {
    pub(crate) writes: Vec<Write>,
    /// The key of the intent that would list the joined pins and chunks. It is never stored, since they cannot be left
    /// over.
    pub(crate) intent: Option<Key>,
}

impl JoinedWrites {
    pub(crate) fn push(&mut self, key: &Key, change: Change, test: Option<Condition>) {
        self.writes.push(Write { address: key.address(), change, conditions: test.into_iter().collect() });
    }
}

impl Plan {
    /// Makes the writes of `joined` a part of this transaction. Its outcome is then also `Conflict` if one transaction
    /// cannot hold them all, because they are too many or too large, or because two are on the same item.
    pub fn join(&mut self, joined: JoinedWrites) {
        if let Some(intent) = &joined.intent {
            self.actions.retain(|action| action.key != *intent);
        }
        self.joined = joined.writes;
    }
}

/// A registration that is writing its version. The process counts it until this is dropped.
#[derive(Debug)]
pub struct WritingRegistration {
    count: Arc<AtomicUsize>,
    joins_writes: bool,
}

impl WritingRegistration {
    /// Whether the registration should join its writes into one transaction, because only this process writes to the
    /// table, and no other registration was writing when this one began.
    ///
    /// Concurrent transactions that each take an id would conflict on the counter, whereas separate writes share their
    /// syncs. On DynamoDB, an item in a transaction also costs twice as much.
    pub const fn joins_writes(&self) -> bool {
        self.joins_writes
    }
}

impl Drop for WritingRegistration {
    fn drop(&mut self) {
        self.count.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Store {
    /// Counts a registration as writing its version, and decides whether it joins its writes.
    pub fn begin_writing_registration(&self) -> WritingRegistration {
        let count = Arc::clone(&self.shared.writing_registrations);
        let is_alone = count.fetch_add(1, Ordering::Relaxed) == 0;
        WritingRegistration { count, joins_writes: is_alone && self.shared.table.write_clock().is_some() }
    }

    /// Adds the write that raises the number `attribute` of an item to `least`, unless it is that high already.
    pub(crate) async fn join_raise(
        &self,
        joined: &mut JoinedWrites,
        key: &Key,
        attribute: &'static str,
        least: u64,
    ) -> Result<(), StoreError> {
        let is_lower = Condition::NotReached(attribute, least);
        if is_lower.holds(self.get(key).await?.as_ref()) {
            joined.push(key, Change::Update(vec![Edit::Set(attribute, number(least))]), Some(is_lower));
        }
        Ok(())
    }
}
