//! Repairs a table that holds only some of the writes of some transactions.
//!
//! The repair works on a copy of all items in memory. It settles which versions exist, derives all other items from
//! them, and then writes the difference:
//!
//! 1. It recovers the schema of each id. If that item is missing or incomplete, it uses the copy in a version item, or
//!    the chunks of a large schema.
//! 2. It removes each version whose schema it could not recover. It rebuilds a missing version item if a lookup or
//!    usage item still names it.
//! 3. From the versions, it computes the heads, pins, lookup items, fingerprints, counters and lists. If the copies of
//!    an item differ, it takes the one with the highest revision.
//! 4. It scans the table again, and gives up if another process has written meanwhile. Otherwise it writes the
//!    corrections one by one. It removes items last, so that an interrupted repair loses nothing that the next one
//!    needs.

mod associations;
mod contents;
mod copies;
mod feed;
mod ids;
mod numbers;
mod rows;
mod subjects;
mod table_repair;

use crate::protocol::parse_key::Partition;
use crate::subjects::head::LOST_THROUGH;
use crate::table::{Change, Edit, Item, PrimaryKey, Value, Write};
use crate::{ContentKeys, Items, Key, Store, StoreError, Target};
use futures_util::future::BoxFuture;
use registrar_model::{ContextName, SchemaContent, SchemaId};
use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};
use table_repair::TableRepair;

/// The subject under which a repair registers a schema that no version uses any more, so that its id stays readable.
pub const LOST_AND_FOUND: &str = "lost-and-found";

/// Computes the stored facts about a version that need a schema parser, so that a repair can rebuild a lost version.
pub trait RowDescriber: Sync {
    /// Returns the hashes of a schema, and the versions that it refers to.
    fn describe<'a>(
        &'a self,
        context: &'a ContextName,
        content: &'a SchemaContent,
    ) -> BoxFuture<'a, Result<(ContentKeys, Vec<Target>), StoreError>>;
}

/// The result of [`Store::repair`].
#[derive(Clone, Debug, Default)]
pub struct RepairReport {
    /// The number of items that the repair has written or removed, or would in a dry run.
    pub changed: usize,
    /// A message for each decision of the repair that affects users, such as the removal of a version.
    pub notes: Vec<String>,
    /// The schema ids that some item still mentioned, but whose schemas could not be recovered.
    pub lost: BTreeSet<(ContextName, SchemaId)>,
    /// For each id counter, the ids that it has assigned above the highest one that the table still mentions. Their
    /// schemas are lost, were deleted, or never existed.
    pub unaccounted: Vec<(ContextName, std::ops::RangeInclusive<u64>)>,
    /// A message for each inconsistency that the table still has after the repair.
    pub remaining: Vec<String>,
}

impl Store {
    /// Repairs the inconsistencies that [`Store::verify`] reports, as far as possible. All writers must be stopped. An
    /// interrupted repair can be repeated. With `is_dry_run`, it only reports what it would do.
    ///
    /// # Errors
    /// [`StoreError::Refused`] if a second scan shows that another process is writing. Nothing is written then.
    pub async fn repair(&self, describer: &dyn RowDescriber, is_dry_run: bool) -> Result<RepairReport, StoreError> {
        self.for_step().check_layout(false).await?;

        // Repair a copy of the table in memory. Only the difference is written.
        let first_scan = self.scan_all().await?;
        let mut table_repair = TableRepair::new(self.for_step().with_body_cache(0), first_scan.clone());
        if !first_scan.is_empty() {
            table_repair.get(&Key::Layout).ok_or_else(StoreError::lost_layout)?;
            table_repair.repair_all(describer).await?;
        }

        let TableRepair { items, mut report, .. } = table_repair;
        let writes = difference(&first_scan, &items);
        report.changed = writes.len();
        report.remaining = self.verify_items(items).await?.violations;
        if is_dry_run || writes.is_empty() {
            return Ok(report);
        }

        // A scan during another process's write can see half of a valid transaction, which looks like damage.
        let second_scan = self.scan_all().await?;
        let has_changed_target = writes.iter().any(|write| {
            let address = (write.address.pk.clone(), write.address.sk.clone());
            first_scan.get(&address) != second_scan.get(&address)
        });
        if has_changed_target || !items_of_writers(&first_scan).eq(items_of_writers(&second_scan)) {
            return Err(StoreError::refused("it is being written to; stop all writers, and repair again".to_owned()));
        }

        for write in writes {
            self.for_step().send_writes(vec![write]).await?;
        }
        self.for_step().forget_history().await?;
        Ok(report)
    }
}

impl TableRepair {
    async fn repair_all(&mut self, describer: &dyn RowDescriber) -> Result<(), StoreError> {
        self.repair_copies()?;
        self.repair_feed()?;
        let traces = self.traces_of_ids();
        let contents = self.surviving_contents()?;
        let versions = self.traces_of_versions()?;
        let deleted = self.settle_rows(&contents, describer).await?;
        self.retire_lost(versions);
        self.derive_references()?;
        self.derive_associations()?;
        self.derive_subjects()?;
        self.derive_ids(&contents)?;
        self.remove_underived();
        self.account_for_ids(&traces, &deleted)
    }
}

/// Returns the items whose change would show that a writer is running. It skips items that expire, and those that even
/// a process that serves only reads may write, such as the last use of an API key.
fn items_of_writers(items: &Items) -> impl Iterator<Item = (&(String, String), &Item)> {
    items.iter().filter(|(at, item)| {
        !matches!(Partition::parse(&at.0), Some(Partition::Notes(_) | Partition::KeyUses | Partition::EventsCopied(_)))
            && item.get(crate::audit::EXPIRES).is_none()
    })
}

/// Returns the writes that turn `before` into `after`. Removals come last, so that an interruption takes away nothing
/// that the next run would build on.
fn difference(before: &Items, after: &Items) -> Vec<Write> {
    let write = |(pk, sk): &(String, String), change| Write {
        address: PrimaryKey { pk: pk.clone(), sk: sk.clone() },
        change,
        conditions: Vec::new(),
    };
    let mut changed: Vec<_> = after.iter().filter(|(at, item)| before.get(at) != Some(item)).collect();
    // A later write may remove the last trace of a lost version.
    changed.sort_by_key(|(_, item)| item.get(LOST_THROUGH).is_none());
    let removed = before.keys().filter(|at| !after.contains_key(at));
    let changed = changed.into_iter().map(|(at, item)| write(at, change_to(before.get(at), item)));
    changed.chain(removed.map(|at| write(at, Change::Delete))).collect()
}

fn change_to(old: Option<&Item>, new: &Item) -> Change {
    let differing = new.attributes().filter(|(name, value)| old.and_then(|old| old.get(name)).as_ref() != Some(value));
    let values = differing.filter_map(|(name, value)| Some((interned(name), owned(value)?)));
    let Some(old) = old else { return Change::Put(values.collect()) };
    let gone = old.attributes().filter(|(name, _)| new.get(name).is_none());
    let sets = values.map(|(name, value)| Edit::Set(name, value));
    Change::Update(sets.chain(gone.map(|(name, _)| Edit::Remove(interned(name)))).collect())
}

/// Makes an owned copy of a value. Returns `None` for a value of an unknown kind, which another program has added.
fn owned(value: Value<'_>) -> Option<Value<'static>> {
    Some(match value {
        Value::Number(number) => Value::Number(number),
        Value::Text(text) => Value::Text(text.into_owned().into()),
        Value::Binary(bytes) => Value::Binary(bytes.into_owned().into()),
        Value::Flag(flag) => Value::Flag(flag),
        Value::Unknown => return None,
    })
}

/// Returns an attribute's name as the `'static` string that writes need. Each name leaks once, and there are few.
fn interned(name: &str) -> &'static str {
    static NAMES: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let mut names = NAMES.lock().unwrap_or_else(PoisonError::into_inner);
    let name = names.get(name).copied().unwrap_or_else(|| name.to_owned().leak());
    names.insert(name);
    name
}
