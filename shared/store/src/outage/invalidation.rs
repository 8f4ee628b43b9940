//! What each read and commit of a process shows of the things that have counters.

use super::change_counters::{ChangeCounters, ChangeScope, ReadSet};
use crate::codec::Vault;
use crate::keyring::SealPlace;
use crate::protocol::key::unescape;
use crate::schemas::key::guid_pk;
use crate::subjects::directory::{ALIAS, STATE, state_of};
use crate::subjects::head::{DELETED_THROUGH, PURGE_REVISION, REVISION};
use crate::subjects::key::HEAD;
use crate::table::attributes::{Attributes, text};
use crate::table::{Address, Change, Edit, Found, Item, Range, Test, Write};
use crate::verify::subject_of;
use crate::versions::key::VERSION_PREFIX;
use crate::versions::row::{CREATED_AT_REVISION, DELETED, GUID, ID, NUMBER};
use crate::{Head, Key, Store, StoreError};
use registrar_model::{ContextName, Guid, Subject};
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Partition {
    Subject,
    Directory,
    Schema,
    Associations,
    Policy,
    Key,
}

/// The kind of a partition, and the name of its counter, which all its copies share.
fn partition(pk: &str) -> Option<(Partition, &str)> {
    let without_copy = pk.rsplit_once('/').map_or(pk, |(name, _)| name);
    let mut parts = pk.split('/');
    match (parts.next()?, parts.next(), parts.next()) {
        ("POL", ..) => Some((Partition::Policy, without_copy)),
        ("KEY", _, Some(_)) => Some((Partition::Key, without_copy)),
        ("AN", ..) => Some((Partition::Associations, pk)),
        (first, ..) if first != "G" && !first.starts_with('.') => None,
        ("G", ..) | (_, Some("I"), _) => Some((Partition::Schema, pk)),
        (_, Some("S"), _) => Some((Partition::Subject, pk)),
        (_, Some("D"), _) => Some((Partition::Directory, pk)),
        _ => None,
    }
}

fn version_name(pk: &str, number: u64) -> String {
    format!("{pk}/{number}")
}

fn version_at(Address { pk, sk }: &Address) -> Option<String> {
    Some(version_name(pk, sk.strip_prefix(VERSION_PREFIX)?.parse().ok()?))
}

/// The name of the counter of the subject in an entry of the directory.
fn listed_subject(pk: &str, sk: &str) -> Option<String> {
    let context = ContextName::parse(&unescape(pk.split('/').next()?))?;
    Some(Key::Head(Subject::new(context, sk.strip_prefix('=')?)).pk())
}

fn sets(write: &Write, attribute: &str) -> bool {
    match &write.change {
        Change::Put(attributes) => attributes.iter().any(|(name, _)| *name == attribute),
        Change::Update(edits) => edits.iter().any(|edit| matches!(edit, Edit::Set(name, _) if *name == attribute)),
        Change::Check | Change::Delete => false,
    }
}

/// The counters that a write moves.
fn changed_by(write: &Write) -> Vec<(String, ChangeScope)> {
    let Address { pk, sk } = &write.address;
    let Some((kind, name)) = partition(pk) else { return Vec::new() };
    let whole = |name: String| (name, ChangeScope::Whole);
    match kind {
        _ if matches!(write.change, Change::Check) => Vec::new(),
        Partition::Subject if sk == HEAD && !sets(write, DELETED_THROUGH) && !sets(write, PURGE_REVISION) => {
            vec![(name.to_owned(), ChangeScope::Settings)]
        }
        Partition::Subject if sk != HEAD => version_at(&write.address)
            .map_or_else(Vec::new, |version| vec![whole(version), (name.to_owned(), ChangeScope::Latest)]),
        Partition::Directory if sets(write, ALIAS) => Vec::from_iter(listed_subject(pk, sk).map(whole)),
        // An id goes only with its last version.
        Partition::Directory | Partition::Schema => Vec::new(),
        Partition::Subject | Partition::Associations | Partition::Policy | Partition::Key => {
            vec![whole(name.to_owned())]
        }
    }
}

impl Store {
    /// The same table for reads whose result may be used during an outage, and what will tell whether it may.
    pub fn recording(self, read_set: ReadSet) -> (Self, Option<Arc<ReadSet>>) {
        let read_set = self.has_outage_watch().then(|| Arc::new(read_set));
        (Self { read_set: read_set.clone(), ..self }, read_set)
    }

    fn change_counters(&self) -> Option<&ChangeCounters> {
        self.shared.outage_watch.as_ref().map(|watch| &watch.counters)
    }

    /// Holds the counters before the read, so that a commit of this process beside it is not missed.
    pub(crate) fn before_reading<'a>(&self, partitions: impl Iterator<Item = &'a String>) {
        let Some((counters, read_set)) = self.change_counters().zip(self.read_set.as_ref()) else { return };
        for (kind, name) in partitions.filter_map(|pk| partition(pk)) {
            let is_held = match kind {
                Partition::Policy | Partition::Key => read_set.is_of_caller,
                Partition::Subject | Partition::Associations => true,
                // A search of the contexts finds many ids missing that its response does not rest on.
                Partition::Schema | Partition::Directory => false,
            };
            if is_held {
                read_set.hold(counters, name);
            }
        }
    }

    pub(crate) fn record_reads(&self, addresses: &[Address], found: &[Found]) -> Result<(), StoreError> {
        let Some(counters) = self.change_counters() else { return Ok(()) };
        for (address, found) in addresses.iter().zip(found) {
            match (partition(&address.pk), found) {
                (_, Found::Item(item)) => self.record_read(counters, &address.pk, item)?,
                (Some((Partition::Subject, name)), _) if address.sk == HEAD => self.record_head(counters, name, None),
                (Some((Partition::Subject, _)), _) => {
                    if let Some(name) = version_at(address) {
                        counters.note_missing(&name);
                    }
                }
                (Some((Partition::Schema | Partition::Key, name)), _) if address.sk == "#" => {
                    counters.note_missing(name)
                }
                (Some((Partition::Policy, name)), _) => self.record_revision(counters, name, 0),
                _ => {}
            }
        }
        Ok(())
    }

    pub(crate) fn record_page(&self, range: &Range, items: &[Item]) -> Result<(), StoreError> {
        let Some(counters) = self.change_counters() else { return Ok(()) };
        if items.is_empty() && range.pk.starts_with("G/") && range.prefix.is_empty() && range.after.is_none() {
            counters.note_missing(&range.pk);
        }
        items.iter().try_for_each(|item| self.record_read(counters, &range.pk, item))
    }

    /// Notes the list of all keys.
    pub(crate) fn record_keys(&self, listed: &[Item]) -> Result<(), StoreError> {
        let Some(counters) = self.change_counters() else { return Ok(()) };
        for name in counters.names_after("KEY/") {
            match listed.binary_search_by_key(&name.trim_start_matches("KEY/"), Item::sort_key) {
                Ok(at) => self.record_revision(counters, &name, Attributes::of(&listed[at]).count(REVISION)?),
                Err(_) => counters.note_missing(&name),
            }
        }
        Ok(())
    }

    fn record_read(&self, counters: &ChangeCounters, pk: &str, item: &Item) -> Result<(), StoreError> {
        let Some((kind, name)) = partition(pk) else { return Ok(()) };
        match kind {
            Partition::Subject if item.sort_key() == HEAD => self.record_head(counters, name, Some(item)),
            Partition::Subject if item.get(CREATED_AT_REVISION).is_some() => self.record_row(counters, pk, item, 0)?,
            Partition::Policy | Partition::Key => {
                self.record_revision(counters, name, Attributes::of(item).count(REVISION)?);
            }
            Partition::Schema => self.read_set.iter().for_each(|read_set| read_set.hold(counters, name)),
            Partition::Directory if item.get(STATE) == Some(text(state_of(0, None))) => {
                if let Some(subject) = listed_subject(pk, item.sort_key()) {
                    counters.change(&subject, |counter| {
                        if counter.has_live_versions() {
                            counter.note_event(ChangeScope::Whole);
                        }
                    });
                }
            }
            Partition::Subject | Partition::Directory | Partition::Associations => {}
        }
        Ok(())
    }

    fn record_head(&self, counters: &ChangeCounters, pk: &str, item: Option<&Item>) {
        let Some(subject) = subject_of(&(pk.to_owned(), String::new())) else { return };
        // The operation reports a head that it cannot read, if it needs that head.
        let Ok(head) = Head::decode(item, &Vault { keys: self.keys(), place: SealPlace::Subject(&subject) }) else {
            return counters.note_missing(pk);
        };
        counters.change(pk, |counter| counter.note_head(&head));
        if let Some(read_set) = &self.read_set {
            read_set.note_read(pk, head.revision);
        }
    }

    /// A version or its lookup row. A later request may find its id or its guid missing, without reading the subject.
    fn record_row(&self, counters: &ChangeCounters, pk: &str, item: &Item, own_commits: u64) -> Result<(), StoreError> {
        let row = Attributes::of(item);
        let name = version_name(pk, row.count(NUMBER)?);
        if let Some(read_set) = &self.read_set {
            read_set.hold(counters, &name);
            read_set.depend_on_versions(pk, own_commits);
            read_set.hold(counters, &format!("{}/I/{}", pk.split('/').next().unwrap_or_default(), row.count(ID)?));
            if item.get(GUID).is_some() {
                read_set.hold(counters, &guid_pk(Guid(row.digest(GUID)?)));
            }
        }
        // Every change of a row but a soft delete gives it a new revision.
        self.record_revision(counters, &name, 2 * row.count(CREATED_AT_REVISION)? + u64::from(row.flag(DELETED)?));
        Ok(())
    }

    fn record_revision(&self, counters: &ChangeCounters, name: &str, revision: u64) {
        counters.change(name, |counter| counter.note_revision(revision, ChangeScope::Whole));
        if let Some(read_set) = &self.read_set {
            read_set.note_read(name, revision);
        }
    }

    /// Notes a commit when the returned value is dropped: it may have taken effect even if its request was cancelled.
    pub(crate) fn record_commit(&self, writes: &[Write]) -> Option<RecordedCommit<'_>> {
        let counters = self.change_counters()?;
        let mut changed = BTreeMap::new();
        for (name, scope) in writes.iter().flat_map(changed_by) {
            changed.entry(name).and_modify(|known| *known = scope.max(*known)).or_insert(scope);
        }
        let of_subjects =
            writes.iter().filter(|write| matches!(partition(&write.address.pk), Some((Partition::Subject, _))));
        Some(RecordedCommit { store: self, counters, changed, of_subjects: of_subjects.cloned().collect() })
    }
}

pub(crate) struct RecordedCommit<'a> {
    store: &'a Store,
    counters: &'a ChangeCounters,
    changed: BTreeMap<String, ChangeScope>,
    of_subjects: Vec<Write>,
}

impl RecordedCommit<'_> {
    /// Notes which revisions are this commit's, and lets the response of a registration rest on the new version.
    pub(crate) fn committed(mut self) -> Result<(), StoreError> {
        self.count_changes();
        for write in self.of_subjects.iter().filter(|write| !matches!(write.change, Change::Check)) {
            let pk = &write.address.pk;
            for test in &write.tests {
                if let Test::Counts(REVISION, before) = test {
                    self.counters.change(pk, |counter| counter.note_own_revision(before + 1));
                }
            }
            if sets(write, NUMBER)
                && version_at(&write.address).is_some()
                && let Some(row) = write.applied_to(None)?
            {
                self.store.record_row(self.counters, pk, &row, 1)?;
            }
        }
        Ok(())
    }

    fn count_changes(&mut self) {
        for (name, scope) in std::mem::take(&mut self.changed) {
            self.counters.change(&name, |counter| counter.note_event(scope));
        }
    }
}

impl Drop for RecordedCommit<'_> {
    fn drop(&mut self) {
        self.count_changes();
    }
}
