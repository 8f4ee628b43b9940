//! Corrects the stored totals of subjects, versions and schemas by scanning the table, while other processes may write.
//!
//! A scan is not a snapshot. But each commit that changes a total also changes one of the stored counters. So if the
//! counters are the same before and after a scan, its totals are exact. The difference is then stored as a correction
//! (the base item), which stays valid under later commits.

use super::tally::{RunningCounts, UntypedId};
use super::{Counts, EXACT, Gauge, counts_in, is_old_shard};
use crate::protocol::key::Key;
use crate::protocol::scan::SIDE_BY_SIDE;
use crate::schemas::fingerprint::TYPE;
use crate::table::attributes::{Attributes, number, text};
use crate::table::{Change, Condition, Edit, Item, TransactionOutcome, Value, Write};
use crate::versions::row::{ID, WRITTEN};
use crate::{Store, StoreError};
use futures_util::future::try_join_all;

/// How often a recount is tried while writers keep changing the counts. Each attempt scans the whole table.
const ATTEMPTS: usize = 5;

impl Store {
    /// Scans the table, and corrects the stored counts of subjects, versions and schemas. It needs no encryption key.
    ///
    /// # Errors
    /// [`StoreError::Exhausted`] if versions were registered or deleted during every scan. The counts are then
    /// unchanged.
    pub async fn recount(&self) -> Result<(), StoreError> {
        for _ in 0..ATTEMPTS {
            let before = self.for_step().counts_partitions().await?;
            let counted = self.count_items().await?;
            let store = self.for_step();
            if store.counts_partitions().await? == before
                && store.send_writes(store.correction(&before, counted)?).await? == TransactionOutcome::Committed
            {
                return Ok(());
            }
        }
        Err(StoreError::Exhausted(format!(
            "versions were registered or deleted during each of {ATTEMPTS} counts; try again when the registry is quiet"
        )))
    }

    async fn count_items(&self) -> Result<Counts, StoreError> {
        let mut tally = RunningCounts::default();
        self.scan_each(|address, item| tally.note(&address.pk, &item)).await?;
        for group in tally.untyped.chunks(SIDE_BY_SIDE) {
            for gauge in try_join_all(group.iter().map(|id| self.add_type(id))).await?.into_iter().flatten() {
                tally.counts[gauge] += 1;
            }
        }
        Ok(tally.counts)
    }

    /// Adds the missing schema type to an id's item, so that a later delete lowers the count of the right type. Returns
    /// the gauge of that type, or `None` if the id no longer exists.
    async fn add_type(&self, UntypedId { address, context, id }: &UntypedId) -> Result<Option<Gauge>, StoreError> {
        let store = self.for_step();
        let Some(schema_type) = store.schema_type(context, *id).await? else { return Ok(None) };
        let change = Change::Update(vec![Edit::Set(TYPE, text(schema_type.name()))]);
        store
            .write_each(vec![Write {
                address: address.clone(),
                change,
                conditions: vec![Condition::Is(ID, number(id.get()))],
            }])
            .await?;
        Ok(Some(Gauge::of(schema_type)))
    }

    /// Builds the writes that make the stored counts add up to `counted`. They also remove the counters of release
    /// 0.1.0, so that a later write by that release is noticed.
    fn correction(&self, partitions: &[Vec<Item>], mut counted: Counts) -> Result<Vec<Write>, StoreError> {
        let mut writes = Vec::new();
        for (partition, shard) in partitions.iter().zip(0..) {
            for item in partition.iter().filter(|item| item.sort_key() != Key::CountsBase.sk()) {
                if is_old_shard(item) {
                    let conditions = vec![Condition::Counts(WRITTEN, Attributes::of(item).count(WRITTEN)?)];
                    writes.push(Write { address: Key::OldCounts(shard).address(), change: Change::Delete, conditions });
                } else {
                    counted -= counts_in(item)?;
                }
            }
        }
        let numbers = Gauge::ALL.iter().map(|&gauge| (gauge.name(), number(counted[gauge])));
        let base =
            numbers.chain([(EXACT, Value::Flag(true)), (WRITTEN, number(self.runtime().now_millis()))]).collect();
        writes.push(Write { address: Key::CountsBase.address(), change: Change::Put(base), conditions: Vec::new() });
        Ok(writes)
    }
}
