//! What each read and commit of a process shows of the things that have marks.

use super::marks::{Basis, Degree, Marks};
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

/// The kind of a partition, and the name of its mark, which all its copies share.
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

/// The name of the mark of the subject in an entry of the directory.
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

/// The marks that a write moves.
fn moved_by(write: &Write) -> Vec<(String, Degree)> {
    let Address { pk, sk } = &write.address;
    let Some((kind, name)) = partition(pk) else { return Vec::new() };
    let whole = |name: String| (name, Degree::Whole);
    match kind {
        _ if matches!(write.change, Change::Check) => Vec::new(),
        Partition::Subject if sk == HEAD && !sets(write, DELETED_THROUGH) && !sets(write, PURGE_REVISION) => {
            vec![(name.to_owned(), Degree::Settings)]
        }
        Partition::Subject if sk != HEAD => version_at(&write.address)
            .map_or_else(Vec::new, |version| vec![whole(version), (name.to_owned(), Degree::Latest)]),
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
    pub fn recording(self, basis: Basis) -> (Self, Option<Arc<Basis>>) {
        let basis = self.has_outage_watch().then(|| Arc::new(basis));
        (Self { basis: basis.clone(), ..self }, basis)
    }

    fn marks(&self) -> Option<&Marks> {
        self.shared.outage_watch.as_ref().map(|watch| &watch.marks)
    }

    /// Holds the marks before the read, so that a commit of this process beside it is not missed.
    pub(crate) fn before_reading<'a>(&self, partitions: impl Iterator<Item = &'a String>) {
        let Some((marks, basis)) = self.marks().zip(self.basis.as_ref()) else { return };
        for (kind, name) in partitions.filter_map(|pk| partition(pk)) {
            let is_held = match kind {
                Partition::Policy | Partition::Key => basis.is_of_caller,
                Partition::Subject | Partition::Associations => true,
                // A search of the contexts finds many ids missing that its response does not rest on.
                Partition::Schema | Partition::Directory => false,
            };
            if is_held {
                basis.hold(marks, name);
            }
        }
    }

    pub(crate) fn sight_items(&self, addresses: &[Address], found: &[Found]) -> Result<(), StoreError> {
        let Some(marks) = self.marks() else { return Ok(()) };
        for (address, found) in addresses.iter().zip(found) {
            match (partition(&address.pk), found) {
                (_, Found::Item(item)) => self.sight_item(marks, &address.pk, item)?,
                (Some((Partition::Subject, name)), _) if address.sk == HEAD => self.sight_head(marks, name, None),
                (Some((Partition::Subject, _)), _) => {
                    if let Some(name) = version_at(address) {
                        marks.note_missing(&name);
                    }
                }
                (Some((Partition::Schema | Partition::Key, name)), _) if address.sk == "#" => marks.note_missing(name),
                (Some((Partition::Policy, name)), _) => self.sight_revision(marks, name, 0),
                _ => {}
            }
        }
        Ok(())
    }

    pub(crate) fn sight_page(&self, range: &Range, items: &[Item]) -> Result<(), StoreError> {
        let Some(marks) = self.marks() else { return Ok(()) };
        if items.is_empty() && range.pk.starts_with("G/") && range.prefix.is_empty() && range.after.is_none() {
            marks.note_missing(&range.pk);
        }
        items.iter().try_for_each(|item| self.sight_item(marks, &range.pk, item))
    }

    /// Notes the list of all keys.
    pub(crate) fn sight_keys(&self, listed: &[Item]) -> Result<(), StoreError> {
        let Some(marks) = self.marks() else { return Ok(()) };
        for name in marks.names_after("KEY/") {
            match listed.binary_search_by_key(&name.trim_start_matches("KEY/"), Item::sort_key) {
                Ok(at) => self.sight_revision(marks, &name, Attributes::of(&listed[at]).count(REVISION)?),
                Err(_) => marks.note_missing(&name),
            }
        }
        Ok(())
    }

    fn sight_item(&self, marks: &Marks, pk: &str, item: &Item) -> Result<(), StoreError> {
        let Some((kind, name)) = partition(pk) else { return Ok(()) };
        match kind {
            Partition::Subject if item.sort_key() == HEAD => self.sight_head(marks, name, Some(item)),
            Partition::Subject if item.get(CREATED_AT_REVISION).is_some() => self.sight_row(marks, pk, item, 0)?,
            Partition::Policy | Partition::Key => {
                self.sight_revision(marks, name, Attributes::of(item).count(REVISION)?);
            }
            Partition::Schema => self.basis.iter().for_each(|basis| basis.hold(marks, name)),
            Partition::Directory if item.get(STATE) == Some(text(state_of(0, None))) => {
                if let Some(subject) = listed_subject(pk, item.sort_key()) {
                    marks.change(&subject, |mark| {
                        if mark.has_live_versions() {
                            mark.note_event(Degree::Whole);
                        }
                    });
                }
            }
            Partition::Subject | Partition::Directory | Partition::Associations => {}
        }
        Ok(())
    }

    fn sight_head(&self, marks: &Marks, pk: &str, item: Option<&Item>) {
        let Some(subject) = subject_of(&(pk.to_owned(), String::new())) else { return };
        // The operation reports a head that it cannot read, if it needs that head.
        let Ok(head) = Head::decode(item, &Vault { keys: self.keys(), place: SealPlace::Subject(&subject) }) else {
            return marks.note_missing(pk);
        };
        marks.change(pk, |mark| mark.note_head(&head));
        if let Some(basis) = &self.basis {
            basis.note_read(pk, head.revision);
        }
    }

    /// A version or its lookup row. A later request may find its id or its guid missing, without reading the subject.
    fn sight_row(&self, marks: &Marks, pk: &str, item: &Item, own_commits: u64) -> Result<(), StoreError> {
        let row = Attributes::of(item);
        let name = version_name(pk, row.count(NUMBER)?);
        if let Some(basis) = &self.basis {
            basis.hold(marks, &name);
            basis.rest_on_versions(pk, own_commits);
            basis.hold(marks, &format!("{}/I/{}", pk.split('/').next().unwrap_or_default(), row.count(ID)?));
            if item.get(GUID).is_some() {
                basis.hold(marks, &guid_pk(Guid(row.digest(GUID)?)));
            }
        }
        // Every change of a row but a soft delete gives it a new revision.
        self.sight_revision(marks, &name, 2 * row.count(CREATED_AT_REVISION)? + u64::from(row.flag(DELETED)?));
        Ok(())
    }

    fn sight_revision(&self, marks: &Marks, name: &str, revision: u64) {
        marks.change(name, |mark| mark.note_revision(revision, Degree::Whole));
        if let Some(basis) = &self.basis {
            basis.note_read(name, revision);
        }
    }

    /// Notes a commit when the returned value is dropped: it may have taken effect even if its request was cancelled.
    pub(crate) fn sight_commit(&self, writes: &[Write]) -> Option<SightedCommit<'_>> {
        let marks = self.marks()?;
        let mut moved = BTreeMap::new();
        for (name, degree) in writes.iter().flat_map(moved_by) {
            moved.entry(name).and_modify(|known| *known = degree.max(*known)).or_insert(degree);
        }
        let of_subjects =
            writes.iter().filter(|write| matches!(partition(&write.address.pk), Some((Partition::Subject, _))));
        Some(SightedCommit { store: self, marks, moved, of_subjects: of_subjects.cloned().collect() })
    }
}

pub(crate) struct SightedCommit<'a> {
    store: &'a Store,
    marks: &'a Marks,
    moved: BTreeMap<String, Degree>,
    of_subjects: Vec<Write>,
}

impl SightedCommit<'_> {
    /// Notes which revisions are this commit's, and lets the response of a registration rest on the new version.
    pub(crate) fn committed(mut self) -> Result<(), StoreError> {
        self.move_marks();
        for write in self.of_subjects.iter().filter(|write| !matches!(write.change, Change::Check)) {
            let pk = &write.address.pk;
            for test in &write.tests {
                if let Test::Counts(REVISION, before) = test {
                    self.marks.change(pk, |mark| mark.note_own_revision(before + 1));
                }
            }
            if sets(write, NUMBER)
                && version_at(&write.address).is_some()
                && let Some(row) = write.applied_to(None)?
            {
                self.store.sight_row(self.marks, pk, &row, 1)?;
            }
        }
        Ok(())
    }

    fn move_marks(&mut self) {
        for (name, degree) in std::mem::take(&mut self.moved) {
            self.marks.change(&name, |mark| mark.note_event(degree));
        }
    }
}

impl Drop for SightedCommit<'_> {
    fn drop(&mut self) {
        self.move_marks();
    }
}
