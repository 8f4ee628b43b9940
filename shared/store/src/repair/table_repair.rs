//! The copy of a damaged table in memory that a repair edits, with helpers to read and change its items. They leave an
//! item alone if it already means the same, so a sound table gets no write.

use super::RepairReport;
use crate::codec::MetadataCipher;
use crate::keyring::SealPlace;
use crate::protocol::parse_key::Partition;
use crate::table::attributes::number;
use crate::table::{Change, Item, Value, Write};
use crate::verify::report::{Address, address};
use crate::{Head, Items, Key, Store, StoreError, VersionRow};
use registrar_model::Subject;
use std::collections::BTreeSet;

pub(super) struct TableRepair {
    pub(super) store: Store,
    pub(super) items: Items,
    pub(super) report: RepairReport,
    /// The keys of the items that must stay. At its end, the repair removes the derived items that are not among them.
    needed: BTreeSet<Address>,
}

impl TableRepair {
    pub(super) fn new(store: Store, items: Items) -> Self {
        Self { store, items, report: RepairReport::default(), needed: BTreeSet::new() }
    }

    pub(super) fn note(&mut self, note: String) {
        self.report.notes.push(note);
    }

    pub(super) fn get(&self, key: &Key) -> Option<Item> {
        self.items.get(&address(key)).cloned()
    }

    /// Returns the table's items with their parsed keys, sorted by key. It skips items that this release does not know.
    pub(super) fn known_items(&self) -> impl Iterator<Item = (Key, &Item)> {
        self.items.iter().filter_map(|((pk, sk), item)| Some((Key::parse(pk, sk)?, item)))
    }

    /// Returns each item for whose key `pick` returns a value, together with that value. The items are copies, so the
    /// caller can change the table while it goes through them.
    pub(super) fn select<T>(&self, pick: impl Fn(Key) -> Option<T>) -> Vec<(T, Item)> {
        self.known_items().filter_map(|(key, item)| Some((pick(key)?, item.clone()))).collect()
    }

    /// Returns the subjects that have a head, the item with a subject's state.
    pub(super) fn subjects(&self) -> Vec<Subject> {
        self.known_items()
            .filter_map(|(key, _)| if let Key::Head(subject) = key { Some(subject) } else { None })
            .collect()
    }

    pub(super) fn rows(&self) -> Result<Vec<(Subject, VersionRow)>, StoreError> {
        let mut rows = Vec::new();
        for (key, item) in self.known_items() {
            if let Key::Version(subject, _) = key {
                rows.push((subject, VersionRow::decode(item)?));
            }
        }
        Ok(rows)
    }

    pub(super) fn head(&self, subject: &Subject) -> Result<Head, StoreError> {
        let vault = MetadataCipher { keys: self.store.keys(), place: SealPlace::Subject(subject) };
        Head::decode(self.get(&Key::Head(subject.clone())).as_ref(), &vault)
    }

    /// Returns the item with this key, creates it empty if it is missing, and protects it from the repair's final
    /// cleanup.
    pub(super) fn need(&mut self, key: &Key) -> &mut Item {
        self.needed.insert(address(key));
        self.items.entry(address(key)).or_insert_with(|| Item::new(&key.sk(), []))
    }

    /// Protects the item with this key from the repair's final cleanup, without creating it if it is missing.
    pub(super) fn tolerate(&mut self, key: &Key) {
        self.needed.insert(address(key));
    }

    pub(super) fn put<'a>(&mut self, key: &Key, attributes: impl IntoIterator<Item = (&'a str, Value<'a>)>) {
        *self.need(key) = Item::new(&key.sk(), attributes);
    }

    pub(super) fn apply(&mut self, key: &Key, change: Change) -> Result<(), StoreError> {
        match (Write { address: key.address(), change, conditions: Vec::new() }).applied_to(self.get(key).as_ref())? {
            Some(item) => *self.need(key) = item,
            None => self.remove(key),
        }
        Ok(())
    }

    pub(super) fn remove(&mut self, key: &Key) {
        self.items.remove(&address(key));
    }

    pub(super) fn set(&mut self, key: &Key, name: &str, value: Option<Value<'_>>) {
        let item = self.need(key);
        if item.get(name) != value {
            *item = item.with(name, value);
        }
    }

    pub(super) fn count(&self, key: &Key, name: &str) -> u64 {
        self.get(key).map_or(0, |item| count_in(&item, name))
    }

    pub(super) fn set_count(&mut self, key: &Key, name: &str, count: u64) {
        if self.count(key, name) != count {
            self.set(key, name, (count > 0).then(|| number(count)));
        }
    }

    pub(super) fn raise(&mut self, key: &Key, name: &str, least: u64) {
        self.set_count(key, name, self.count(key, name).max(least));
    }

    pub(super) fn set_flag(&mut self, key: &Key, name: &str, flag: bool) {
        if self.get(key).is_some_and(|item| item.get(name) == Some(Value::Flag(true))) != flag {
            self.set(key, name, flag.then_some(Value::Flag(true)));
        }
    }

    /// Removes the items that exist only for the sake of others, such as index entries and schemas, unless the repair
    /// has marked them as needed. Items in unknown partitions stay.
    pub(super) fn remove_underived(&mut self) {
        self.items.retain(|at, _| self.needed.contains(at) || !is_derived(at));
    }
}

fn is_derived((pk, sk): &Address) -> bool {
    match Partition::parse(pk) {
        Some(subject @ Partition::Subject(_)) => {
            matches!(subject.key(sk), Some(Key::Lookup(..) | Key::Pin(_) | Key::Association(..) | Key::Draft(..)))
        }
        Some(
            Partition::Schema(..)
            | Partition::Fingerprint(..)
            | Partition::Share(..)
            | Partition::Directory(_)
            | Partition::Associated(_)
            | Partition::Chunk(..)
            | Partition::Guid(_)
            | Partition::Namesakes(_)
            | Partition::ResourcesByName(_)
            | Partition::ResourcesByNamespace(_),
        ) => true,
        _ => false,
    }
}

pub(super) fn count_in(item: &Item, name: &str) -> u64 {
    if let Some(Value::Number(count)) = item.get(name) { count.try_into().unwrap_or(0) } else { 0 }
}
