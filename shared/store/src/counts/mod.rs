//! Keeps running totals of how many subjects, versions and schemas the table has (`docs/operate/monitoring.md`).
//!
//! A transaction that changes a total adds its change to one of 256 counters, chosen by its subject. So the totals stay
//! exact if a process dies, and writers of different subjects rarely conflict. One more item, the base item, holds what
//! the counters lack, such as data that is older than they are. No response about a schema depends on these totals.
//!
//! Two subjects with the same counter also check the same copy of the settings, so the counters cause no extra
//! conflicts.
//!
//! A permanent delete of a subject is followed by a cleanup, called a sweep. If the process dies meanwhile, the sweep
//! stays unfinished, and the table keeps a count of those too. `registrar upgrade` finishes them, and so does a server
//! that starts with a writable data folder.
//!
//! A *recount* scans the table for the true totals, and writes the difference to the base item. `registrar upgrade`
//! recounts a DynamoDB table. A server recounts a data folder at its start if the base item is missing or not marked as
//! exact, as after a restore, or if release 0.1.0 has written counts. If another program writes to a folder's database,
//! `SQLite` triggers remove the base item, so that the next start counts again.

mod gauges;
pub(crate) mod invariants;
pub(crate) mod key;
mod recount;
mod tally;

pub use gauges::{Counts, Gauge};
pub(crate) use tally::RunningCounts;

use crate::protocol::key::{Key, SHARDS};
use crate::protocol::plan::{Action, Plan};
use crate::subjects::head::REVISION;
use crate::table::attributes::{Attributes, number, wrong};
use crate::table::{Change, Edit, Item, Range, Value};
use crate::versions::row::WRITTEN;
use crate::{Store, StoreError};
use futures_util::future::try_join_all;
use key::{counter_of, counts_pk};
use registrar_metrics::{Label, Metric};
use registrar_model::SchemaType;
use std::sync::atomic::Ordering::Relaxed;

/// The name of the flag, in the `CountsBase` item, which says that the stored counts of subjects, versions and schemas
/// add up to exact totals. Without it, they need a recount.
const EXACT: &str = "ex";

/// How many subjects, versions and schemas all contexts have together. Times are milliseconds since the epoch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TableCounts {
    /// The counts of subjects, versions and schemas.
    pub counts: Counts,
    /// The time of the last change or recount that the counts include, in milliseconds since the epoch. `None` if there
    /// has been none.
    pub as_of: Option<u64>,
    /// Whether the counts may be wrong until the next recount, for example because an earlier release has written to
    /// the table, or because a count is negative.
    pub needs_recount: bool,
}

impl TableCounts {
    /// Returns the count of one gauge, or 0 if the stored count is negative.
    pub fn get(&self, gauge: Gauge) -> u64 {
        self.counts[gauge].try_into().unwrap_or(0)
    }

    /// Whether the versions of a permanently deleted subject have not all been removed yet, so that their schemas are
    /// still counted. The process that deletes them may have died.
    pub fn has_unswept(&self) -> bool {
        self.counts[Gauge::UnsweptSubjects] > 0
    }

    /// Whether the counts may differ from the subjects, versions and schemas that the API lists.
    pub fn is_doubtful(&self) -> bool {
        self.needs_recount || self.has_unswept()
    }

    /// Publishes the counts of subjects, versions and schemas as metrics.
    pub fn record(&self) {
        let schemas = SchemaType::ALL.iter().map(|&of| (Metric::Schemas, of.name(), Gauge::of(of)));
        for (metric, label, gauge) in schemas.chain([
            (Metric::Subjects, "live", Gauge::Subjects),
            (Metric::Subjects, "deleted", Gauge::DeletedSubjects),
            (Metric::Versions, "live", Gauge::Versions),
            (Metric::Versions, "deleted", Gauge::DeletedVersions),
        ]) {
            metric.record_whole(&[Label::Name(label)], self.get(gauge));
        }
        Metric::CountsAsOf.record_whole(&[], self.as_of.unwrap_or(0) / 1_000);
        Metric::CountsNeedRecount.record_whole(&[], self.is_doubtful().into());
    }

    /// Adds up the table items over which the counts are spread, and works out whether the totals need a recount.
    pub(crate) fn of<'a>(items: impl IntoIterator<Item = &'a Item>) -> Result<Self, StoreError> {
        let mut table_counts = Self::default();
        let mut is_exact = false;
        let mut has_old_shard = false;
        for item in items {
            is_exact |= Attributes::of(item).flag(EXACT)?;
            has_old_shard |= is_old_shard(item);
            table_counts.counts += counts_in(item)?;
            table_counts.as_of = table_counts.as_of.max(Attributes::of(item).optional_number(WRITTEN)?);
        }
        table_counts.needs_recount =
            !is_exact || has_old_shard || Gauge::ALL.iter().any(|&gauge| table_counts.counts[gauge] < 0);
        Ok(table_counts)
    }
}

/// Whether an item is a counter of release 0.1.0. Those are unreliable: its processes add to them some time after their
/// commits, or never if they die.
fn is_old_shard(item: &Item) -> bool {
    item.sort_key() == Key::OldCounts(0).sk()
}

fn counts_in(item: &Item) -> Result<Counts, StoreError> {
    let mut counts = Counts::default();
    for &gauge in Gauge::ALL {
        let value = item.get(gauge.name()).unwrap_or(Value::Number(0));
        let count = if let Value::Number(count) = value { count.try_into().ok() } else { None };
        counts[gauge] = count.ok_or_else(|| wrong(gauge.name(), Some(value)))?;
    }
    Ok(counts)
}

/// Returns the keys of all items in which the counts of subjects, versions and schemas can be stored.
pub(crate) fn keys() -> impl Iterator<Item = Key> {
    (0..=u8::MAX).map(Key::TableCounts).chain((0..SHARDS).map(Key::OldCounts)).chain([Key::CountsBase])
}

/// Returns the write of the `CountsBase` item for a new table. It marks the counts, which are all 0, as exact.
pub(crate) fn first_base() -> Change {
    Change::Put(vec![(EXACT, Value::Flag(true))])
}

impl Plan {
    /// Adds the write that updates the stored counts of subjects, versions and schemas. A transaction that changes no
    /// count and touches no schema item gets no such write.
    pub(crate) fn count(&mut self, now_millis: u64) {
        let counts = self.counts;
        // An import may replace an id by another of the same language. The revision still has to tell a recount of it.
        if counts == Counts::default() && !self.actions.iter().any(|action| matches!(action.key, Key::Schema(..))) {
            return;
        }
        let counter = self.actions.iter().find_map(|action| match action {
            Action { change: Change::Check, .. } => None,
            Action { key: Key::Head(subject) | Key::Version(subject, _), .. } => Some(counter_of(subject)),
            Action { .. } => None,
        });
        let changes = Gauge::ALL.iter().filter(|&&gauge| counts[gauge] != 0);
        let changes = changes.map(|&gauge| Edit::Add(gauge.name(), counts[gauge]));
        let edits = changes.chain([Edit::Add(REVISION, 1), Edit::Set(WRITTEN, number(now_millis))]).collect();
        self.push(Key::TableCounts(counter.unwrap_or_default()), Change::Update(edits), Vec::new());
    }
}

impl Store {
    /// Remembers in this process whether a commit has changed the counts of subjects, versions or schemas, and adds the
    /// schemas that it has removed to their metric. `counts` is the change.
    pub(crate) fn count_commit(&self, counts: Counts) {
        if counts != Counts::default() {
            self.shared.has_counted.store(true, Relaxed);
        }
        for &of in SchemaType::ALL.iter().filter(|&&of| counts[Gauge::of(of)] < 0) {
            Metric::RemovedSchemas.record_whole(&[Label::Name(of.name())], counts[Gauge::of(of)].unsigned_abs());
        }
    }

    /// Whether this process has changed a count of subjects, versions or schemas since the last call of this method.
    pub fn take_counts_change(&self) -> bool {
        self.shared.has_counted.swap(false, Relaxed)
    }

    /// Reads the stored counts of subjects, versions and schemas. That takes one round trip, or two if none are stored.
    pub async fn table_counts(&self) -> Result<TableCounts, StoreError> {
        let partitions = self.counts_partitions().await?;
        let mut table_counts = TableCounts::of(partitions.iter().flatten())?;
        // A table without a layout is empty, and gets its base item with its first write.
        if partitions.iter().all(Vec::is_empty) && self.get(&Key::Layout).await?.is_none() {
            table_counts.needs_recount = false;
        }
        Ok(table_counts)
    }

    async fn counts_partitions(&self) -> Result<Vec<Vec<Item>>, StoreError> {
        try_join_all((0..SHARDS).map(|shard| self.query(Range::all(counts_pk(shard), "")))).await
    }
}
