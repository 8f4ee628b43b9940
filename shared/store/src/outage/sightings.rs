//! What a process has seen of the things that its cached responses and credentials rest on.
//!
//! Epochs cannot tell that, since one change replaces the epoch of many subjects. So each thing has a mark, which every read and
//! commit of the process moves on. A mark lives only while a [`Basis`] holds it, so nothing that matters is ever evicted.

use super::lock;
use crate::response_cache::epochs::Raise;
use crate::schemas::key::guid_pk;
use crate::subjects::head::{REVISION, TOTAL};
use crate::subjects::key::HEAD;
use crate::table::attributes::Attributes;
use crate::table::{Address, Change, Found, Item, Range, Write};
use crate::versions::row::{GUID, ID};
use crate::{Store, StoreError};
use registrar_model::Guid;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, Weak};

/// About what a held mark takes beside its name, in its basis and in the index.
const MARK_BYTES: usize = 224;

/// Numbers that only grow.
#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    revision: u64,
    /// The revision less the number of versions. A registration leaves it as it is.
    other_writes: u64,
    /// The commits of this process, and the times that the thing was found missing.
    events: u64,
    /// The same without registrations.
    other_events: u64,
}

type Mark = Mutex<Progress>;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Thing {
    Subject,
    Settings,
    Schema,
    Policy,
    Key,
}

/// The thing in a partition and its name, which all its copies share.
fn thing_in(pk: &str) -> Option<(Thing, &str)> {
    let without_copy = pk.rsplit_once('/').map_or(pk, |(name, _)| name);
    let mut parts = pk.split('/');
    match (parts.next()?, parts.next(), parts.next()) {
        ("CFG", ..) => Some((Thing::Settings, without_copy)),
        ("POL", ..) => Some((Thing::Policy, without_copy)),
        ("KEY", _, Some(_)) => Some((Thing::Key, without_copy)),
        ("G", ..) => Some((Thing::Schema, pk)),
        (context, Some("I"), _) if context.starts_with('.') => Some((Thing::Schema, pk)),
        (context, Some("S"), _) if context.starts_with('.') => Some((Thing::Subject, pk)),
        _ => None,
    }
}

/// The thing whose state this very item has.
fn thing_at(address: &Address) -> Option<(Thing, &str)> {
    thing_in(&address.pk).filter(|&(thing, _)| address.sk == if thing == Thing::Subject { HEAD } else { "#" })
}

#[derive(Debug, Default)]
pub(super) struct Sightings(Mutex<HashMap<Box<str>, Weak<Mark>>>);

impl Sightings {
    fn mark(&self, name: &str) -> Arc<Mark> {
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

    fn change(&self, name: &str, change: impl FnOnce(&mut Progress)) {
        if let Some(mark) = lock(&self.0).get(name).and_then(Weak::upgrade) {
            change(&mut lock(&mark));
        }
    }

    fn note_event(&self, name: &str, is_registration: bool) {
        self.change(name, |progress| {
            progress.events += 1;
            progress.other_events += u64::from(!is_registration);
        });
    }
}

/// The things that a response or a caller was read from, as they were then.
#[derive(Debug, Default)]
pub struct Basis {
    /// A request reads the items of its caller along with its own, but its response is for other callers too.
    is_of_caller: bool,
    held: Mutex<BTreeMap<Box<str>, Box<Held>>>,
}

#[derive(Debug)]
struct Held {
    mark: Arc<Mark>,
    then: Progress,
    is_read: bool,
}

impl Basis {
    pub(crate) fn of_caller() -> Self {
        Self { is_of_caller: true, ..Self::default() }
    }

    /// Whether the process has seen none of it change.
    pub fn is_unchanged(&self) -> bool {
        self.all(|then, now| now.revision <= then.revision && now.events == then.events)
    }

    /// Whether the process has seen no change of it but new versions.
    pub fn has_only_grown(&self) -> bool {
        self.all(|then, now| now.other_writes <= then.other_writes && now.other_events == then.other_events)
    }

    /// About the bytes that it has on the heap.
    pub fn memory(&self) -> usize {
        lock(&self.held).keys().map(|name| MARK_BYTES + 2 * name.len()).sum::<usize>() + 2 * MARK_BYTES
    }

    fn all(&self, test: impl Fn(&Progress, &Progress) -> bool) -> bool {
        lock(&self.held).values().all(|held| test(&held.then, &lock(&held.mark)))
    }

    fn hold(&self, sightings: &Sightings, name: &str) {
        let mut held = lock(&self.held);
        if !held.contains_key(name) {
            let mark = sightings.mark(name);
            let then = *lock(&mark);
            held.insert(name.into(), Box::new(Held { mark, then, is_read: false }));
        }
    }

    /// The first read counts, since a part of the response may come from it.
    fn note_read(&self, name: &str, revision: u64, other_writes: u64) {
        if let Some(held) = lock(&self.held).get_mut(name).filter(|held| !held.is_read) {
            held.then = Progress { revision, other_writes, ..held.then };
            held.is_read = true;
        }
    }

    /// A later request may find the id or the guid of this item missing, without reading its subject.
    fn hold_schema_of(&self, sightings: &Sightings, pk: &str, item: &Item) -> Result<(), StoreError> {
        let Some((thing @ (Thing::Subject | Thing::Schema), name)) = thing_in(pk) else { return Ok(()) };
        self.hold(sightings, name);
        let attributes = Attributes::of(item);
        if item.get(GUID).is_some() {
            self.hold(sightings, &guid_pk(Guid(attributes.digest(GUID)?)));
        }
        if thing == Thing::Subject
            && let Some((context, _)) = pk.split_once('/')
            && let Some(id) = attributes.optional_number::<u64>(ID)?
        {
            self.hold(sightings, &format!("{context}/I/{id}"));
        }
        Ok(())
    }
}

impl Store {
    /// The same table for reads whose result may be used during an outage, and what will tell whether it may.
    pub fn recording(self, basis: Basis) -> (Self, Option<Arc<Basis>>) {
        let basis = self.has_outage_watch().then(|| Arc::new(basis));
        (Self { basis: basis.clone(), ..self }, basis)
    }

    /// Holds the marks before the read, so that a commit of this process beside it is not missed.
    pub(crate) fn before_reading<'a>(&self, partitions: impl Iterator<Item = &'a String>) {
        let Some((watch, basis)) = self.shared.outage_watch.as_ref().zip(self.basis.as_ref()) else { return };
        for (thing, name) in partitions.filter_map(|pk| thing_in(pk)) {
            // A search of the contexts finds many ids missing that its response does not rest on.
            if thing != Thing::Schema && basis.is_of_caller == matches!(thing, Thing::Policy | Thing::Key) {
                basis.hold(&watch.sightings, name);
            }
        }
    }

    pub(crate) fn sight_items(&self, addresses: &[Address], found: &[Found]) -> Result<(), StoreError> {
        let Some(sightings) = self.shared.outage_watch.as_ref().map(|watch| &watch.sightings) else { return Ok(()) };
        for (address, found) in addresses.iter().zip(found) {
            if let (Some(basis), Found::Item(item)) = (&self.basis, found) {
                basis.hold_schema_of(sightings, &address.pk, item)?;
            }
            match (thing_at(address), found) {
                (Some((_, name)), Found::Item(item)) => self.sight_state(sightings, name, item)?,
                (Some((Thing::Schema | Thing::Key, name)), _) => sightings.note_event(name, false),
                _ => {}
            }
        }
        Ok(())
    }

    pub(crate) fn sight_page(&self, range: &Range, items: &[Item]) -> Result<(), StoreError> {
        let Some(watch) = &self.shared.outage_watch else { return Ok(()) };
        if items.is_empty() && range.pk.starts_with("G/") && range.prefix.is_empty() && range.after.is_none() {
            watch.sightings.note_event(&range.pk, false);
        }
        let Some(basis) = &self.basis else { return Ok(()) };
        // A long list of versions only serves a search among them.
        items.iter().take(1).try_for_each(|item| basis.hold_schema_of(&watch.sightings, &range.pk, item))
    }

    fn sight_state(&self, sightings: &Sightings, name: &str, item: &Item) -> Result<(), StoreError> {
        let attributes = Attributes::of(item);
        let revision = attributes.count(REVISION)?;
        let other_writes = revision.saturating_sub(attributes.count(TOTAL)?);
        sightings.change(name, |progress| {
            progress.revision = progress.revision.max(revision);
            progress.other_writes = progress.other_writes.max(other_writes);
        });
        if let Some(basis) = &self.basis {
            basis.note_read(name, revision, other_writes);
        }
        Ok(())
    }

    /// Notes a commit when the returned value is dropped: it may have taken effect even if its request was cancelled.
    pub(crate) fn sight_commit(&self, writes: &[Write], raise: Raise) -> Option<SightedCommit<'_>> {
        let sightings = &self.shared.outage_watch.as_ref()?.sightings;
        let changed = writes.iter().filter(|write| !matches!(write.change, Change::Check));
        let names = changed.filter_map(|write| thing_at(&write.address)).map(|(_, name)| name.to_owned()).collect();
        Some(SightedCommit { sightings, names, is_registration: raise == Raise::None })
    }
}

pub(crate) struct SightedCommit<'a> {
    sightings: &'a Sightings,
    names: Vec<String>,
    is_registration: bool,
}

impl Drop for SightedCommit<'_> {
    fn drop(&mut self) {
        for name in &self.names {
            self.sightings.note_event(name, self.is_registration);
        }
    }
}
