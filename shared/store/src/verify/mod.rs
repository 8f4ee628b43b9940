//! Verifies a whole table without writing to it. It checks that the items are consistent and that each schema matches
//! its hash, and counts subjects, versions and schemas again.

pub(crate) mod report;
mod scanned;

use crate::drafts::index::IndexGaps;
use crate::protocol::parse_key::Partition;
use crate::table::{Item, Value};
use crate::{Counts, Gauge, HintGaps, Scope, Store, StoreError, TableCounts};
use registrar_model::{ContextName, SchemaContent, SchemaId, Sha256Hash, Subject};
use report::{Invariants, Report};
use scanned::ScannedTable;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The items of a whole table in memory, by partition key and sort key.
pub type Items = BTreeMap<(String, String), Item>;

/// The result of [`Store::verify`].
#[derive(Clone, Debug, Default)]
pub struct Verification {
    /// The number of items that were checked.
    pub items: usize,
    /// A message for each inconsistency that was found. A sound table has none.
    pub violations: Vec<String>,
    /// A message for each piece of work that a process has not finished, such as the cleanup after a permanent delete.
    /// These are not violations, and later writers finish them.
    pub unfinished: Vec<String>,
    /// The subjects, versions and schemas that the scan has counted. The counts may be too low if there are violations.
    pub counted: Counts,
    /// The counts of subjects, versions and schemas that the table stores, for comparison with `counted`.
    pub stored: TableCounts,
    /// How many entries of the search index are missing or stale. They are not violations, and [`Store::reindex`]
    /// corrects them.
    pub hints: HintGaps,
    /// The number of subjects whose entry in the index of drafts is missing or stale. They are not violations, and
    /// [`Store::index_drafts`] corrects them.
    pub draft_index_gaps: usize,
}

impl Store {
    /// Scans the table into memory and checks its consistency. A scan may see half of a transaction, so a violation
    /// counts only if a second scan has it too, unless a restore is unfinished. Schemas are compared with their hashes
    /// if the store has the hash function ([`Store::with_exact_hash`]).
    ///
    /// # Errors
    /// [`StoreError::Locked`] if the store lacks the key of a sensitive value.
    pub async fn verify(&self) -> Result<Verification, StoreError> {
        self.check_layout(false).await?;
        let mut first = self.verify_once().await?;
        if self.stored_ids().is_restoring {
            first.violations.push("a restore has not ended; run the same `registrar restore` again".to_owned());
            return Ok(first);
        }
        if first.violations.is_empty() {
            return Ok(first);
        }
        let earlier = BTreeSet::from_iter(first.violations);
        let mut second = self.verify_once().await?;
        second.violations.retain(|violation| earlier.contains(violation));
        Ok(second)
    }

    /// Checks a table that nobody writes to, and returns a message for each inconsistency. Unlike `verify`, it counts
    /// unfinished work as one too. `subjects` are all that were ever written to, and `found` are all items of the
    /// table.
    pub async fn violations(&self, subjects: &[Subject], found: &Items) -> Result<Vec<String>, StoreError> {
        Ok(Invariants { store: self, is_strict: true }.report(subjects, found).await?.violations)
    }

    async fn verify_once(&self) -> Result<Verification, StoreError> {
        self.verify_items(self.scan_all().await?).await
    }

    /// Checks scanned items, and recounts their subjects, versions and schemas. A damaged item becomes a violation, and
    /// the other checks go on.
    pub(crate) async fn verify_items(&self, items: Items) -> Result<Verification, StoreError> {
        let table = Arc::new(ScannedTable(items));
        // This store reads the scanned items instead of the table. It caches no bodies, because a cache would hide a
        // damaged body behind a sound one with the same hash.
        let mut scanned_store = self.for_step().with_body_cache(0);
        Arc::make_mut(&mut scanned_store.shared).table = table.clone();

        let subjects: BTreeSet<_> = table.0.keys().filter_map(subject_of).collect();
        let mut verification = Verification { items: table.0.len(), ..Verification::default() };
        let mut ids = BTreeSet::new();
        for subject in &subjects {
            let counts = verification.record_if_damaged(subject, scanned_store.check_rows(subject, &mut ids).await)?;
            verification.counted += counts.unwrap_or_default();
        }
        for (context, id) in ids {
            let gauge = scanned_store.check_schema(&context, id).await;
            if let Some(gauge) =
                verification.record_if_damaged(format_args!("id {id} of context {}", context.as_str()), gauge)?
            {
                verification.counted[gauge] += 1;
            }
        }

        let report =
            Invariants { store: &scanned_store, is_strict: false }.report(&Vec::from_iter(subjects), &table.0).await;
        let Report { violations, unfinished, .. } =
            verification.record_if_damaged("the invariants are not checked", report)?.unwrap_or_default();
        verification.violations.extend(violations);

        let stored =
            verification.record_if_damaged("the counts", scanned_store.table_counts().await)?.unwrap_or_default();
        verification.draft_index_gaps = IndexGaps::of(&table.0).subjects().count();
        Ok(Verification { unfinished, stored, hints: HintGaps::of(&table.0), ..verification })
    }

    /// Reads all items of the table into memory, except expired ones, because DynamoDB removes the two items of an
    /// audit event at different times.
    pub(crate) async fn scan_all(&self) -> Result<Items, StoreError> {
        let mut items = Items::new();
        self.scan_each(|address, item| {
            items.insert((address.pk, address.sk), item);
            Ok(())
        })
        .await?;
        let now = i128::from(self.runtime().now_millis() / 1_000);
        items.retain(|_, item| !matches!(item.get(crate::audit::EXPIRES), Some(Value::Number(end)) if end <= now));
        Ok(items)
    }

    /// Checks the copies of small schemas in a subject's versions against their hashes, and adds the versions' schema
    /// ids to `ids`. Returns what the subject contributes to the counts.
    async fn check_rows(
        &self,
        subject: &Subject,
        ids: &mut BTreeSet<(ContextName, SchemaId)>,
    ) -> Result<Counts, StoreError> {
        for mut row in self.versions(subject).await? {
            ids.insert((subject.context().clone(), row.id));
            self.expand(&mut row)?;
            row.content.map_or(Ok(()), |content| self.check_hash(&content, row.hash))?;
        }
        let head = self.head(subject).await?;
        let mut counts = Counts::default();
        counts.add_subject(1, head.live, head.total);
        counts[Gauge::UnsweptSubjects] = head.purge_revision.is_some().into();
        Ok(counts)
    }

    /// Checks that the schema of an id exists and matches its hash. Returns the gauge that counts schemas of its type.
    async fn check_schema(&self, context: &ContextName, id: SchemaId) -> Result<Gauge, StoreError> {
        let schema =
            self.schema(context, id).await?.ok_or_else(|| StoreError::Broken("the content is missing".to_owned()))?;
        self.check_hash(&schema.content, schema.hash)?;
        Ok(Gauge::of(schema.content.schema_type))
    }

    pub(crate) fn check_hash(&self, content: &SchemaContent, hash: Sha256Hash) -> Result<(), StoreError> {
        if self.shared.exact_hash.is_some_and(|exact_hash| exact_hash(content) != hash) {
            return Err(StoreError::Broken(format!("the content does not have its hash {hash}")));
        }
        Ok(())
    }
}

impl Verification {
    /// Turns a damaged item into a violation, so that the other checks go on.
    fn record_if_damaged<T>(
        &mut self,
        what: impl std::fmt::Display,
        read: Result<T, StoreError>,
    ) -> Result<Option<T>, StoreError> {
        let Err(StoreError::Broken(why)) = read else { return read.map(Some) };
        self.violations.push(format!("{what}: {why}"));
        Ok(None)
    }
}

/// Returns the subject in whose partition an item lies. For the settings, id counters or record of a context, it
/// returns a subject with an empty name in that context. Returns `None` for any other item.
fn subject_of((pk, sk): &(String, String)) -> Option<Subject> {
    let context = match Partition::parse(pk)? {
        Partition::Subject(subject) => return Some(subject),
        Partition::Settings(Scope::Context(context), _) | Partition::Counters(context) => context,
        Partition::Contexts => ContextName::parse(sk)?,
        _ => return None,
    };
    Some(Subject::new(context, ""))
}
