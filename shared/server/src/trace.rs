//! Logs each call to the table, whether that is DynamoDB or the embedded database, if `RUST_LOG=registrar_store=trace`
//! is set. A read is also logged with the read units that DynamoDB bills for it.

use registrar_store::WriteClock;
use registrar_store::table::limits::item_bytes;
use registrar_store::table::{
    Consistency, Item, ObservedTable, Observer, Operation, Page, PrimaryKey, Range, ReadOutcome, ScanPage, Table,
    TableCall, Transaction, TransactionOutcome, Write,
};
use std::sync::Arc;
use std::time::Instant;
use tracing::Level;

const TARGET: &str = "registrar_store";
/// How many bytes of items one read unit of DynamoDB pays for.
const READ_UNIT_BYTES: usize = 4_096;

/// Wraps `table` so that each call is logged, if the level `trace` is on for those calls. Otherwise returns `table`.
pub(crate) fn traced(table: Arc<dyn Table>) -> Arc<dyn Table> {
    if !tracing::enabled!(target: TARGET, Level::TRACE) {
        return table;
    }
    Arc::new(ObservedTable { table: Arc::new(PricedTable(table)), observer: Trace { opened: Instant::now() } })
}

/// An observer that logs each call of the table, with its duration and its start since `opened`, in microseconds.
#[derive(Debug)]
struct Trace {
    opened: Instant,
}

impl Observer for Trace {
    fn around<'a, T: Send + 'a>(&'a self, operation: Operation, call: TableCall<'a, T>) -> TableCall<'a, T> {
        Box::pin(async move {
            let began = self.opened.elapsed().as_micros();
            // An embedded table answers at once, and calls side by side would look like a chain.
            tokio::task::yield_now().await;
            let response = call.await;
            let took = self.opened.elapsed().as_micros() - began;
            tracing::trace!(target: TARGET, operation = format!("{operation:?}"), began, took, "call");
            response
        })
    }
}

/// A table that logs the read units of each read. They are computed from the sizes of the items, so that a data folder
/// shows what the same requests would cost on DynamoDB.
#[derive(Debug)]
struct PricedTable(Arc<dyn Table>);

/// Logs the units of one call. Each of `sizes` is billed separately: an item that is read by its key, or a whole page.
/// DynamoDB halves the units of an eventually consistent read.
fn log_units(sizes: impl IntoIterator<Item = usize>, consistency: Consistency) {
    let units: usize = sizes.into_iter().map(|bytes| bytes.div_ceil(READ_UNIT_BYTES).max(1)).sum();
    tracing::trace!(target: TARGET, units, halved = consistency == Consistency::Eventual, "read");
}

impl Table for PricedTable {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        Box::pin(async move {
            let outcomes = self.0.read(addresses, consistency).await?;
            let size = |(address, outcome): (&PrimaryKey, &ReadOutcome)| match outcome {
                ReadOutcome::Item(item) => Some(item_bytes(&address.pk, item)),
                ReadOutcome::Absent => Some(0),
                ReadOutcome::Unread => None,
            };
            log_units(addresses.iter().zip(&outcomes).filter_map(size), consistency);
            Ok(outcomes)
        })
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        Box::pin(async move {
            let page = self.0.range(range, consistency).await?;
            log_units([page.items.iter().map(|item| item_bytes(&range.pk, item)).sum()], consistency);
            Ok(page)
        })
    }

    fn scan<'a>(&'a self, after: Option<&'a PrimaryKey>, limit: usize) -> TableCall<'a, ScanPage> {
        Box::pin(async move {
            let page = self.0.scan(after, limit).await?;
            log_units([page.items.iter().map(|(key, item)| item_bytes(&key.pk, item)).sum()], Consistency::Strong);
            Ok(page)
        })
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        self.0.commit(transaction)
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        self.0.update(write)
    }

    fn write_clock(&self) -> Option<&WriteClock> {
        self.0.write_clock()
    }

    fn reconnect(&self) {
        self.0.reconnect();
    }

    fn create(&self) -> TableCall<'_, ()> {
        self.0.create()
    }

    fn ready(&self) -> TableCall<'_, ()> {
        self.0.ready()
    }
}
