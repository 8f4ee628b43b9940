//! The consistency check of schema ids. Each id must stand for one schema, and each schema must have one id unless an
//! import gave it more. An id's count of uses must match its versions, and the id counter must have reached every id.

use crate::verify::report::{Invariants, Report};
use crate::{FetchedItems, Key, Scope, StoreError, VersionRow};
use registrar_model::{ContextName, SchemaId, Sha256Hash, Subject};
use std::collections::{BTreeMap, BTreeSet};

impl Invariants<'_> {
    /// Checks the schema ids that the versions of one context use. Each id must stand for one schema, have a correct
    /// count of its uses, and be recorded as assigned by an id counter.
    pub(crate) async fn check_ids(
        &self,
        context: &ContextName,
        rows: &[(&Subject, &VersionRow)],
        report: &mut Report,
    ) -> Result<(), StoreError> {
        let IdTally { uses_by_hash, hashes_by_id, shares } = IdTally::of(rows);
        for (_, row) in rows {
            report.need(&Key::Schema(context.clone(), row.id));
            report.need(&Key::Guid(row.guid, context.clone(), row.id));
        }
        for (id, hashes) in &hashes_by_id {
            report.require(hashes.len() == 1, || format!("id {id} has {} contents", hashes.len()));
        }

        let mut keys: Vec<Key> = uses_by_hash.keys().map(|&hash| Key::Fingerprint(context.clone(), hash)).collect();
        for (&hash, ids) in &uses_by_hash {
            keys.extend(ids.keys().map(|&id| Key::OtherId(context.clone(), hash, id)));
        }
        keys.extend(hashes_by_id.keys().map(|&id| Key::Schema(context.clone(), id)));
        keys.extend(shares.keys().map(|&(hash, copy)| Key::Share(context.clone(), hash, copy)));
        let fetched = self.store.fetch(keys).await?;

        for (&hash, ids) in &uses_by_hash {
            if self.is_strict {
                report.require(ids.len() == 1, || format!("content {hash}{SECOND_ID}{:?}", ids.keys()));
            }
            check_uses(context, hash, ids, &fetched, report)?;
            check_shares(context, hash, &shares, &fetched, report)?;
        }
        for (&id, hashes) in &hashes_by_id {
            if let Some(stored_hash) = fetched.schema_hash(context, id)? {
                report.require(hashes.contains(&stored_hash), || format!("id {id} has another text"));
            }
        }

        let counters = self.store.counters(context).await?;
        for &id in hashes_by_id.keys() {
            // No counter gives out 0, and an import of it counts as 1 (`Store::raise_counter`).
            let is_counted = counters.iter().any(|counter| counter.has_passed(id.max(SchemaId::FIRST)));
            report.require(is_counted, || format!("no counter has passed id {id}: {counters:?}"));
        }
        for counter in counters {
            report.need(&Key::Counter(context.clone(), counter.first));
        }
        Ok(())
    }
}

/// The schema ids that the versions of one context use, counted for comparison with the stored counts.
struct IdTally<'a> {
    /// For each schema, by its hash, how many uses each of its ids should have in the stored counts.
    uses_by_hash: BTreeMap<Sha256Hash, BTreeMap<SchemaId, u64>>,
    hashes_by_id: BTreeMap<SchemaId, BTreeSet<Sha256Hash>>,
    shares: Shares<'a>,
}

impl<'a> IdTally<'a> {
    fn of(rows: &[(&'a Subject, &VersionRow)]) -> Self {
        let mut tally = Self { uses_by_hash: BTreeMap::new(), hashes_by_id: BTreeMap::new(), shares: Shares::new() };
        for &(subject, row) in rows {
            // All rows of a share together count as one use.
            let mut adds_use = true;
            if row.in_share {
                let (_, ids) =
                    tally.shares.entry((row.hash, Scope::copy_for(subject))).or_insert((subject, Vec::new()));
                adds_use = ids.is_empty();
                ids.push(row.id);
            }
            *tally.uses_by_hash.entry(row.hash).or_default().entry(row.id).or_default() += u64::from(adds_use);
            tally.hashes_by_id.entry(row.id).or_default().insert(row.hash);
        }
        tally
    }
}

/// The versions that each `Share` item should count as uses of a schema. The key is the schema's hash and the number of
/// the share. The value is one of the subjects that the share covers, and the schema id of each counted version.
type Shares<'a> = BTreeMap<(Sha256Hash, u8), (&'a Subject, Vec<SchemaId>)>;

/// Checks that the `Share` items, which count the versions that use one schema, are correct. Each must have the count
/// and the id of its versions. That must be the schema's current id, unless an import has marked the share as `closed`.
/// The schema's `Fingerprint` item must list exactly the shares that are not closed.
fn check_shares(
    context: &ContextName,
    hash: Sha256Hash,
    shares: &Shares<'_>,
    fetched: &FetchedItems,
    report: &mut Report,
) -> Result<(), StoreError> {
    let current = fetched.fingerprint(context, hash)?;
    let mut open = 0;
    for ((_, copy), (subject, ids)) in shares.range((hash, 0)..=(hash, u8::MAX)) {
        report.need(&Key::share(subject, hash));
        let Some(share) = fetched.share(subject, hash)? else { continue };
        let counts = share.uses == ids.len() as u64 && ids.iter().all(|id| *id == share.id);
        let is_current = current.as_ref().is_some_and(|current| current.id == share.id);
        report.require(counts && (share.closed || is_current), || {
            format!("{share:?} of {current:?} is used with {ids:?}")
        });
        open |= u16::from(!share.closed) << copy;
    }
    report.require(current.as_ref().map_or(0, |current| current.open_shares) == open, || {
        format!("{current:?}: open shares {open}")
    });
    Ok(())
}

const SECOND_ID: &str = " has more than one id: ";

/// Whether a result of [`Store::violations`](crate::Store::violations) may come from an import, which can give a
/// content a second id. Only tests need this.
pub fn comes_of_imports(violation: &str) -> bool {
    violation.contains(SECOND_ID)
}

/// Checks the stored count of uses of each id of a content. The current id is counted in the fingerprint item, and any
/// other id in an item of its own.
fn check_uses(
    context: &ContextName,
    hash: Sha256Hash,
    ids: &BTreeMap<SchemaId, u64>,
    fetched: &FetchedItems,
    report: &mut Report,
) -> Result<(), StoreError> {
    let current = fetched.fingerprint(context, hash)?;
    if let Some(current) = &current {
        report.require(ids.contains_key(&current.id), || format!("content {hash}: fingerprint says id {}", current.id));
    }
    for (&id, &uses) in ids {
        let current = current.clone().filter(|current| current.id == id);
        // A content that was never imported has no entry besides the fingerprint.
        let (key, counted) = if current.is_some() || ids.len() == 1 && fetched.other_id(context, hash, id)?.is_none() {
            (Key::Fingerprint(context.clone(), hash), current)
        } else {
            (Key::OtherId(context.clone(), hash, id), fetched.other_id(context, hash, id)?)
        };
        report.need(&key);
        let Some(counted) = counted else { continue };
        report.require(counted.uses == uses, || format!("id {id}: {} uses counted, {uses} found", counted.uses));
        counted.chunks.iter().flat_map(|chunks| chunks.keys(hash)).for_each(|chunk| report.need(&chunk));
    }
    Ok(())
}
