//! Counts the changes that this process sees of the data behind each cached response or authorization. While the table
//! is down, the counts tell which cached responses may still be served.
//!
//! The response cache's own invalidation is too coarse for that, since one change invalidates the responses of many
//! subjects. So each [`Dependency`] has a [`ChangeCounter`], and each response has a [`ReadSet`] with the values that
//! it saw. A counter lives exactly as long as a read set holds it, so none that matters is ever evicted.
//!
//! After a new version, only the responses that depend on the latest version are withheld during an outage. After a
//! delete by another process, all responses about that subject are, because its head does not say which version was
//! deleted. After a change of the policy, API keys are judged by the new policy.

use super::lock;
use crate::{Head, KeyId};
use registrar_model::{ContextName, Guid, SchemaId, Subject, Version};
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, Weak};

/// The approximate memory of one change counter in its read set and in the index, without the name of its dependency.
const COUNTER_BYTES: usize = 256 + 2 * size_of::<Dependency>();

/// Data that a cached response or a cached authorization was read from. A change of the data invalidates them.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(super) enum Dependency {
    Subject(Subject),
    Version(Subject, Version),
    Id(ContextName, SchemaId),
    Guid(Guid),
    /// The associations of the topics of this name.
    Associations(String),
    Policy,
    ApiKey(KeyId),
}

impl Dependency {
    fn heap_bytes(&self) -> usize {
        match self {
            Self::Subject(subject) | Self::Version(subject, _) => {
                subject.context().as_str().len() + subject.name().len()
            }
            Self::Id(context, _) => context.as_str().len(),
            Self::Associations(name) => name.len(),
            Self::Guid(_) | Self::Policy | Self::ApiKey(_) => 0,
        }
    }
}

/// How much of a subject a change affects, which decides the cached responses that it invalidates. A change of any
/// other data, such as an API key, counts as `Whole`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ChangeScope {
    Settings,
    /// A version of the subject was added or changed, so its latest version may differ. Cached responses about its
    /// other versions stay valid, since each version has a counter of its own.
    Latest,
    Whole,
}

/// Records the changes that this process has seen of one piece of data, such as a subject, on which cached responses
/// depend. Each array has one number for each `ChangeScope`, which also counts the changes of wider scopes.
#[derive(Debug, Default)]
pub(super) struct ChangeCounter {
    /// For each `ChangeScope`, the revision of the data at which a read last showed such a change.
    changed_at: [u64; 3],
    /// For each `ChangeScope`, how often this process has changed the data itself or has found it missing.
    events: [u64; 3],
    summary: Option<VersionSummary>,
    /// The subject's revision after this process last wrote to it. That commit has recorded which versions it changed,
    /// so a later read of this revision does not count as another change of the versions.
    own_revision: Option<u64>,
}

/// A subject's version counts and numbers at one moment. Comparing two summaries shows how the subject has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct VersionSummary {
    live: u64,
    total: u64,
    highest: u64,
    latest: Option<Version>,
    deleted_through: u64,
    is_alias: bool,
}

impl VersionSummary {
    fn of(head: &Head) -> Self {
        let Head { live, total, latest, deleted_through, .. } = *head;
        let highest = head.highest.map_or(0, |version| version.get().into());
        Self { live, total, highest, latest, deleted_through, is_alias: head.alias().is_some() }
    }

    /// Returns how much of the subject has changed between this summary and `new`. A summary does not say which
    /// version was deleted, so any difference other than added versions counts as a change of the whole subject.
    fn change_to(self, new: Self) -> ChangeScope {
        let added = new.total.saturating_sub(self.total);
        let latest = self.latest.max(new.latest);
        let grown =
            Self { live: self.live + added, total: self.total + added, highest: self.highest + added, latest, ..self };
        if new == self {
            ChangeScope::Settings
        } else if new == grown {
            ChangeScope::Latest
        } else {
            ChangeScope::Whole
        }
    }
}

impl ChangeCounter {
    pub(super) fn note_event(&mut self, scope: ChangeScope) {
        self.events[..=scope as usize].iter_mut().for_each(|events| *events += 1);
    }

    /// Records a change of the data if a read has found a newer `revision` than the known one. It ignores older
    /// revisions, which occur because reads may end in any order.
    pub(super) fn note_revision(&mut self, revision: u64, scope: ChangeScope) {
        if revision > self.revision() {
            self.changed_at[..=scope as usize].fill(revision);
        }
    }

    pub(super) fn note_head(&mut self, head: &Head) {
        if head.revision < self.revision() {
            return;
        }
        let summary = VersionSummary::of(head);
        let scope = self.summary.replace(summary).map_or(ChangeScope::Whole, |before| before.change_to(summary));
        let is_own = self.own_revision == Some(head.revision);
        self.note_revision(head.revision, if is_own { ChangeScope::Settings } else { scope });
    }

    pub(super) fn note_own_revision(&mut self, revision: u64) {
        self.own_revision = Some(revision);
    }

    pub(super) fn has_live_versions(&self) -> bool {
        self.summary.is_some_and(|summary| summary.live > 0)
    }

    fn revision(&self) -> u64 {
        self.changed_at[ChangeScope::Settings as usize]
    }
}

/// The change counters of all data that a cached response or authorization depends on. A counter is dropped with the
/// last `ReadSet` that holds it.
#[derive(Debug, Default)]
pub(super) struct ChangeCounters(Mutex<HashMap<Dependency, Weak<Mutex<ChangeCounter>>>>);

impl ChangeCounters {
    fn counter(&self, dependency: &Dependency) -> Arc<Mutex<ChangeCounter>> {
        let mut counters = lock(&self.0);
        if let Some(counter) = counters.get(dependency).and_then(Weak::upgrade) {
            return counter;
        }
        if counters.len() == counters.capacity() {
            counters.retain(|_, counter| counter.strong_count() > 0);
            let living = counters.len();
            counters.reserve(living);
        }
        let counter = Arc::default();
        counters.insert(dependency.clone(), Arc::downgrade(&counter));
        counter
    }

    pub(super) fn change(&self, dependency: &Dependency, change: impl FnOnce(&mut ChangeCounter)) {
        let counter = lock(&self.0).get(dependency).and_then(Weak::upgrade);
        if let Some(counter) = counter {
            change(&mut lock(&counter));
        }
    }

    pub(super) fn note_missing(&self, dependency: &Dependency) {
        self.change(dependency, |counter| counter.note_event(ChangeScope::Whole));
    }

    pub(super) fn api_keys(&self) -> Vec<KeyId> {
        lock(&self.0)
            .keys()
            .filter_map(|dependency| if let Dependency::ApiKey(id) = dependency { Some(*id) } else { None })
            .collect()
    }
}

/// The data that a cached response or a cached authorization was read from, with its revisions at that time. During an
/// outage of the table, it tells whether this process has since seen a change of that data.
#[derive(Debug, Default)]
pub struct ReadSet {
    /// Whether these are the reads of a cached authorization, and so include the API key and the access policy. The
    /// reads of a cached response leave those out, because the response is served to other callers too.
    pub(super) is_of_caller: bool,
    held: Mutex<BTreeMap<Dependency, ReadEntry>>,
}

#[derive(Debug)]
struct ReadEntry {
    counter: Arc<Mutex<ChangeCounter>>,
    events: [u64; 3],
    /// The revision that the data had when the request first read it. Later reads do not replace it, since a part of
    /// the response may come from the first.
    revision: Option<u64>,
    /// Whether the dependency is a subject whose versions the read set tracks one by one. An alias has no versions.
    has_versions: bool,
}

impl ReadEntry {
    fn has_no_change_of(&self, scope: ChangeScope) -> bool {
        let at = if self.has_versions { scope } else { ChangeScope::Settings } as usize;
        let counter = lock(&self.counter);
        counter.events[at] == self.events[at] && self.revision.is_none_or(|revision| counter.changed_at[at] <= revision)
    }
}

impl ReadSet {
    pub(crate) fn of_caller() -> Self {
        Self { is_of_caller: true, ..Self::default() }
    }

    /// Whether the process has seen no change of the data that a cached response was read from, and no new latest
    /// version of its subjects.
    pub fn is_unchanged(&self) -> bool {
        self.has_no_change_of(ChangeScope::Latest)
    }

    /// Whether the process has seen no change of the versions and other data that a cached response was read from.
    /// Unlike `is_unchanged`, it ignores a new version of the same subject.
    pub fn has_same_versions(&self) -> bool {
        self.has_no_change_of(ChangeScope::Whole)
    }

    /// Whether the process has seen no change of the access policy since these reads.
    pub(crate) fn has_same_policy(&self) -> bool {
        lock(&self.held).get(&Dependency::Policy).is_none_or(|held| held.has_no_change_of(ChangeScope::Whole))
    }

    /// Whether the process has seen no change of the data that was read, not counting changes of the access policy.
    pub(crate) fn is_unchanged_except_policy(&self) -> bool {
        lock(&self.held)
            .iter()
            .all(|(dependency, held)| *dependency == Dependency::Policy || held.has_no_change_of(ChangeScope::Latest))
    }

    /// Returns roughly how many bytes this record of reads takes on the heap.
    pub fn memory(&self) -> usize {
        lock(&self.held).keys().map(|dependency| COUNTER_BYTES + 2 * dependency.heap_bytes()).sum::<usize>()
            + 2 * COUNTER_BYTES
    }

    fn has_no_change_of(&self, scope: ChangeScope) -> bool {
        lock(&self.held).values().all(|held| held.has_no_change_of(scope))
    }

    pub(super) fn hold(&self, counters: &ChangeCounters, dependency: &Dependency) {
        let mut held = lock(&self.held);
        if !held.contains_key(dependency) {
            let counter = counters.counter(dependency);
            let events = lock(&counter).events;
            held.insert(dependency.clone(), ReadEntry { counter, events, revision: None, has_versions: false });
        }
    }

    /// Narrows the dependency on a subject to the versions that were read, which have counters of their own. If this
    /// process committed a change of the subject during the read, those counters may have missed it. Then every change
    /// of the subject keeps counting.
    pub(super) fn depend_on_versions(&self, subject: &Dependency, own_commits: u64) {
        if let Some(held) = lock(&self.held).get_mut(subject) {
            let at = ChangeScope::Latest as usize;
            held.has_versions = lock(&held.counter).events[at] == held.events[at] + own_commits;
        }
    }

    pub(super) fn note_read(&self, dependency: &Dependency, revision: u64) {
        if let Some(held) = lock(&self.held).get_mut(dependency) {
            held.revision.get_or_insert(revision);
        }
    }
}
