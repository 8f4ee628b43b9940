//! Assigns schema ids from counters. A context has one counter for each range of ids, such as the range of one region.
//!
//! Each counter is an item of its own, whose key has the first id of its range. So writers with different ranges never
//! write the same item. That matters because replication between regions replaces whole items, and a counter must never
//! go back (`docs/operate/regions.md`).

use super::key::{COUNTER_PREFIX, counter_pk};
use crate::protocol::key::Key;
use crate::protocol::parse_key::{Partition, unexpected_key};
use crate::table::attributes::Attributes;
use crate::table::{Change, Condition, Edit, Item, Range};
use crate::{JoinedWrites, ProtocolStep, Store, StoreError};
use registrar_model::{ContextName, IdRange, SchemaId};

pub(crate) const LAST: &str = "n";

/// The counter from which a context assigns schema ids within one range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Counter {
    /// The first id of the counter's range. It is 0 for the special counter that records imports outside the importer's
    /// range.
    pub first: SchemaId,
    /// The highest id that this counter records as assigned or imported. It is one less than `first` if there is none.
    pub last: u64,
}

impl Counter {
    pub(crate) fn decode(first: SchemaId, item: &Item) -> Result<Self, StoreError> {
        Ok(Self { first, last: Attributes::of(item).number(LAST)? })
    }

    /// Whether `id` lies between `first` and `last`, both included, so that this counter records it as assigned.
    pub fn has_passed(self, id: SchemaId) -> bool {
        self.first <= id && u64::from(id.get()) <= self.last
    }

    /// Returns the highest id that this range has given out or imported, or `None` if it has none yet. In that case
    /// `last` is one less than `first`, and must not be taken for an assigned id.
    fn given(self) -> Option<u64> {
        self.has_passed(self.first).then_some(self.last)
    }
}

impl Store {
    /// Takes the next schema id from this process's range, or returns `None` if the context has used that range up.
    ///
    /// Call it once the registration is known to be accepted. A crash or a lost response leaves a gap in the ids, but
    /// never repeats one. It normally takes one round trip, but more for the first id of a range that does not cover
    /// all ids.
    pub async fn next_id(&self, context: &ContextName) -> Result<Option<SchemaId>, StoreError> {
        self.check_range()?;
        let fresh = self.count(context).await?;
        if fresh.is_some() || self.id_range() == IdRange::ALL {
            return Ok(fresh);
        }
        self.begin_range(context).await?;
        self.count(context).await
    }

    /// Returns the id that [`Store::next_id`] would take now, and adds the write that takes it to `joined`. That write
    /// fails if the counter has moved meanwhile. Returns `None` if the range is used up or has yet to be begun.
    pub async fn join_next_id(
        &self,
        joined: &mut JoinedWrites,
        context: &ContextName,
    ) -> Result<Option<SchemaId>, StoreError> {
        self.check_range()?;
        let range = self.id_range();
        let counter = Key::Counter(context.clone(), range.first());
        let item = self.get(&counter).await?;
        if !has_room(range).holds(item.as_ref()) {
            return Ok(None);
        }

        let last = item.as_ref().map_or(Ok(0), |item| Attributes::of(item).count(LAST))?;
        joined.push(&counter, increment(), Some(Condition::Counts(LAST, last)));
        Ok(i64::try_from(last + 1).ok().and_then(SchemaId::new))
    }

    /// Increments the counter of this process's id range, and returns the new id. Returns `None` at the end of the
    /// range, and if its counter is missing. Only for the range of all ids is a missing counter created here.
    async fn count(&self, context: &ContextName) -> Result<Option<SchemaId>, StoreError> {
        let updated = self.update(self.counter(context), increment(), Some(has_room(self.id_range())));
        let Some(item) = updated.await? else { return Ok(None) };
        let last: u64 = Attributes::of(&item).number(LAST)?;
        Ok(i64::try_from(last).ok().and_then(SchemaId::new))
    }

    /// Creates the counter of this process's id range, unless it exists. If the values of other counters lie within the
    /// range, as after an import, it continues after the highest of them.
    async fn begin_range(&self, context: &ContextName) -> Result<(), StoreError> {
        let counters = self.counters(context).await?;
        if counters.iter().any(|counter| counter.first == self.id_range().first()) {
            return Ok(());
        }
        let before = u64::from(self.id_range().first().get() - 1);
        let end = u64::from(self.id_range().last().get());
        let given = counters.iter().filter_map(|counter| counter.given()).filter(|last| (before..=end).contains(last));
        self.raise(self.counter(context), LAST, given.max().unwrap_or(before)).await
    }

    /// Whether [`Store::next_id`] would find an id now. It writes nothing.
    pub async fn has_ids_left(&self, context: &ContextName) -> Result<bool, StoreError> {
        self.check_range()?;
        let counters = self.counters(context).await?;
        let end = u64::from(self.id_range().last().get());
        Ok(match counters.iter().find(|counter| counter.first == self.id_range().first()) {
            Some(own) => own.last < end,
            None => self.id_range() == IdRange::ALL || counters.iter().all(|counter| counter.given() != Some(end)),
        })
    }

    /// Raises the context's id counter to at least `id`, before an import commits that id. An id outside this process's
    /// range is recorded in an item of its own, because the counters of other ranges belong to other writers.
    pub async fn raise_counter(&self, context: &ContextName, id: SchemaId) -> Result<(), StoreError> {
        if !self.enabled(ProtocolStep::CounterRaise) {
            return Ok(());
        }
        let (counter, least) = self.counter_of_import(context, id);
        self.raise(counter, LAST, least).await
    }

    /// Adds the write of [`Store::raise_counter`] to `joined`, if it is needed.
    pub async fn join_counter_raise(
        &self,
        joined: &mut JoinedWrites,
        context: &ContextName,
        id: SchemaId,
    ) -> Result<(), StoreError> {
        let (counter, least) = self.counter_of_import(context, id);
        self.join_raise(joined, &counter, LAST, least).await
    }

    /// Returns the counter that records an imported id, and the value that it must reach.
    fn counter_of_import(&self, context: &ContextName, id: SchemaId) -> (Key, u64) {
        // As in the reference, an id of 0 counts as 1.
        let id = id.max(IdRange::ALL.first());
        let own = self.id_range().contains(id);
        let key = if own { self.counter(context) } else { Key::Counter(context.clone(), SchemaId::ZERO) };
        (key, id.get().into())
    }

    /// Returns the highest id given out or imported in a context, if any. After a restore, all ids below the lowest
    /// safe id count as given out.
    pub async fn last_id(&self, context: &ContextName) -> Result<Option<SchemaId>, StoreError> {
        let last = self.counters(context).await?.into_iter().filter_map(Counter::given).max();
        // The ids below the floor of a restore are lost, not free. A copy of this registry must not give them out
        // either.
        let stored = self.stored_ids();
        let start = stored.start.filter(|&start| start > SchemaId::FIRST && start == self.id_range().first());
        let last = last.max(stored.floor.max(start).map(|floor| u64::from(floor.get().saturating_sub(1))));
        // A counter of an earlier version may have moved past the last id.
        let last = last.map(|last| last.min(u64::from(SchemaId::MAX.get())));
        Ok(last.and_then(|last| i64::try_from(last).ok()).and_then(SchemaId::new))
    }

    /// Reads all schema id counters of a context, sorted by the first ids of their ranges.
    pub async fn counters(&self, context: &ContextName) -> Result<Vec<Counter>, StoreError> {
        let decode = |item: &Item| match Partition::Counters(context.clone()).key(item.sort_key()) {
            Some(Key::Counter(_, first)) => Counter::decode(first, item),
            _ => Err(unexpected_key("counter", item.sort_key())),
        };
        self.query(Range::all(counter_pk(context), COUNTER_PREFIX)).await?.iter().map(decode).collect()
    }

    fn counter(&self, context: &ContextName) -> Key {
        Key::Counter(context.clone(), self.id_range().first())
    }
}

/// Returns the condition that the counter of `range` has an id left. A missing counter has one only if the range covers
/// all ids.
fn has_room(range: IdRange) -> Condition {
    let end = range.last().get().into();
    if range == IdRange::ALL { Condition::NotReached(LAST, end) } else { Condition::Below(LAST, end) }
}

fn increment() -> Change {
    Change::Update(vec![Edit::Add(LAST, 1)])
}
