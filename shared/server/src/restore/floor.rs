//! Where the ids of restored data go on.

use super::RestoreError;
use registrar_model::{IdRange, SchemaId};
use registrar_store::{Counter, Lineage, StoredIds};
use std::collections::BTreeSet;

const VERSIONS_UNKNOWN: &str =
    "version numbers that were assigned after the backup may be used again, because only --old knows them";

pub(super) struct Floor {
    /// What the restore stores.
    pub(super) ids: StoredIds,
    /// The id of the next schema; `None` if each region goes on in its own range.
    pub(super) first_id: Option<SchemaId>,
    pub(super) warnings: Vec<String>,
}

impl Floor {
    /// The floor that the operator names. It is refused if the next schema would not get that id.
    pub(super) fn given(id: SchemaId, own: &Lineage, is_folder: bool) -> Result<Self, RestoreError> {
        let stored = own.ids.unwrap_or_default();
        let has_regions = !is_folder && drawing(own).any(|counter| counter.first <= id);
        let mut warnings = BTreeSet::from([VERSIONS_UNKNOWN.to_owned()]);
        let mut assigned = own.highest_uncounted_id().map(|id| u64::from(id.get()));
        for (_, counter) in &own.counters {
            if has_regions && counter.first > id {
                warnings.insert(format!(
                    "a region that goes on in the id range from {} may assign lost ids again; give it a new range",
                    counter.first
                ));
            } else {
                assigned = assigned.max(Some(counter.last));
            }
        }
        if let Some(last) = assigned.filter(|&last| last >= id.get().into()) {
            return Err(RestoreError::FirstIdAssigned { id, last });
        }
        if let Some(least) = stored.floor.max(stored.range.map(IdRange::first)).filter(|&least| least > id) {
            return Err(RestoreError::FirstIdBelowRange { id, least });
        }
        // A range that ends below the first id has no id left.
        let range = stored.range.filter(|range| range.contains(id));
        let ids = StoredIds { floor: Some(id), floor_of_all: Some(id), range, ..stored };
        Ok(Self { ids, first_id: Some(id), warnings: warnings.into_iter().collect() })
    }

    /// The floor above the ids of the old data. A table with several ranges gets none, which would lead one region into the range of
    /// another. Its counters are enough.
    pub(super) fn after(old: &Lineage, own: &Lineage, checksum: u64, is_folder: bool) -> Self {
        let mut ids = StoredIds { restored_after: Some(checksum), ..old.ids.unwrap_or_default() };
        let range = ids.applied_to(IdRange::ALL);
        // The counters that an earlier restore has left behind stand below its floor.
        let in_use = drawing(old).filter(|counter| counter.last >= range.first().get().into());
        let ranges: BTreeSet<_> = in_use.map(|counter| counter.first).chain(ids.floor).collect();
        let mut first_id = None;
        if is_folder || ranges.len() <= 1 {
            // A table does not know its range, and imported ids may lie above that.
            let is_in_range = |counter: &&Counter| {
                counter.last <= range.last().get().into() && (is_folder || counter.first > SchemaId::ZERO)
            };
            let last =
                old.counters.iter().map(|(_, counter)| counter).filter(is_in_range).map(|counter| counter.last).max();
            first_id =
                i64::try_from(last.unwrap_or(0) + 1).ok().and_then(SchemaId::new).map(|next| next.max(range.first()));
            ids.floor = ids.floor.max(first_id);
        }
        let replaced = old.versions_replaced_since(own);
        let warnings = replaced.map(|(subject, version)| {
            format!("{subject} version {version} is the schema of the backup again; the old data have given that number to another")
        });
        Self { ids, first_id, warnings: warnings.collect() }
    }
}

/// The counters from which ids are drawn. The others only note imported ids.
fn drawing(data: &Lineage) -> impl Iterator<Item = Counter> {
    data.counters.iter().map(|&(_, counter)| counter).filter(|counter| counter.first > SchemaId::ZERO)
}
