//! The census: how many subjects, versions and schemas the table has (`docs/operate/monitoring.md`).
//!
//! A counter in every transaction would make all writers conflict. So a commit only adds its change in memory, and the entry point
//! of the process saves the sum to one of several items. No answer about a schema depends on them.

mod counts;

pub use counts::{Counts, Gauge};

use crate::attributes::{Attributes, number, wrong};
use crate::items::version::WRITTEN;
use crate::key::{Key, SHARDS};
use crate::layout::COUNTED;
use crate::table::{Change, Edit, Fault, Item, Value, Write};
use crate::{Deadline, Store, StoreError, TimeLimit};
use registrar_metrics::{Label, Metric};
use registrar_model::SchemaType;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

const RECOUNTED: &str = "rc";

/// The numbers of all contexts together. Times are milliseconds since the epoch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Census {
    /// The numbers.
    pub counts: Counts,
    /// The time of the last change that they include; `None` if nothing was counted yet.
    pub as_of: Option<u64>,
    /// The time of the last recount.
    recounted: Option<u64>,
    /// Whether the numbers are known to be wrong: the table is older than its census, or a number is below 0.
    pub needs_recount: bool,
}

impl Census {
    /// Returns a number, or 0 if it is below that.
    pub fn get(&self, gauge: Gauge) -> u64 {
        self.counts[gauge].try_into().unwrap_or(0)
    }

    /// Records the numbers as metrics.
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
        Metric::CensusAsOf.record_whole(&[], self.as_of.unwrap_or(0) / 1_000);
    }

    fn add_shard(&mut self, item: &Item) -> Result<(), StoreError> {
        let (item, mut counts) = (Attributes::of(item), Counts::default());
        for &gauge in Gauge::ALL {
            let value = item.get(gauge.name()).unwrap_or(Value::Number(0));
            let count = if let Value::Number(count) = value { count.try_into().ok() } else { None };
            counts[gauge] = count.ok_or_else(|| wrong(gauge.name(), Some(value)))?;
        }
        self.counts += counts;
        self.as_of = self.as_of.max(item.optional_number(WRITTEN)?);
        self.recounted = self.recounted.max(item.optional_number(RECOUNTED)?);
        Ok(())
    }
}

/// The changes of this process that the table does not have yet.
#[derive(Debug, Default)]
pub(crate) struct Unsaved {
    counts: Mutex<Counts>,
    /// A read during a save would miss the changes that are on their way.
    turn: futures_util::lock::Mutex<()>,
}

pub(crate) fn shards() -> impl Iterator<Item = Key> {
    (0..SHARDS).map(Key::Census)
}

impl Store {
    fn unsaved(&self) -> MutexGuard<'_, Counts> {
        self.shared.unsaved.counts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn count_commit(&self, counts: Counts) {
        *self.unsaved() += counts;
        for &of in SchemaType::ALL.iter().filter(|&&of| counts[Gauge::of(of)] < 0) {
            Metric::RemovedSchemas.record_whole(&[Label::Name(of.name())], counts[Gauge::of(of)].unsigned_abs());
        }
    }

    /// Reads the census, with the unsaved changes of this process. One round trip.
    pub async fn census(&self) -> Result<Census, StoreError> {
        let _turn = self.retry_budget().within("read the census", self.shared.unsaved.turn.lock()).await?;
        let counts = *self.unsaved();
        let as_of = (counts != Counts::default()).then(|| self.runtime().now_millis());
        let (mut census, mut began_late) = (Census { counts, as_of, ..Census::default() }, false);
        for found in self.fetch(shards().chain([Key::Layout])).await?.items {
            match found {
                (Key::Layout, Some(item)) => began_late = item.get(COUNTED).is_none(),
                (_, Some(item)) => census.add_shard(&item)?,
                (_, None) => {}
            }
        }
        census.needs_recount =
            (began_late && census.recounted.is_none()) || Gauge::ALL.iter().any(|&gauge| census.counts[gauge] < 0);
        Ok(census)
    }

    /// Saves the changes of this process with one write, or with none if there are none. Returns whether it has written. A failure
    /// is only logged: the changes themselves are committed.
    pub async fn save_census(&self, patience: Duration) -> bool {
        let store = self.for_request(&Deadline::new(TimeLimit::Within(patience)));
        let saved = store.retry_budget().within("save the census", store.add_to_shard()).await.flatten();
        saved.inspect_err(|error| tracing::warn!(%error, "the census may need a recount")).unwrap_or(false)
    }

    /// Sends the addition once, since a second send after a lost answer could count twice.
    async fn add_to_shard(&self) -> Result<bool, StoreError> {
        let _turn = self.shared.unsaved.turn.lock().await;
        let counts = std::mem::take(&mut *self.unsaved());
        if counts == Counts::default() {
            return Ok(false);
        }
        let edits = Gauge::ALL.iter().map(|&gauge| Edit::Add(gauge.name(), counts[gauge]));
        let change = Change::Update(edits.chain([Edit::Set(WRITTEN, number(self.runtime().now_millis()))]).collect());
        let address = Key::Census(self.runtime().entropy.next().to_le_bytes()[0] % SHARDS).address();
        match self.shared.table.update(&Arc::new(Write { address, change, tests: Vec::new() })).await {
            Ok(_) => Ok(true),
            Err(Fault::Lost(why)) => Err(StoreError::OutcomeUnknown(why)),
            Err(fault) => {
                tracing::warn!(?fault, "the census was not saved; the next save includes these changes");
                *self.unsaved() += counts;
                Ok(false)
            }
        }
    }

    /// Replaces the census by the numbers of a [`Verification`](crate::Verification).
    pub async fn reset_census(&self, counts: Counts) -> Result<(), StoreError> {
        let times = [WRITTEN, RECOUNTED].map(|name| (name, number(self.runtime().now_millis())));
        let mut first = Gauge::ALL.iter().map(|&gauge| (gauge.name(), number(counts[gauge]))).chain(times).collect();
        // The other shards become empty.
        let put = |key: Key| Write {
            address: key.address(),
            change: Change::Put(std::mem::take(&mut first)),
            tests: Vec::new(),
        };
        self.send_writes(shards().map(put).collect()).await?;
        *self.unsaved() = Counts::default();
        Ok(())
    }
}
