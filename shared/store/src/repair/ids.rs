//! What follows from the versions that have an id: its schema item, guid, fingerprint, shares and counter.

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

/// An id that is further ahead of a counter was not drawn from it: it was imported, or is of another region's range.
const MOST_LAG: u64 = 100_000;

impl TableRepair {
    /// Each id that an item of a schema or a version names.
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

    /// `None` if the current id was deleted, and only earlier ids of imports remain.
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

    /// Returns the uses of each id, and the bits of the open shares.
    fn derive_shares(
        &mut self,
        hash: Sha256Hash,
        current: Option<SchemaId>,
        rows: &[(Subject, VersionRow)],
    ) -> Result<(BTreeMap<SchemaId, u64>, u64), StoreError> {
        let mut uses: BTreeMap<SchemaId, u64> = BTreeMap::new();
        let mut shares: BTreeMap<u8, (Key, SchemaId, u64)> = BTreeMap::new();
        for (subject, row) in rows {
            if row.in_share {
                let (_, id, count) =
                    shares.entry(Scope::copy_for(subject)).or_insert((Key::share(subject, hash), row.id, 0));
                if *id == row.id {
                    *count += 1;
                    continue;
                }
                self.set_flag(&Key::Version(subject.clone(), row.version), IN_SHARE, false);
            }
            *uses.entry(row.id).or_default() += 1;
        }

        let mut open = 0;
        for (copy, (key, id, count)) in shares {
            let stored = self.get(&key).as_ref().map(Share::decode).transpose()?;
            let is_closed = current != Some(id) || stored.is_some_and(|share| share.closed);
            self.set(&key, ID, Some(number(id.get())));
            self.set_count(&key, USES, count);
            self.set_flag(&key, CLOSED, is_closed);
            open |= u64::from(!is_closed) << copy;
            *uses.entry(id).or_default() += 1;
        }
        Ok((uses, open))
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

    /// Moves a counter past each id that was seen, so that a lost id is never assigned again, and reports the lost
    /// ones.
    pub(super) fn account_for_ids(&mut self, traces: &BTreeSet<Id>, deleted: &BTreeSet<Id>) -> Result<(), StoreError> {
        let readable = self.traces_of_ids();
        self.report.lost =
            traces.iter().filter(|id| !readable.contains(id) && !deleted.contains(id)).cloned().collect();

        let counters = self.counters()?;
        for trace @ (context, id) in traces {
            let id = SchemaId::FIRST.max(*id);
            let of_context = || counters.iter().filter(|(other, _)| other == context).map(|(_, counter)| *counter);
            if !self.report.lost.contains(trace) && of_context().any(|counter| counter.has_passed(id)) {
                continue;
            }

            let nearest = of_context().rfind(|counter| (SchemaId::FIRST..=id).contains(&counter.first));
            let Counter { first, last } = nearest.unwrap_or(Counter { first: SchemaId::FIRST, last: 0 });
            let first = if u64::from(id.get()) <= last + MOST_LAG { first } else { SchemaId::ZERO };
            self.raise(&Key::Counter(context.clone(), first), LAST, id.get().into());
        }

        // A counter beyond the highest known id may have assigned ids of which no trace is left.
        for (context, counter) in self.counters()? {
            let known = traces.iter().rfind(|(other, id)| *other == context && counter.has_passed(*id));
            let from = known.map_or(counter.first.get().into(), |(_, id)| u64::from(id.get()) + 1);
            // The counter of imports stands for one id, and not for those below it.
            let from = if counter.first == SchemaId::ZERO { from.max(counter.last) } else { from };
            if from <= counter.last {
                self.report.unaccounted.push((context, from..=counter.last));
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
