//! Remembers the cache epochs that this process has read, and since when it knows each. An epoch is a random value in
//! the table that writers replace to invalidate cached responses.
//!
//! An epoch can confirm a response only if it had been known for some time before the response was read. The wall clock
//! only measures that time. The order is decided by a logical clock, the *round*: it advances whenever an epoch has
//! been known for long enough, and each read carries the round in which it began.

use super::epochs::VALUE;
use super::write_clock::{Group, WriteClock};
use super::{CacheRule, has_settled, is_within, lock};
use crate::table::Item;
use crate::table::attributes::Attributes;
use crate::{COPIES, Store, StoreError};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

/// How long requests stop asking for the items that validate cached responses (epochs), after one was found missing.
/// A table of layout 2 has none.
const ABSENCE: Duration = Duration::from_secs(10);
/// The value that `ReadAt` stores in place of a tick if the table has no write clock.
const NO_TICK: u64 = u64::MAX;

/// A set of the 16 groups into which subjects are hashed, with one bit for each. Each group has one cache epoch, the
/// value that a writer replaces to invalidate the cached responses about that group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Shards(u16);

impl Shards {
    pub(super) const fn with(self, shard: u8) -> Self {
        Self(self.0 | 1 << shard)
    }

    pub(super) const fn and(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(super) fn iter(self) -> impl Iterator<Item = u8> {
        (0..COPIES).filter(move |shard| self.0 & 1 << shard != 0)
    }
}

/// The time and the counters of changes just before some reads began. Comparing them with later values shows whether
/// the results of those reads are still current.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Moment {
    pub(super) round: u64,
    pub(super) millis: u64,
    /// The tick of the table's [`WriteClock`] at this moment, if it has one.
    pub(super) write_tick: Option<u64>,
}

/// The `Moment` before the reads that last confirmed a response or an authorization. Each field is valid by itself, so
/// they need not be updated together.
#[derive(Debug)]
pub(crate) struct ReadAt {
    round: AtomicU64,
    millis: AtomicU64,
    write_tick: AtomicU64,
}

impl ReadAt {
    pub(crate) fn new(moment: Moment) -> Self {
        Self {
            round: moment.round.into(),
            millis: moment.millis.into(),
            write_tick: moment.write_tick.unwrap_or(NO_TICK).into(),
        }
    }

    pub(crate) fn renew(&self, moment: Moment) {
        self.round.fetch_max(moment.round, Relaxed);
        self.millis.store(moment.millis, Relaxed);
        self.write_tick.store(moment.write_tick.unwrap_or(NO_TICK), Relaxed);
    }

    pub(super) fn round(&self) -> u64 {
        self.round.load(Relaxed)
    }

    pub(super) fn millis(&self) -> u64 {
        self.millis.load(Relaxed)
    }

    /// Whether it is certain that no write since this read has changed the partitions in `groups`, or the data that all
    /// responses depend on. It is false for a table without a write clock.
    pub(super) fn has_no_later_write(&self, clock: Option<&WriteClock>, groups: &[Group]) -> bool {
        let tick = self.write_tick.load(Relaxed);
        tick != NO_TICK && clock.is_some_and(|clock| clock.are_unchanged(groups, tick))
    }
}

#[derive(Clone, Copy, Debug)]
struct ObservedEpoch {
    value: [u8; 16],
    /// When the read ended that first found this value of a cache epoch, in milliseconds since 1970.
    since: u64,
    /// When the most recent read began that found this value of a cache epoch, in milliseconds since 1970.
    confirmed: u64,
    /// The process's logical clock (`round`) when this value had been known for `SETTLING`, or `None` until then. The
    /// value can confirm only responses that were read from that point on.
    settled: Option<u64>,
}

/// The last value that this process has read of each of the 16 cache epochs. An epoch is a random value that a writer
/// replaces to invalidate the cached responses about one sixteenth of the subjects.
#[derive(Clone, Debug, Default)]
pub(super) struct ObservedEpochs {
    epochs: [Option<ObservedEpoch>; COPIES as usize],
    round: u64,
    /// When a read last found that the table lacks the item of a cache epoch, in milliseconds since 1970.
    missed: Option<u64>,
}

impl ObservedEpochs {
    /// Records the cache epoch of a group of subjects, the value that validates their cached responses, as a read
    /// between `began` and `ended` has found it. A late response may put an older value back, which then counts as
    /// newly seen.
    pub(super) fn note(&mut self, shard: u8, item: Option<&Item>, began: u64, ended: u64) -> Result<(), StoreError> {
        let known = &mut self.epochs[usize::from(shard)];
        let earlier = known.take();
        let Some(item) = item else {
            self.missed = Some(ended);
            return Ok(());
        };
        let value = Attributes::of(item).digest(VALUE)?;
        let first = ObservedEpoch { value, since: ended, confirmed: began, settled: None };
        let same = earlier.filter(|earlier| earlier.value == value);
        *known = Some(same.map_or(first, |same| ObservedEpoch { confirmed: began, ..same }));
        Ok(())
    }

    /// Whether a request should read the cache epoch of `shard` together with its own items. It should if the value is
    /// unknown, unless an epoch was recently found missing from the table.
    pub(super) fn wants(&self, shard: u8, now: u64) -> bool {
        self.epochs[usize::from(shard)].is_none() && !self.missed.is_some_and(|missed| is_within(ABSENCE, missed, now))
    }

    pub(super) fn are_known(&self, shards: Shards) -> bool {
        self.all(shards, |_| true)
    }

    /// Whether no invalidation of `shards` was seen since a read at the logical time `round`. Each of their cache
    /// epochs must have had its last known value for `SETTLING` before that read. It is false for an empty set.
    pub(super) fn cover(&self, shards: Shards, round: u64) -> bool {
        self.all(shards, |epoch| epoch.settled.is_some_and(|settled| settled <= round))
    }

    pub(super) fn are_recent(&self, shards: Shards, span: Duration, now: u64) -> bool {
        self.all(shards, |epoch| is_within(span, epoch.confirmed, now))
    }

    fn all(&self, shards: Shards, test: impl Fn(&ObservedEpoch) -> bool) -> bool {
        shards != Shards::default()
            && shards.iter().all(|shard| self.epochs[usize::from(shard)].as_ref().is_some_and(&test))
    }
}

impl Store {
    /// Returns the current time, the logical clock of the response cache and the table's write clock. Call it
    /// before a read, to be able to tell later whether the result is still current.
    pub(crate) fn moment(&self) -> Moment {
        let Some(cache_validator) = &self.shared.cache_validator else { return Moment::default() };
        let millis = self.runtime().now_millis();
        let write_tick = self.shared.table.write_clock().map(WriteClock::now);
        let ObservedEpochs { epochs, round, .. } = &mut *lock(&cache_validator.epochs);
        for epoch in epochs.iter_mut().flatten().filter(|epoch| epoch.settled.is_none()) {
            if has_settled(epoch.since, millis) || !cache_validator.obeys(CacheRule::EpochSettled) {
                *round += 1;
                epoch.settled = Some(*round);
            }
        }
        Moment { round: *round, millis, write_tick }
    }
}
