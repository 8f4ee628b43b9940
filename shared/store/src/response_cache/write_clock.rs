//! Tells a process that is the table's only writer which partitions it has written since some moment. It can then send
//! a cached response without a read, although it has meanwhile written to other subjects.
//!
//! The clock ticks at the end of each write. Partitions are hashed into groups, and each group knows the tick of its
//! last write. A collision in a group costs a response only the read that confirms it.

use crate::protocol::parse_key::{NotePartition, Partition};
use crate::table::{Change, Write};
use std::hash::{DefaultHasher, Hasher};
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};

/// The number of groups into which the partitions of subjects, ids and guids are hashed.
const HASHED_GROUPS: u16 = 4_096;

/// A set of partitions whose writes are tracked together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Group(u16);

impl Group {
    /// The whole table, on which a list depends.
    pub(super) const TABLE: Self = Self(HASHED_GROUPS);
    /// What every response and authorization depends on, such as settings, API keys and the policy.
    const SHARED: Self = Self(HASHED_GROUPS + 1);

    /// Returns the group of the partition of a subject, an id or a guid. The hasher has no random seed, so that tests
    /// are reproducible.
    pub(super) fn hashed(pk: &str) -> Self {
        let mut hasher = DefaultHasher::new();
        hasher.write(pk.as_bytes());
        let [low, high, ..] = hasher.finish().to_le_bytes();
        Self(u16::from_le_bytes([low, high]) % HASHED_GROUPS)
    }

    /// Returns the narrowest group that a write to the partition `pk` changes.
    fn written_at(pk: &str) -> Self {
        match Partition::parse(pk) {
            Some(Partition::Subject(_) | Partition::Schema(..) | Partition::Guid(_)) => Self::hashed(pk),
            // Ordinary requests write these. Of the responses that have read one, only lists are cached.
            Some(
                Partition::Fingerprint(..)
                | Partition::Share(..)
                | Partition::Directory(_)
                | Partition::SearchHints(_)
                | Partition::Counters(_)
                | Partition::Chunk(..)
                | Partition::Intents(_)
                | Partition::Namesakes(_)
                | Partition::Contexts
                | Partition::KeyUses
                | Partition::Notes(NotePartition::Fetches(_) | NotePartition::FetchesBy(_) | NotePartition::Refusals)
                | Partition::Events
                | Partition::EventsCopied(_)
                | Partition::Feed(_)
                | Partition::Counts(_)
                // An epoch is replaced together with the subject or the settings whose change it announces.
                | Partition::ResponseEpoch(_),
            ) => Self::TABLE,
            _ => Self::SHARED,
        }
    }
}

#[derive(Debug, Default)]
struct GroupWrites {
    running: AtomicU64,
    /// The tick at which the group's last write has ended.
    ended_at: AtomicU64,
}

/// Tracks the writes to a table that only this process can write to.
#[derive(Debug)]
pub struct WriteClock {
    ticks: AtomicU64,
    groups: Box<[GroupWrites]>,
}

/// A write that has begun. If it is dropped without [`WriteClock::end`], its partitions never count as unchanged again.
#[derive(Debug)]
#[must_use]
pub struct RunningWrite(Vec<Group>);

impl Default for WriteClock {
    fn default() -> Self {
        Self { ticks: AtomicU64::new(0), groups: (0..=Group::SHARED.0).map(|_| GroupWrites::default()).collect() }
    }
}

impl WriteClock {
    /// Records that these writes are about to be committed. Call it before any read can see them.
    pub fn begin(&self, writes: &[Write]) -> RunningWrite {
        let changes = writes.iter().filter(|write| !matches!(write.change, Change::Check));
        let groups: Vec<_> = changes.map(|write| Group::written_at(&write.address.pk)).chain([Group::TABLE]).collect();
        for &group in &groups {
            self.writes_of(group).running.fetch_add(1, SeqCst);
        }
        RunningWrite(groups)
    }

    /// Records that a write has committed or failed. Call it once every new read sees its outcome.
    pub fn end(&self, RunningWrite(groups): RunningWrite) {
        let tick = self.ticks.fetch_add(1, SeqCst) + 1;
        for group in groups {
            let writes = self.writes_of(group);
            writes.ended_at.fetch_max(tick, SeqCst);
            writes.running.fetch_sub(1, SeqCst);
        }
    }

    /// Returns the current tick. A read that begins afterwards sees every write that has ended at this tick or before.
    pub(super) fn now(&self) -> u64 {
        self.ticks.load(SeqCst)
    }

    /// Whether neither `groups` nor the data that all responses depend on has been written since the tick `since`.
    pub(super) fn are_unchanged(&self, groups: &[Group], since: u64) -> bool {
        let is_unchanged = |&group: &Group| {
            // A write sets its tick before it stops counting as running, so in this order one of the two shows it.
            let writes = self.writes_of(group);
            writes.running.load(SeqCst) == 0 && writes.ended_at.load(SeqCst) <= since
        };
        is_unchanged(&Group::TABLE) || (is_unchanged(&Group::SHARED) && groups.iter().all(is_unchanged))
    }

    fn writes_of(&self, group: Group) -> &GroupWrites {
        &self.groups[usize::from(group.0)]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::table::PrimaryKey;

    const OWN: &str = "./S/own";

    fn write(pk: &str, change: Change) -> [Write; 1] {
        [Write { address: PrimaryKey { pk: pk.to_owned(), sk: "#".to_owned() }, change, conditions: Vec::new() }]
    }

    #[test]
    fn a_write_changes_its_own_partition_and_shared_data_changes_all() {
        for (pk, change, stays_valid) in [
            (OWN, Change::Delete, false),
            (OWN, Change::Check, true),
            ("./S/other", Change::Delete, true),
            ("./I/7", Change::Delete, true),
            ("./D/0", Change::Delete, true),
            ("EPO/3", Change::Delete, true),
            ("CFG//3", Change::Check, true),
            ("CFG//3", Change::Delete, false),
            ("POL/3", Change::Delete, false),
            ("KEY", Change::Delete, false),
            ("unknown", Change::Delete, false),
        ] {
            let (clock, own) = (WriteClock::default(), [Group::hashed(OWN)]);
            let before = clock.now();
            let running = clock.begin(&write(pk, change));
            let during = clock.now();
            assert_eq!(clock.are_unchanged(&own, before), stays_valid, "{pk}, during the write");

            clock.end(running);
            assert_eq!([before, during].map(|since| clock.are_unchanged(&own, since)), [stays_valid; 2], "{pk}");
            assert!(!clock.are_unchanged(&[Group::TABLE], before), "{pk}");
            assert!(clock.are_unchanged(&[own[0], Group::TABLE], clock.now()), "{pk}");
        }
    }

    #[test]
    fn a_group_counts_as_changed_until_the_last_of_its_writes_has_ended() {
        let (clock, own) = (WriteClock::default(), [Group::hashed(OWN)]);
        let [first, second] = [(); 2].map(|()| clock.begin(&write(OWN, Change::Delete)));
        clock.end(second);
        let between = clock.now();
        assert!(!clock.are_unchanged(&own, between));
        clock.end(first);
        assert!(!clock.are_unchanged(&own, between));
    }
}
