//! Rebuilds the items of each schema id in a damaged table, from the versions that use the id: the schema, its indexes
//! by guid and by content, its counts of uses, and the id counter.

use super::contents::{Content, Contents, Id};
use super::table_repair::{TableRepair, count_in};
use crate::references::intent::{CLOSED, INTENT};
use crate::schemas::counter::LAST;
use crate::schemas::fingerprint::{OPEN_SHARES, TYPE, USES};
use crate::schemas::item::CHUNKS;
use crate::table::attributes::{binary, number, text};
use crate::versions::row::{GUID, ID, IN_SHARE};
use crate::{Counter, Fingerprint, Key, Scope, Share, StoreError, VersionRow};
use registrar_model::{ContextName, SchemaId, Sha256Hash, Subject};
use std::collections::{BTreeMap, BTreeSet};

/// How far an id counter may lag behind the ids that it has assigned, in a damaged table. An id that is further ahead
/// is taken to be imported, or to come from another region's range.
const MOST_LAG: u64 = 100_000;

/// The recount of one `Share` item, which counts the versions that use a schema id in a sixteenth of the subjects.
struct ShareCount {
    key: Key,
    id: SchemaId,
    versions: u64,
}

impl TableRepair {
    /// Returns every schema id, with its context, that a stored schema, a version or one of their indexes mentions.
    pub(super) fn traces_of_ids(&self) -> BTreeSet<Id> {
        let stored_id = |item| SchemaId::new(count_in(item, ID).try_into().ok()?);
        let traces = self.known_items().filter_map(|(key, item)| match key {
            Key::Guid(_, context, id) | Key::Schema(context, id) => Some((context, id)),
            Key::Usage(subject, id, _) => Some((subject.context().clone(), id)),
            Key::Fingerprint(context, _) | Key::OtherId(context, ..) | Key::Share(context, ..) => {
                Some((context, stored_id(item)?))
            }
            Key::Version(subject, _) | Key::Lookup(subject, _) => Some((subject.context().clone(), stored_id(item)?)),
            _ => None,
        });
        traces.collect()
    }

    pub(super) fn derive_ids(&mut self, contents: &Contents) -> Result<(), StoreError> {
        let mut users: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (subject, row) in self.rows()? {
            users.entry((subject.context().clone(), row.hash)).or_default().push((subject, row));
        }
        for ((context, hash), rows) in users {
            let current = self.current_id(&context, hash, &rows)?;
            let (uses, open_shares) = self.derive_shares(hash, current, &rows)?;
            for (id, uses) in uses {
                let Some(content) = contents.get(&(context.clone(), id)) else { continue };
                self.put(&Key::Schema(context.clone(), id), content.item.attributes());
                self.need(&Key::Guid(content.guid, context.clone(), id));
                content.chunks.iter().flat_map(|chunks| chunks.keys(hash)).for_each(|chunk| self.tolerate(&chunk));
                if current == Some(id) {
                    let key = Key::Fingerprint(context.clone(), hash);
                    self.count_uses(&key, id, uses, content);
                    self.set_count(&key, OPEN_SHARES, open_shares);
                } else {
                    self.count_uses(&Key::OtherId(context.clone(), hash, id), id, uses, content);
                }
            }
        }
        Ok(())
    }

    /// Chooses the id that new versions of a schema get, among the ids of `rows`, the versions that have that schema.
    /// Returns `None` if that id was deleted, and only earlier ids of imports remain.
    fn current_id(
        &self,
        context: &ContextName,
        hash: Sha256Hash,
        rows: &[(Subject, VersionRow)],
    ) -> Result<Option<SchemaId>, StoreError> {
        let stored =
            self.get(&Key::Fingerprint(context.clone(), hash)).as_ref().map(Fingerprint::decode).transpose()?;
        if let Some(stored) = stored.filter(|stored| rows.iter().any(|(_, row)| row.id == stored.id)) {
            return Ok(Some(stored.id));
        }
        let uncounted = rows.iter().filter(|(_, row)| self.get(&Key::OtherId(context.clone(), hash, row.id)).is_none());
        Ok(uncounted.max_by_key(|(_, row)| row.written).map(|(_, row)| row.id))
    }

    /// Recounts the shares of one content from `rows`, the versions that have it. A share counts the versions with one
    /// id in a sixteenth of the subjects, and is itself one use of that id. Only a share of the content's `current_id`
    /// can stay open for further versions.
    ///
    /// Returns the number of uses of each id, and a mask with a bit for each open share.
    fn derive_shares(
        &mut self,
        hash: Sha256Hash,
        current_id: Option<SchemaId>,
        rows: &[(Subject, VersionRow)],
    ) -> Result<(BTreeMap<SchemaId, u64>, u64), StoreError> {
        let mut uses: BTreeMap<SchemaId, u64> = BTreeMap::new();
        let mut shares: BTreeMap<u8, ShareCount> = BTreeMap::new();
        for (subject, row) in rows {
            if row.in_share {
                let empty_share = ShareCount { key: Key::share(subject, hash), id: row.id, versions: 0 };
                let share = shares.entry(Scope::copy_for(subject)).or_insert(empty_share);
                if share.id == row.id {
                    share.versions += 1;
                    continue;
                }
                // The share counts another id, so this version is counted by itself.
                self.set_flag(&Key::Version(subject.clone(), row.version), IN_SHARE, false);
            }
            *uses.entry(row.id).or_default() += 1;
        }

        let mut open_shares = 0;
        for (copy, ShareCount { key, id, versions }) in shares {
            let stored_share = self.get(&key).as_ref().map(Share::decode).transpose()?;
            let is_closed = current_id != Some(id) || stored_share.is_some_and(|share| share.closed);
            self.set(&key, ID, Some(number(id.get())));
            self.set_count(&key, USES, versions);
            self.set_flag(&key, CLOSED, is_closed);
            open_shares |= u64::from(!is_closed) << copy;
            *uses.entry(id).or_default() += 1;
        }
        Ok((uses, open_shares))
    }

    fn count_uses(&mut self, key: &Key, id: SchemaId, uses: u64, content: &Content) {
        if self.get(key).is_none() {
            self.put(key, [(GUID, binary(content.guid.0)), (TYPE, text(content.schema_type.name()))]);
        }
        self.set(key, ID, Some(number(id.get())));
        self.set_count(key, USES, uses);
        for name in [CHUNKS, INTENT] {
            self.set(key, name, content.item.get(name));
        }
    }

    /// Reports the ids whose schemas are lost, and makes sure that they are never assigned again.
    ///
    /// `traced_ids` are the ids that any item named before the repair. Such an id is lost if the repaired table no
    /// longer names it, unless it is among `deleted_ids`, which were deleted on purpose.
    pub(super) fn account_for_ids(
        &mut self,
        traced_ids: &BTreeSet<Id>,
        deleted_ids: &BTreeSet<Id>,
    ) -> Result<(), StoreError> {
        let surviving_ids = self.traces_of_ids();
        self.report.lost =
            traced_ids.iter().filter(|id| !surviving_ids.contains(id) && !deleted_ids.contains(id)).cloned().collect();

        self.raise_counters_past(traced_ids)?;
        self.report_unaccounted_ids(traced_ids)
    }

    /// Raises the id counters so that each of `traced_ids` counts as assigned, and is not given to another schema.
    fn raise_counters_past(&mut self, traced_ids: &BTreeSet<Id>) -> Result<(), StoreError> {
        let mut counters_by_context: BTreeMap<ContextName, Vec<Counter>> = BTreeMap::new();
        for (context, counter) in self.counters()? {
            counters_by_context.entry(context).or_default().push(counter);
        }

        for traced_id @ (context, id) in traced_ids {
            // No counter assigns 0, and an import of that id counts as 1.
            let id = SchemaId::FIRST.max(*id);
            let counters = counters_by_context.get(context).map(Vec::as_slice).unwrap_or_default();
            let is_counted = counters.iter().any(|counter| counter.has_passed(id));
            if !is_counted || self.report.lost.contains(traced_id) {
                let counter_key = Key::Counter(context.clone(), range_start_for(id, counters));
                self.raise(&counter_key, LAST, id.get().into());
            }
        }
        Ok(())
    }

    /// Reports, for each counter, the assigned ids above the highest one that any item still mentions. Nothing tells
    /// whether their schemas are lost, were deleted, or never existed.
    fn report_unaccounted_ids(&mut self, traced_ids: &BTreeSet<Id>) -> Result<(), StoreError> {
        for (context, counter) in self.counters()? {
            let highest_traced =
                traced_ids.iter().rfind(|(id_context, id)| *id_context == context && counter.has_passed(*id));
            let mut first_unaccounted = match highest_traced {
                Some((_, id)) => u64::from(id.get()) + 1,
                None => u64::from(counter.first.get()),
            };
            // The counter of imports shows only that its last id was used, and says nothing of those below it.
            if counter.first == SchemaId::ZERO {
                first_unaccounted = first_unaccounted.max(counter.last);
            }

            if first_unaccounted <= counter.last {
                self.report.unaccounted.push((context, first_unaccounted..=counter.last));
            }
        }
        Ok(())
    }

    fn counters(&self) -> Result<Vec<(ContextName, Counter)>, StoreError> {
        let mut counters = Vec::new();
        for (key, item) in self.known_items() {
            if let Key::Counter(context, first) = key {
                counters.push((context, Counter::decode(first, item)?));
            }
        }
        Ok(counters)
    }
}

/// Chooses the counter that accounts for an id, and returns the first id of its range. That is the nearest range that
/// starts at or below the id. An id far ahead of that counter goes to the counter of imports, which starts at 0.
fn range_start_for(id: SchemaId, counters: &[Counter]) -> SchemaId {
    let nearest_counter = counters.iter().rfind(|counter| (SchemaId::FIRST..=id).contains(&counter.first));
    let Counter { first, last } = nearest_counter.copied().unwrap_or(Counter { first: SchemaId::FIRST, last: 0 });
    if u64::from(id.get()) <= last + MOST_LAG { first } else { SchemaId::ZERO }
}
