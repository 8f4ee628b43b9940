//! Logs each call to the table, whether that is DynamoDB or the embedded database, if `RUST_LOG=registrar_store=trace`
//! is set.

use registrar_store::table::{ObservedTable, Observer, Operation, Table, TableCall};
use std::sync::Arc;
use std::time::Instant;
use tracing::Level;

const TARGET: &str = "registrar_store";

/// Wraps `table` so that each call is logged, if the level `trace` is on for those calls. Otherwise returns `table`.
pub(crate) fn traced(table: Arc<dyn Table>) -> Arc<dyn Table> {
    if !tracing::enabled!(target: TARGET, Level::TRACE) {
        return table;
    }
    Arc::new(ObservedTable { table, observer: Trace { opened: Instant::now() } })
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
