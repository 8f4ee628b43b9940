//! Invalidates the responses that are kept for an outage (stale-if-error).
//!
//! A cached response remembers the subjects, versions and ids that it was read from. If a later read or write of this
//! process shows that one has changed, the response is no longer served. For example:
//!
//! 1. The process caches version 1 of `orders`, and its latest version. Both read sets hold the subject, at revision 7.
//! 2. Another process registers version 2, and this process reads the head at revision 8. The head has only grown, so
//!    the change has [`ChangeScope::Latest`]. In an outage, version 1 would still be served, but the latest version
//!    would not.
//! 3. Another process deletes a version, and this process reads the head at revision 9. A head does not say which
//!    version is gone, so the change has [`ChangeScope::Whole`], and neither response is served.

use super::change_counters::{ChangeCounters, ChangeScope, Dependency, ReadSet};
use crate::codec::MetadataCipher;
use crate::keyring::SealPlace;
use crate::protocol::parse_key::Partition;
use crate::subjects::directory::{ALIAS, STATE, state_of};
use crate::subjects::head::{DELETED_THROUGH, PURGE_REVISION, REVISION};
use crate::table::attributes::{Attributes, schema_id, text, version};
use crate::table::{Change, Condition, Edit, Item, PrimaryKey, Range, ReadOutcome, Write};
use crate::versions::row::{CREATED_AT_REVISION, DELETED, GUID, ID, NUMBER};
use crate::{Head, Key, Store, StoreError};
use registrar_model::{Guid, Subject};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Returns the data, such as a subject, on which a cached response depends if it has read from the partition `pk`.
/// Returns `None` for a partition whose changes are not tracked for outages. The match is exhaustive, so that a new
/// kind of partition needs a decision.
fn dependency_of(pk: &str) -> Option<Dependency> {
    match Partition::parse(pk)? {
        Partition::Subject(subject) => Some(Dependency::Subject(subject)),
        Partition::Schema(context, id) => Some(Dependency::Id(context, id)),
        Partition::Guid(guid) => Some(Dependency::Guid(guid)),
        Partition::ResourcesByName(name) => Some(Dependency::Associations(name)),
        Partition::Policy | Partition::Epoch(_) => Some(Dependency::Policy),
        Partition::KeyCopy(id, _) => Some(Dependency::ApiKey(id)),
        Partition::Fingerprint(..)
        | Partition::Share(..)
        | Partition::Directory(_)
        | Partition::Associated(_)
        | Partition::SearchHints(_)
        | Partition::Counters(_)
        | Partition::Chunk(..)
        | Partition::Settings(..)
        | Partition::Intents(_)
        | Partition::Namesakes(_)
        | Partition::Contexts
        | Partition::Resource(_)
        | Partition::ResourcesByNamespace(_)
        | Partition::Namespaces
        | Partition::Keks
        | Partition::Deks(_)
        | Partition::ApiKeys
        | Partition::KeyUses
        | Partition::ResponseEpoch(_)
        | Partition::Exporters
        | Partition::ExportMarks(_)
        | Partition::Notes(_)
        | Partition::Events
        | Partition::EventsCopied(_)
        | Partition::Feed(_)
        | Partition::Counts(_)
        | Partition::Layout => None,
    }
}

fn sets(write: &Write, attribute: &str) -> bool {
    match &write.change {
        Change::Put(attributes) => attributes.iter().any(|(name, _)| *name == attribute),
        Change::Update(edits) => edits.iter().any(|edit| matches!(edit, Edit::Set(name, _) if *name == attribute)),
        Change::Check | Change::Delete => false,
    }
}

/// Returns the dependencies of cached responses that a write changes. It lists no ids and guids, because those are
/// removed only together with their last version.
fn changed_by(key: &Key, write: &Write) -> Vec<(Dependency, ChangeScope)> {
    let whole = |dependency| vec![(dependency, ChangeScope::Whole)];
    match key.clone() {
        Key::Head(subject) if sets(write, DELETED_THROUGH) || sets(write, PURGE_REVISION) => {
            whole(Dependency::Subject(subject))
        }
        Key::Head(subject) => vec![(Dependency::Subject(subject), ChangeScope::Settings)],
        Key::Version(subject, version) => vec![
            (Dependency::Version(subject.clone(), version), ChangeScope::Whole),
            (Dependency::Subject(subject), ChangeScope::Latest),
        ],
        Key::Directory(subject) if sets(write, ALIAS) => whole(Dependency::Subject(subject)),
        Key::ResourceByName(resource) => whole(Dependency::Associations(resource.name)),
        Key::Policy | Key::Epoch(_) => whole(Dependency::Policy),
        Key::KeyCopy(id, _) => whole(Dependency::ApiKey(id)),
        _ => Vec::new(),
    }
}

impl Store {
    /// Returns a handle that records its reads in `read_set`, together with the shared set. During an outage of the
    /// table, the set tells whether a result of those reads may still be served. It is `None` if the process does not
    /// watch for outages.
    pub fn recording(self, read_set: ReadSet) -> (Self, Option<Arc<ReadSet>>) {
        let read_set = self.has_outage_watch().then(|| Arc::new(read_set));
        (Self { read_set: read_set.clone(), ..self }, read_set)
    }

    fn change_counters(&self) -> Option<&ChangeCounters> {
        self.shared.outage_watch.as_ref().map(|watch| &watch.counters)
    }

    /// Records that the request's response depends on these partitions, so that a later change of them invalidates it
    /// during an outage. Call it before the read, so that a concurrent commit of this process is not missed.
    pub(crate) fn before_reading<'a>(&self, partitions: impl Iterator<Item = &'a String>) {
        let Some((counters, read_set)) = self.change_counters().zip(self.read_set.as_ref()) else { return };
        for dependency in partitions.filter_map(|pk| dependency_of(pk)) {
            let is_held = match dependency {
                Dependency::Policy | Dependency::ApiKey(_) => read_set.is_of_caller,
                Dependency::Subject(_) | Dependency::Version(..) | Dependency::Associations(_) => true,
                // A search of the contexts finds many ids missing that its response does not depend on.
                Dependency::Id(..) | Dependency::Guid(_) => false,
            };
            if is_held {
                read_set.hold(counters, &dependency);
            }
        }
    }

    pub(crate) fn record_reads(&self, addresses: &[PrimaryKey], found: &[ReadOutcome]) -> Result<(), StoreError> {
        let Some(counters) = self.change_counters() else { return Ok(()) };
        for (address, found) in addresses.iter().zip(found) {
            match found {
                ReadOutcome::Item(item) => self.record_read(counters, &address.pk, item)?,
                ReadOutcome::Absent => self.record_absence(counters, address),
                ReadOutcome::Unread => {}
            }
        }
        Ok(())
    }

    pub(crate) fn record_page(&self, range: &Range, items: &[Item]) -> Result<(), StoreError> {
        let Some(counters) = self.change_counters() else { return Ok(()) };
        let is_partition_empty = items.is_empty() && range.prefix.is_empty() && range.after.is_none();
        if is_partition_empty && let Some(guid @ Dependency::Guid(_)) = dependency_of(&range.pk) {
            counters.note_missing(&guid);
        }
        items.iter().try_for_each(|item| self.record_read(counters, &range.pk, item))
    }

    /// Compares a freshly read list of all API keys with the cached authorizations. Those whose key has changed or is
    /// missing from the list are no longer accepted during an outage.
    pub(crate) fn record_keys(&self, listed: &[Item]) -> Result<(), StoreError> {
        let Some(counters) = self.change_counters() else { return Ok(()) };
        for id in counters.api_keys() {
            let key = Dependency::ApiKey(id);
            match listed.binary_search_by_key(&Key::ListedKey(id).sk().as_str(), Item::sort_key) {
                Ok(at) => self.record_revision(counters, &key, Attributes::of(&listed[at]).count(REVISION)?),
                Err(_) => counters.note_missing(&key),
            }
        }
        Ok(())
    }

    fn record_absence(&self, counters: &ChangeCounters, address: &PrimaryKey) {
        match Key::parse(&address.pk, &address.sk) {
            Some(Key::Head(subject)) => self.record_head(counters, subject, None),
            Some(Key::Version(subject, version)) => counters.note_missing(&Dependency::Version(subject, version)),
            Some(Key::Schema(context, id)) => counters.note_missing(&Dependency::Id(context, id)),
            Some(Key::KeyCopy(id, _)) => counters.note_missing(&Dependency::ApiKey(id)),
            Some(Key::Policy | Key::Epoch(_)) => self.record_revision(counters, &Dependency::Policy, 0),
            _ => {}
        }
    }

    /// Records an item that was read from the partition `pk`, for the responses that are cached for an outage. If the
    /// item shows a change, `counters` invalidate the responses that depend on it. The request's read set, if it has
    /// one, notes what its own response depends on.
    fn record_read(&self, counters: &ChangeCounters, pk: &str, item: &Item) -> Result<(), StoreError> {
        let Some(key) = Key::parse(pk, item.sort_key()) else { return Ok(()) };
        let revision = || Attributes::of(item).count(REVISION);
        match key {
            Key::Head(subject) => self.record_head(counters, subject, Some(item)),
            Key::Version(subject, _) | Key::Lookup(subject, _) => self.record_row(counters, &subject, item, 0)?,
            Key::Policy | Key::Epoch(_) => self.record_revision(counters, &Dependency::Policy, revision()?),
            Key::KeyCopy(id, _) => self.record_revision(counters, &Dependency::ApiKey(id), revision()?),
            Key::Schema(..) | Key::Usage(..) | Key::Guid(..) => {
                if let Some(read_set) = &self.read_set
                    && let Some(dependency) = dependency_of(pk)
                {
                    read_set.hold(counters, &dependency);
                }
            }
            // The list of subjects shows that this one has no live version.
            Key::Directory(subject) if item.get(STATE) == Some(text(state_of(0, None))) => {
                counters.change(&Dependency::Subject(subject), |counter| {
                    if counter.has_live_versions() {
                        counter.note_event(ChangeScope::Whole);
                    }
                });
            }
            _ => {}
        }
        Ok(())
    }

    fn record_head(&self, counters: &ChangeCounters, subject: Subject, item: Option<&Item>) {
        let head = Head::decode(item, &MetadataCipher { keys: self.keys(), place: SealPlace::Subject(&subject) });
        let dependency = Dependency::Subject(subject);
        // The operation reports a head that it cannot read, if it needs that head.
        let Ok(head) = head else { return counters.note_missing(&dependency) };
        counters.change(&dependency, |counter| counter.note_head(&head));
        if let Some(read_set) = &self.read_set {
            read_set.note_read(&dependency, head.revision);
        }
    }

    /// Records that a version, or the item that finds it by its schema, was read. The response then depends on that
    /// version, its id and its guid, because a later request may find the id or the guid missing without reading the
    /// subject.
    fn record_row(
        &self,
        counters: &ChangeCounters,
        subject: &Subject,
        item: &Item,
        own_commits: u64,
    ) -> Result<(), StoreError> {
        let row = Attributes::of(item);
        let dependency = Dependency::Version(subject.clone(), version(&row, NUMBER)?);
        if let Some(read_set) = &self.read_set {
            read_set.hold(counters, &dependency);
            read_set.depend_on_versions(&Dependency::Subject(subject.clone()), own_commits);
            read_set.hold(counters, &Dependency::Id(subject.context().clone(), schema_id(&row, ID)?));
            if item.get(GUID).is_some() {
                read_set.hold(counters, &Dependency::Guid(Guid(row.digest(GUID)?)));
            }
        }
        // Every change of a row but a soft delete gives it a new revision, so a soft delete counts as half a revision.
        self.record_revision(
            counters,
            &dependency,
            2 * row.count(CREATED_AT_REVISION)? + u64::from(row.flag(DELETED)?),
        );
        Ok(())
    }

    fn record_revision(&self, counters: &ChangeCounters, dependency: &Dependency, revision: u64) {
        counters.change(dependency, |counter| counter.note_revision(revision, ChangeScope::Whole));
        if let Some(read_set) = &self.read_set {
            read_set.note_read(dependency, revision);
        }
    }

    /// Returns a guard that invalidates the responses which are cached for an outage and depend on these writes. It
    /// does so at the latest when it is dropped, since a commit may take effect even if its request was cancelled.
    pub(crate) fn record_commit(&self, writes: &[Write]) -> Option<RecordedCommit<'_>> {
        let counters = self.change_counters()?;
        let mut changed = BTreeMap::new();
        let mut heads_and_versions = Vec::new();
        for write in writes.iter().filter(|write| !matches!(write.change, Change::Check)) {
            let Some(key) = Key::parse(&write.address.pk, &write.address.sk) else { continue };
            for (dependency, scope) in changed_by(&key, write) {
                changed.entry(dependency).and_modify(|known| *known = scope.max(*known)).or_insert(scope);
            }
            if let Key::Head(subject) | Key::Version(subject, _) = key {
                heads_and_versions.push((subject, write.clone()));
            }
        }
        Some(RecordedCommit { store: self, counters, changed, heads_and_versions })
    }
}

pub(crate) struct RecordedCommit<'a> {
    store: &'a Store,
    counters: &'a ChangeCounters,
    changed: BTreeMap<Dependency, ChangeScope>,
    heads_and_versions: Vec<(Subject, Write)>,
}

impl RecordedCommit<'_> {
    /// Records that the transaction has committed, and that this process has made the new revisions of its subjects.
    /// If it has registered a version, the cached response to this request is made to depend on that version.
    pub(crate) fn committed(mut self) -> Result<(), StoreError> {
        self.count_changes();
        for (subject, write) in &self.heads_and_versions {
            for test in &write.conditions {
                if let Condition::Counts(REVISION, before) = test {
                    self.counters
                        .change(&Dependency::Subject(subject.clone()), |counter| counter.note_own_revision(before + 1));
                }
            }
            // Only a version has a number.
            if sets(write, NUMBER)
                && let Some(row) = write.applied_to(None)?
            {
                self.store.record_row(self.counters, subject, &row, 1)?;
            }
        }
        Ok(())
    }

    fn count_changes(&mut self) {
        for (dependency, scope) in std::mem::take(&mut self.changed) {
            self.counters.change(&dependency, |counter| counter.note_event(scope));
        }
    }
}

impl Drop for RecordedCommit<'_> {
    fn drop(&mut self) {
        self.count_changes();
    }
}
