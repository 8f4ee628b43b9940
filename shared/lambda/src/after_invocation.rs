//! The work at the end of each Lambda invocation: storing the records of schema fetches, and sending metrics and
//! traces. Lambda freezes an instance after its response, so nothing can wait for the background.

use crate::embedded_metrics::EmbeddedMetrics;
use registrar_http::{HttpService, Traces};
use registrar_store::{Deadline, Store, TimeLimit};
use std::sync::Arc;
use std::time::Duration;

/// The time limit for each of three tasks at the end of an invocation: storing usage records, reading the table's
/// counts, and exporting spans. Together they fit into `time::RESERVE`.
const PATIENCE: Duration = Duration::from_millis(500);

pub(crate) struct AfterInvocation {
    pub(crate) metrics: Option<Arc<EmbeddedMetrics>>,
    pub(crate) traces: Option<Arc<Traces>>,
}

impl AfterInvocation {
    /// Ends an invocation. It stores the records of schema fetches and refused requests, and sends metrics and spans.
    /// If a commit has changed the counts of subjects and schemas, the metrics include them. No failure changes the
    /// response.
    pub(crate) async fn run(&self, store: &Store, service: &HttpService) {
        if tokio::time::timeout(PATIENCE, service.store_notes()).await.is_err() {
            tracing::warn!("fetches were not recorded in time; the next invocation repeats them");
        }
        if store.take_counts_change() && self.metrics.is_some() {
            match store.for_request(&Deadline::new(TimeLimit::Within(PATIENCE))).table_counts().await {
                Ok(table_counts) => table_counts.record(),
                Err(error) => tracing::warn!(%error, "the gauges were not read"),
            }
        }
        if let Some(metrics) = &self.metrics {
            metrics.print(store.runtime().now_millis());
        }
        if let Some(traces) = &self.traces {
            traces.export(PATIENCE).await;
        }
    }
}
