//! Chooses the floor of a restore: the lowest id that a new schema may get. [`StoredIds`] shows how a writer applies
//! it.
//!
//! Suppose that a backup has the ids up to 100, and the registry had reached 120 when it was lost:
//!
//! | The operator passes | `floor` | `floor_of_all` | Why |
//! |---|---|---|---|
//! | `--old` | 121 | as in the old data | The old counters are copied too, so every range knows how far it had come. |
//! | `--old`, a table with several ranges in use | as in the old data | as in the old data | Each region continues from its own copied counter. |
//! | `--first-id 5000` | 5000 | 5000 | Nothing tells how far any range had come, so all ranges below 5000 are closed. |
//! | `--first-id 90` | | | It is refused, because the backup has id 100. |

use super::RestoreError;
use registrar_model::{IdRange, SchemaId};
use registrar_store::{Counter, Lineage, StoredIds};
use std::collections::BTreeSet;

const VERSIONS_UNKNOWN: &str =
    "version numbers that were assigned after the backup may be used again, because only --old knows them";

/// The lowest id that a new schema may get after a restore, with the warnings about that choice.
pub(super) struct IdFloor {
    /// The lowest id for new schemas and the range of ids, as the restore writes them to the restored data.
    pub(super) ids: StoredIds,
    /// The id from which new schemas are numbered after the restore. It is `None` if each region of a DynamoDB table
    /// continues in its own id range, or if the highest possible id is already assigned.
    pub(super) first_id: Option<SchemaId>,
    pub(super) warnings: Vec<String>,
}

impl IdFloor {
    /// Makes the operator's `--first-id` the lowest id that a new schema may get after the restore. Fails if the
    /// `restored` data has assigned that id or a higher one, or allows only higher ids. In a DynamoDB table, the ids in
    /// another region's higher range cause only a warning.
    pub(super) fn from_first_id(id: SchemaId, restored: &Lineage, is_folder: bool) -> Result<Self, RestoreError> {
        let stored_ids = restored.ids.unwrap_or_default();
        let mut warnings = BTreeSet::from([VERSIONS_UNKNOWN.to_owned()]);

        if let Some(last) = highest_assigned_id(restored, id, is_folder, &mut warnings)
            && last >= u64::from(id.get())
        {
            return Err(RestoreError::FirstIdAssigned { id, last });
        }
        let lowest_allowed = stored_ids.floor.max(stored_ids.range.map(IdRange::first));
        if let Some(least) = lowest_allowed
            && least > id
        {
            return Err(RestoreError::FirstIdBelowRange { id, least });
        }

        // A range that ends below the first id has no id left.
        let range = stored_ids.range.filter(|range| range.contains(id));
        let ids = StoredIds { floor: Some(id), floor_of_all: Some(id), range, ..stored_ids };
        Ok(Self { ids, first_id: Some(id), warnings: warnings.into_iter().collect() })
    }

    /// Chooses the lowest id for new schemas, above the ids of the `old` data that the restore replaces. A table with
    /// several id ranges gets no new lowest id, which would lead one region into the range of another. There, each
    /// region continues from its own id counter.
    pub(super) fn from_old_data(old: &Lineage, restored: &Lineage, checksum: u64, is_folder: bool) -> Self {
        let mut ids = StoredIds { restored_after: Some(checksum), ..old.ids.unwrap_or_default() };
        let range = ids.applied_to(IdRange::ALL);
        // The counters that an earlier restore has left behind stand below its floor.
        let in_use = range_counters(old).filter(|counter| counter.last >= range.first().get().into());
        let ranges: BTreeSet<_> = in_use.map(|counter| counter.first).chain(ids.floor).collect();
        let mut first_id = None;
        if is_folder || ranges.len() <= 1 {
            first_id = next_id(old, range, is_folder);
            ids.floor = ids.floor.max(first_id);
        }
        let replaced = old.versions_replaced_since(restored);
        let warnings = replaced.map(|(subject, version)| {
            format!("{subject} version {version} is the backup's schema again, although the old data has another schema under that number")
        });
        Self { ids, first_id, warnings: warnings.collect() }
    }
}

/// Returns the highest schema id in the `restored` data that the operator's `first_id` must exceed.
///
/// In a DynamoDB table, an id range above the one that contains `first_id` belongs to another region. Its ids do not
/// count, and a warning about it is added to `warnings` instead.
fn highest_assigned_id(
    restored: &Lineage,
    first_id: SchemaId,
    is_folder: bool,
    warnings: &mut BTreeSet<String>,
) -> Option<u64> {
    let has_regions = !is_folder && range_counters(restored).any(|counter| counter.first <= first_id);
    let mut highest_assigned = restored.highest_uncounted_id().map(|id| u64::from(id.get()));
    for (_, counter) in &restored.counters {
        if has_regions && counter.first > first_id {
            warnings.insert(format!(
                "the region whose id range starts at {} may assign lost ids again; set its REGISTRAR_ID_RANGE (IdRange) to an unused range",
                counter.first
            ));
        } else {
            highest_assigned = highest_assigned.max(Some(counter.last));
        }
    }
    highest_assigned
}

/// Returns the schema id after the highest that any context's counter has reached in `range`, and at least the range's
/// first id. In a DynamoDB table, imported ids do not count. Returns `None` if the highest possible id is taken.
fn next_id(data: &Lineage, range: IdRange, is_folder: bool) -> Option<SchemaId> {
    // A table does not store its range, so its imported ids may lie above that range and must not count.
    let is_in_range =
        |counter: &Counter| counter.last <= range.last().get().into() && (is_folder || counter.first > SchemaId::ZERO);
    let counters = data.counters.iter().map(|&(_, counter)| counter);
    let last = counters.filter(is_in_range).map(|counter| counter.last).max().unwrap_or(0);
    let next = SchemaId::new(i64::try_from(last + 1).ok()?)?;
    Some(next.max(range.first()))
}

/// Returns the counters from which new schema ids are drawn, without the counters that only note imported ids.
fn range_counters(data: &Lineage) -> impl Iterator<Item = Counter> {
    data.counters.iter().map(|&(_, counter)| counter).filter(|counter| counter.first > SchemaId::ZERO)
}
