//! Keeps writers from assigning a schema id again that was lost when a backup was restored.
//!
//! The table's metadata item (`META`) stores a floor, below which no id is assigned. Each new version reads that item,
//! so a restore also binds the processes that are running.

use crate::table::Item;
use crate::table::attributes::Attributes;
use crate::{FetchedItems, Key, RefusalCause, Store, StoreError};
use registrar_model::{ContextName, IdRange, SchemaId};
use std::sync::{MutexGuard, PoisonError};

pub(crate) const FLOOR: &str = "fi";
pub(crate) const FLOOR_OF_ALL: &str = "fa";
pub(crate) const START: &str = "fs";
pub(crate) const RANGE: &str = "ir";
pub(crate) const IDENTITY: &str = "ri";
pub(crate) const RESTORING: &str = "rs";
pub(crate) const RESTORED_AFTER: &str = "ro";

/// The limits on new schema ids and the registry's identity, as the table's metadata item (`META`) stores them.
///
/// A floor is the lowest id that may be assigned after a restore. Each region of a table has its own id range, so there
/// are two floors. They differ only for a range that ends below them:
///
/// | Range of the writer | With `floor` 1500 | With `floor_of_all` 1500 |
/// |---|---|---|
/// | 1-999 | continues from its counter | refuses new schemas, since its counter may be behind |
/// | 1000-1999 | continues from 1500 | continues from 1500 |
/// | 2000-2999 | continues from its counter | continues from its counter |
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StoredIds {
    /// The lowest id that may be assigned since a restore. It binds only the id range that contains it.
    pub floor: Option<SchemaId>,
    /// The lowest id that any range may assign since a restore. A range that ends below it assigns no more ids, because
    /// nothing tells how far that range had come.
    pub floor_of_all: Option<SchemaId>,
    /// The id at which the registry has begun, from the clock or 1. It binds only the id range that contains it, and is
    /// `None` until [`Store::choose_first_id`] has run.
    pub start: Option<SchemaId>,
    /// The range of new schema ids with which a local data folder was last served. A DynamoDB table stores none, since
    /// each of its regions has its own range.
    pub range: Option<IdRange>,
    /// A random number that identifies this registry's data, and that its backups have too. Data that began before
    /// release 0.5.0 has none.
    pub identity: Option<u64>,
    /// Whether a restore has begun and not ended.
    pub is_restoring: bool,
    /// The checksum of the old registry that a restore has read to learn which ids are in use. A repeated restore
    /// recognizes that registry by it. `None` if no restore has read one.
    pub restored_after: Option<u64>,
}

impl StoredIds {
    pub(crate) fn decode(layout: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(layout);
        let id = |name| Ok::<_, StoreError>(item.optional_number(name)?.and_then(SchemaId::new));
        let start = id(START)?;
        let floor_of_all = id(FLOOR_OF_ALL)?;
        Ok(Self {
            // A floor that only repeats the start is there for older releases.
            floor: id(FLOOR)?.filter(|&floor| Some(floor) != start).or(floor_of_all),
            floor_of_all,
            start,
            range: item.optional_text(RANGE)?.and_then(IdRange::parse),
            identity: item.optional_number(IDENTITY)?,
            restored_after: item.optional_number(RESTORED_AFTER)?,
            is_restoring: item.flag(RESTORING)?,
        })
    }

    /// Returns the id range of a process that is configured with `setting`. If that covers all ids, a stored range
    /// replaces it. A floor, the lowest id that is safe after a restore, raises the start of the range only if the
    /// range contains it. Any other floor belongs to another region. The registry's `start` applies likewise.
    pub fn applied_to(self, setting: IdRange) -> IdRange {
        let range = if setting == IdRange::ALL { self.range.unwrap_or(setting) } else { setting };
        let floor = [self.floor, self.floor_of_all, self.start]
            .into_iter()
            .flatten()
            .filter(|&floor| range.contains(floor))
            .max();
        floor.and_then(|floor| IdRange::new(floor, range.last())).unwrap_or(range)
    }
}

impl Store {
    /// Returns the range from which this process assigns new schema ids, after any limit that a restore has set.
    pub fn id_range(&self) -> IdRange {
        self.stored_ids().applied_to(self.shared.ids)
    }

    /// Returns [`Store::id_range`] without the first id that the clock has given. That id keeps no distance from the ids of
    /// another registry that is still in use.
    pub fn reserved_range(&self) -> IdRange {
        StoredIds { start: None, ..self.stored_ids() }.applied_to(self.shared.ids)
    }

    /// Returns the table's limits on new schema ids, as far as this process has read them. It makes no read.
    pub fn stored_ids(&self) -> StoredIds {
        self.known_ids().unwrap_or_default()
    }

    /// Whether this process has ever read or created the table's metadata item, which has the layout number.
    pub fn has_seen_layout(&self) -> bool {
        self.known_ids().is_some()
    }

    /// Refuses a new version if a restore has not ended, or if the table's metadata item (`Key::Layout`) is lost or
    /// belongs to another registry. `fetched` must come from a read that has asked for that item.
    pub fn check_ids(&self, fetched: &FetchedItems) -> Result<(), StoreError> {
        let Some(layout) = fetched.item(&Key::Layout) else {
            return if self.has_seen_layout() { Err(self.note_lost_layout()) } else { Ok(()) };
        };
        let read = StoredIds::decode(layout)?;
        self.note_ids(read);
        if read.is_restoring {
            return Err(unsafe_ids(
                "a restore has not ended; if it was stopped, run the same `registrar restore` again",
            ));
        }
        if self.stored_ids().identity == read.identity { Ok(()) } else { Err(StoreError::lost_layout()) }
    }

    /// Fails if the default context has schemas but no id counter, as in an unfinished copy of a table. If the counter
    /// exists, the check costs one read.
    pub async fn check_counter(&self) -> Result<(), StoreError> {
        let context = ContextName::default_context();
        if !self.counters(&context).await?.is_empty() {
            return Ok(());
        }
        let has_ids = self.sample_schema_items().await?.iter().any(|key| match key {
            Key::Version(subject, _) => subject.context().is_default(),
            Key::Schema(context, _) => context.is_default(),
            _ => false,
        });
        // Another process may have registered the first schema meanwhile. It has written the counter before that.
        if has_ids && self.counters(&context).await?.is_empty() { Err(lost_item("id counter")) } else { Ok(()) }
    }

    /// Fails if this process's id range ends below the lowest id that is safe since a restore. Ids of such a range may
    /// have been assigned after the backup was taken.
    pub(crate) fn check_range(&self) -> Result<(), StoreError> {
        let range = self.id_range();
        match self.stored_ids().floor_of_all {
            Some(floor) if range.last() < floor => Err(StoreError::range_below(range, floor)),
            _ => Ok(()),
        }
    }

    pub(crate) fn note_ids(&self, read: StoredIds) {
        let mut known = self.known_ids();
        let before = known.unwrap_or(read);
        // The identity changes if the table was emptied and another process started it anew. Keeping the old identity
        // makes `check_ids` refuse that table, until a restore has given it a floor.
        let identity = if read.floor.is_some() { read.identity } else { before.identity };
        // Reads may end in any order, and a floor never falls.
        let floor = before.floor.max(read.floor);
        let floor_of_all = before.floor_of_all.max(read.floor_of_all);
        let start = before.start.max(read.start);
        *known = Some(StoredIds { floor, floor_of_all, start, identity, ..read });
    }

    fn known_ids(&self) -> MutexGuard<'_, Option<StoredIds>> {
        self.shared.stored_ids.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl StoreError {
    /// Returns the error for an id range that ends below `floor`, the lowest id that is safe to assign since a restore.
    pub fn range_below(range: IdRange, floor: SchemaId) -> Self {
        unsafe_ids(&format!(
            "the id range {range} ends below {floor}, the lowest id that is safe since a restore; set REGISTRAR_ID_RANGE to a higher range"
        ))
    }

    /// Returns the error for a table that has lost its metadata item (`META`), so that the next safe schema id is
    /// unknown.
    pub fn lost_layout() -> Self {
        lost_item("META item")
    }
}

fn lost_item(item: &str) -> StoreError {
    unsafe_ids(&format!(
        "the data has lost its {item}, so the next id is unknown. If it is an unfinished copy, finish the copy. Otherwise run \
         `registrar restore --table TABLE --first-id ID` (for a folder, --data DIR) with an ID above all ids that were ever assigned"
    ))
}

fn unsafe_ids(why: &str) -> StoreError {
    StoreError::Refused(RefusalCause::UnsafeIds, why.to_owned())
}
