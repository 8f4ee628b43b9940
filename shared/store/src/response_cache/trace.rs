//! Tracks what a request reads from the table, to decide whether its response can be cached, and what must be unchanged
//! for it to stay valid.
//!
//! Only reads of subjects, settings and schemas are allowed. Any other read, such as a search of other contexts or of a
//! counter, keeps the response from being cached, and so does a write.

use super::dependencies::CacheDependencies;
use super::observed_epochs::{Moment, ReadAt, Shards};
use super::write_clock::Group;
use super::{CacheRule, CacheValidator, has_settled, lock};
use crate::protocol::key::{Key, Scope};
use crate::protocol::parse_key::Partition;
use crate::subjects::head::{PURGE_REVISION, REVISION};
use crate::subjects::key::HEAD;
use crate::table::attributes::Attributes;
use crate::table::{PrimaryKey, Range, ReadOutcome, limits};
use crate::{Store, StoreError};
use registrar_model::Subject;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

/// The most subjects that a cached response may depend on. With more, confirming it would cost more than a few reads.
const MOST_SUBJECTS: usize = 16;

/// What a response is about, which decides the changes that invalidate it in the response cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResponseKind {
    /// A response with a schema by its id or guid, while a live version has that schema. A new version does not change
    /// it.
    Id,
    /// A response with a live version by its number. A new version does not change it.
    Version,
    /// A response with the latest version of a subject. A new version changes it, so it depends on the subject's
    /// revision.
    Latest,
    /// A response about a schema that the request has sent: the version that has it, or whether it is compatible.
    Content,
    /// A response that lists subjects. Any write may change it.
    List,
}

#[derive(Debug)]
pub(crate) struct ReadTracker {
    cache_validator: Arc<CacheValidator>,
    began: Moment,
    reads: Mutex<Reads>,
}

#[derive(Debug, Default)]
struct Reads {
    /// The subjects that the request has read, each with its revision if that was read too.
    subjects: BTreeMap<Subject, Option<u64>>,
    /// The partitions of subjects, ids and guids that the request has read. They are recorded only for a table with a
    /// write clock.
    groups: Vec<Group>,
    /// Whether the request has listed the versions that use a schema id, or the ids of a guid. A registration in any
    /// subject can extend those lists.
    has_users: bool,
    /// Whether the request has read something whose change the response cache would not notice, or has seen a subject
    /// change between two reads.
    has_others: bool,
    has_written: bool,
    kind: Option<ResponseKind>,
}

/// The kinds of table partitions that the response cache tells apart when it records what a request has read.
enum TracedPartition {
    Subject(Subject),
    Settings,
    Id,
    Other,
}

impl TracedPartition {
    fn of(pk: &str) -> Self {
        match Partition::parse(pk) {
            Some(Partition::Settings(..)) => Self::Settings,
            Some(Partition::Guid(_) | Partition::Schema(..)) => Self::Id,
            Some(Partition::Subject(subject)) => Self::Subject(subject),
            _ => Self::Other,
        }
    }
}

impl Reads {
    /// Whether one small read can later show that a response made from these reads is still true. That is impossible
    /// for a list, for too many subjects, and for data whose changes do not invalidate the cache.
    fn can_be_confirmed_by_read(&self, kind: ResponseKind) -> bool {
        kind != ResponseKind::List
            && !self.has_others
            && (kind == ResponseKind::Id || !self.has_users)
            && self.subjects.len() <= MOST_SUBJECTS
    }

    fn note_item(
        &mut self,
        partition: TracedPartition,
        address: &PrimaryKey,
        found: &ReadOutcome,
    ) -> Result<(), StoreError> {
        match (partition, found) {
            (TracedPartition::Subject(subject), ReadOutcome::Item(head)) if address.sk == HEAD => {
                let head = Attributes::of(head);
                let revision = head.count(REVISION)?;
                let first = *self.subjects.entry(subject).or_default().get_or_insert(revision);
                // A sweep removes rows without a new revision.
                self.has_others |= first != revision || head.get(PURGE_REVISION).is_some();
            }
            (TracedPartition::Subject(subject), _) if address.sk != HEAD => {
                self.subjects.entry(subject).or_default();
            }
            (TracedPartition::Settings, _) | (TracedPartition::Id, ReadOutcome::Item(_)) => {}
            _ => self.has_others = true,
        }
        Ok(())
    }
}

impl ReadTracker {
    pub(crate) fn note_range(&self, range: &Range) {
        let mut reads = lock(&self.reads);
        let partition = TracedPartition::of(&range.pk);
        reads.groups.extend(self.group_of(&partition, &range.pk));
        match partition {
            TracedPartition::Subject(subject) => {
                reads.subjects.entry(subject).or_default();
            }
            TracedPartition::Id => reads.has_users = true,
            TracedPartition::Settings | TracedPartition::Other => reads.has_others = true,
        }
    }

    /// Returns the group under which the table's write clock tracks a partition that was read, if it has one of its own.
    fn group_of(&self, partition: &TracedPartition, pk: &str) -> Option<Group> {
        let is_tracked = matches!(partition, TracedPartition::Subject(_) | TracedPartition::Id);
        (is_tracked && self.began.write_tick.is_some()).then(|| Group::hashed(pk))
    }

    pub(crate) fn note_write(&self) {
        lock(&self.reads).has_written = true;
    }

    /// Returns the cache epochs that the process still has to read before it can cache responses about the subjects in
    /// these partitions.
    fn unknown_epochs(&self, partitions: &[TracedPartition]) -> Shards {
        let epochs = lock(&self.cache_validator.epochs);
        let shards = partitions.iter().filter_map(|partition| match partition {
            TracedPartition::Subject(subject) => Some(Scope::copy_for(subject)),
            _ => None,
        });
        shards.filter(|&shard| epochs.wants(shard, self.began.millis)).fold(Shards::default(), Shards::with)
    }

    /// Adds `subjects` to the dependencies of a cached response, with their revisions if a registration can change the
    /// response. Returns `None` if the request has not read a needed revision, and `Some(false)` if a revision is too
    /// new to confirm the response later.
    fn add_subjects(
        &self,
        dependencies: &mut CacheDependencies,
        subjects: BTreeMap<Subject, Option<u64>>,
        kind: ResponseKind,
        now: u64,
    ) -> Option<bool> {
        // Further subjects are aliases or the targets of references, of which a registration may change the latest
        // version.
        let kind = if subjects.len() > 1 { ResponseKind::Content } else { kind };

        let mut are_heads_settled = true;
        for (subject, revision) in subjects {
            dependencies.shards = dependencies.shards.with(Scope::copy_for(&subject));
            if kind == ResponseKind::Content {
                are_heads_settled &= self.has_settled_head(&subject, revision?, now);
            }
            if matches!(kind, ResponseKind::Content | ResponseKind::Latest)
                && self.cache_validator.obeys(CacheRule::HeadUnchanged)
            {
                // Mostly there is one head, and a plain push would make room for four in every cached response.
                dependencies.heads.reserve_exact(1);
                dependencies.heads.push((subject, revision?));
            }
        }
        Some(are_heads_settled)
    }

    /// Whether the process saw the subject at this revision at least `SETTLING` before the request began. A revision
    /// that is new to the process is recorded as first seen `now`.
    fn has_settled_head(&self, subject: &Subject, revision: u64, now: u64) -> bool {
        let since =
            self.cache_validator.heads.get(subject).filter(|&(known, _)| known == revision).map(|(_, since)| since);
        if since.is_none() {
            self.cache_validator.heads.insert(subject.clone(), (revision, now), subject_bytes(subject));
        }
        since.is_some_and(|since| has_settled(since, self.began.millis))
            || !self.cache_validator.obeys(CacheRule::HeadSettled)
    }
}

pub(super) fn subject_bytes(subject: &Subject) -> usize {
    subject.context().as_str().len() + subject.name().len()
}

impl Store {
    /// Returns a handle on the table for a request whose response may be cached. Call it before the first read of the
    /// operation.
    #[must_use]
    pub fn traced(self) -> Self {
        let trace =
            |cache_validator| Arc::new(ReadTracker { cache_validator, began: self.moment(), reads: Mutex::default() });
        Self { trace: self.shared.cache_validator.clone().map(trace), ..self }
    }

    /// Tells the response cache what the request's response is about. Without this call, the response is not cached.
    pub fn responds_with(&self, kind: ResponseKind) {
        if let Some(trace) = &self.trace {
            lock(&trace.reads).kind = Some(kind);
        }
    }

    /// Reads a batch of items, and records them in `trace` as dependencies of the response. The same call reads the
    /// cache epochs of their subjects if the process lacks them, so that such responses can be cached later.
    pub(crate) async fn read_traced(
        &self,
        trace: &ReadTracker,
        addresses: &[PrimaryKey],
    ) -> Result<Vec<ReadOutcome>, StoreError> {
        let partitions: Vec<TracedPartition> =
            addresses.iter().map(|address| TracedPartition::of(&address.pk)).collect();
        // Key and policy may join the batch as well.
        let room = limits::MAX_READS.saturating_sub(addresses.len() + 2);
        let shards: Vec<u8> = trace.unknown_epochs(&partitions).iter().take(room).collect();
        let found = if shards.is_empty() {
            self.read_with_authorization(addresses).await?
        } else {
            let epochs = shards.iter().map(|&shard| Key::ResponseEpoch(shard).address());
            let mut found =
                self.read_with_authorization(&addresses.iter().cloned().chain(epochs).collect::<Vec<_>>()).await?;
            let ended = self.runtime().now_millis();
            let mut epochs = lock(&trace.cache_validator.epochs);
            for (shard, epoch) in shards.into_iter().zip(found.split_off(addresses.len())) {
                epochs.note(shard, epoch.into_item().as_ref(), trace.began.millis, ended)?;
            }
            found
        };
        let mut reads = lock(&trace.reads);
        for ((partition, address), found) in partitions.into_iter().zip(addresses).zip(&found) {
            reads.groups.extend(trace.group_of(&partition, &address.pk));
            reads.note_item(partition, address, found)?;
        }
        Ok(found)
    }

    /// Returns what must stay unchanged for this request's response to be served from the cache, or `None` if it cannot
    /// be cached.
    ///
    /// A list is valid only until the next write to the table. Any other response depends on the cache epoch of each
    /// subject that the request has read, and also on those subjects' revisions if a registration can change it.
    pub fn dependencies(&self) -> Option<CacheDependencies> {
        let trace = self.trace.as_deref()?;
        let mut reads = std::mem::take(&mut *lock(&trace.reads));
        let ReadTracker { cache_validator, began, .. } = trace;
        if reads.has_written {
            return None;
        }
        let kind = reads.kind?;

        let mut dependencies = CacheDependencies {
            read: ReadAt::new(*began),
            read_started_millis: began.millis,
            shards: Shards::default(),
            heads: Vec::new(),
            groups: Box::default(),
            is_provable: false,
        };
        if !reads.can_be_confirmed_by_read(kind) {
            // Only the table's write clock can confirm a list.
            let is_cacheable = kind == ResponseKind::List && began.write_tick.is_some();
            return is_cacheable.then(|| CacheDependencies { groups: [Group::TABLE].into(), ..dependencies });
        }

        reads.groups.sort_unstable();
        reads.groups.dedup();
        dependencies.groups = reads.groups.into();

        let now = self.runtime().now_millis();
        let are_heads_settled = trace.add_subjects(&mut dependencies, reads.subjects, kind, now)?;

        // A later read proves the response only if its epochs and heads had settled before the request began. Without
        // that, it is still of use if the table has a write clock, or if stale responses are allowed.
        let epochs = lock(&cache_validator.epochs);
        dependencies.is_provable = are_heads_settled && epochs.cover(dependencies.shards, began.round);
        let needs_no_proof = began.write_tick.is_some()
            || (!cache_validator.staleness.is_zero() && epochs.are_known(dependencies.shards));
        (dependencies.is_provable || needs_no_proof).then_some(dependencies)
    }
}
