//! The marks of the things that cached responses and credentials rest on.
//!
//! Epochs cannot tell what has become untrue, since one change replaces the epoch of many subjects. So each thing has a mark, which
//! `sightings` moves on. A mark lives only while a [`Basis`] holds it, so nothing that matters is ever evicted.

use super::lock;
use crate::Head;
use crate::access::key::POLICY_PK;
use registrar_model::Version;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, Weak};

/// About what a held mark takes beside its name, in its basis and in the index.
const MARK_BYTES: usize = 288;

/// How much of a thing has changed. Only a subject has the lower degrees.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Degree {
    Settings,
    /// It has another latest version, or one version has changed whose own mark says so.
    Latest,
    Whole,
}

/// Its arrays have one number for each degree, which covers the higher degrees too.
#[derive(Debug, Default)]
pub(super) struct Mark {
    /// The revision at which a change was last read.
    changed_at: [u64; 3],
    /// The commits of this process, and the times that the thing was found missing.
    events: [u64; 3],
    shape: Option<Shape>,
    /// The revision of the last commit of this process, whose changes are noted exactly.
    own_revision: Option<u64>,
}

/// What a head tells of the versions of its subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Shape {
    live: u64,
    total: u64,
    highest: u64,
    latest: Option<Version>,
    deleted_through: u64,
    is_alias: bool,
}

impl Shape {
    fn of(head: &Head) -> Self {
        let Head { live, total, latest, deleted_through, .. } = *head;
        let highest = head.highest.map_or(0, |version| version.get().into());
        Self { live, total, highest, latest, deleted_through, is_alias: head.alias().is_some() }
    }

    /// A head does not say which version was deleted, so anything but new versions changes the whole subject.
    fn change_to(self, new: Self) -> Degree {
        let added = new.total.saturating_sub(self.total);
        let latest = self.latest.max(new.latest);
        let grown =
            Self { live: self.live + added, total: self.total + added, highest: self.highest + added, latest, ..self };
        if new == self {
            Degree::Settings
        } else if new == grown {
            Degree::Latest
        } else {
            Degree::Whole
        }
    }
}

impl Mark {
    pub(super) fn note_event(&mut self, degree: Degree) {
        self.events[..=degree as usize].iter_mut().for_each(|events| *events += 1);
    }

    /// Reads may end in any order, so an older revision says nothing.
    pub(super) fn note_revision(&mut self, revision: u64, degree: Degree) {
        if revision > self.revision() {
            self.changed_at[..=degree as usize].fill(revision);
        }
    }

    pub(super) fn note_head(&mut self, head: &Head) {
        if head.revision < self.revision() {
            return;
        }
        let shape = Shape::of(head);
        let degree = self.shape.replace(shape).map_or(Degree::Whole, |before| before.change_to(shape));
        let is_own = self.own_revision == Some(head.revision);
        self.note_revision(head.revision, if is_own { Degree::Settings } else { degree });
    }

    pub(super) fn note_own_revision(&mut self, revision: u64) {
        self.own_revision = Some(revision);
    }

    pub(super) fn has_live_versions(&self) -> bool {
        self.shape.is_some_and(|shape| shape.live > 0)
    }

    fn revision(&self) -> u64 {
        self.changed_at[Degree::Settings as usize]
    }
}

/// The marks that anything holds, by the names of their things.
#[derive(Debug, Default)]
pub(super) struct Marks(Mutex<HashMap<Box<str>, Weak<Mutex<Mark>>>>);

impl Marks {
    fn mark(&self, name: &str) -> Arc<Mutex<Mark>> {
        let mut marks = lock(&self.0);
        if let Some(mark) = marks.get(name).and_then(Weak::upgrade) {
            return mark;
        }
        if marks.len() == marks.capacity() {
            marks.retain(|_, mark| mark.strong_count() > 0);
            let living = marks.len();
            marks.reserve(living);
        }
        let mark = Arc::default();
        marks.insert(name.into(), Arc::downgrade(&mark));
        mark
    }

    pub(super) fn change(&self, name: &str, change: impl FnOnce(&mut Mark)) {
        let mark = lock(&self.0).get(name).and_then(Weak::upgrade);
        if let Some(mark) = mark {
            change(&mut lock(&mark));
        }
    }

    pub(super) fn note_missing(&self, name: &str) {
        self.change(name, |mark| mark.note_event(Degree::Whole));
    }

    pub(super) fn names_after(&self, prefix: &str) -> Vec<Box<str>> {
        lock(&self.0).keys().filter(|name| name.starts_with(prefix)).cloned().collect()
    }
}

/// The things that a response or a caller was read from, as they were then.
#[derive(Debug, Default)]
pub struct Basis {
    /// A request reads the items of its caller along with its own, but its response is for other callers too.
    pub(super) is_of_caller: bool,
    held: Mutex<BTreeMap<Box<str>, Held>>,
}

#[derive(Debug)]
struct Held {
    mark: Arc<Mutex<Mark>>,
    events: [u64; 3],
    /// The revision of the first read, since a part of the response may come from it.
    revision: Option<u64>,
    /// Whether it is a subject whose versions have marks of their own here. An alias has none.
    has_versions: bool,
}

impl Held {
    fn has_no_change_of(&self, degree: Degree) -> bool {
        let at = if self.has_versions { degree } else { Degree::Settings } as usize;
        let mark = lock(&self.mark);
        mark.events[at] == self.events[at] && self.revision.is_none_or(|revision| mark.changed_at[at] <= revision)
    }
}

impl Basis {
    pub(crate) fn of_caller() -> Self {
        Self { is_of_caller: true, ..Self::default() }
    }

    /// Whether the process has seen none of it change, nor another version become the latest.
    pub fn is_unchanged(&self) -> bool {
        self.has_no_change_of(Degree::Latest)
    }

    /// Whether the process has seen none of it change, whatever became of the other versions of its subjects.
    pub fn has_same_versions(&self) -> bool {
        self.has_no_change_of(Degree::Whole)
    }

    /// Whether the process has seen no change of the policy.
    pub(crate) fn has_same_policy(&self) -> bool {
        lock(&self.held).get(POLICY_PK).is_none_or(|held| held.has_no_change_of(Degree::Whole))
    }

    /// Whether the process has seen no change of anything but the policy.
    pub(crate) fn is_unchanged_except_policy(&self) -> bool {
        lock(&self.held).iter().all(|(name, held)| &**name == POLICY_PK || held.has_no_change_of(Degree::Latest))
    }

    /// About the bytes that it has on the heap.
    pub fn memory(&self) -> usize {
        lock(&self.held).keys().map(|name| MARK_BYTES + 2 * name.len()).sum::<usize>() + 2 * MARK_BYTES
    }

    fn has_no_change_of(&self, degree: Degree) -> bool {
        lock(&self.held).values().all(|held| held.has_no_change_of(degree))
    }

    pub(super) fn hold(&self, marks: &Marks, name: &str) {
        let mut held = lock(&self.held);
        if !held.contains_key(name) {
            let mark = marks.mark(name);
            let events = lock(&mark).events;
            held.insert(name.into(), Held { mark, events, revision: None, has_versions: false });
        }
    }

    /// From here on, the mark of a version tells what becomes of it. A commit of this process during its read may have missed that
    /// mark, and then any change of the subject counts.
    pub(super) fn rest_on_versions(&self, subject: &str, own_commits: u64) {
        if let Some(held) = lock(&self.held).get_mut(subject) {
            let at = Degree::Latest as usize;
            held.has_versions = lock(&held.mark).events[at] == held.events[at] + own_commits;
        }
    }

    pub(super) fn note_read(&self, name: &str, revision: u64) {
        if let Some(held) = lock(&self.held).get_mut(name) {
            held.revision.get_or_insert(revision);
        }
    }
}
