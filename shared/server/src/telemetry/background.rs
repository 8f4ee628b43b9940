//! A background task that exports tracing spans at intervals, and once more when the server stops.

use registrar_http::Traces;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::JoinSet;

/// The longest wait for one export of spans in the background.
const PATIENCE: Duration = Duration::from_secs(5);

#[derive(Default)]
pub(crate) struct Background {
    /// Dropping this sender tells the background tasks to run a last round and stop.
    running: watch::Sender<()>,
    tasks: JoinSet<()>,
}

impl Background {
    pub(crate) fn start(traces: Option<Arc<Traces>>) -> Self {
        let mut background = Self::default();
        if let Some(traces) = traces {
            background.repeat(traces.interval(), traces, |traces| async move { traces.export(PATIENCE).await });
        }
        background
    }

    fn repeat<T, F>(&mut self, interval: Duration, input: T, work: fn(T) -> F)
    where
        T: Clone + Send + 'static,
        F: Future + Send + 'static,
    {
        let mut running = self.running.subscribe();
        self.tasks.spawn(async move {
            while tokio::time::timeout(interval, running.changed()).await.is_err() {
                work(input.clone()).await;
            }
            work(input).await;
        });
    }

    /// Stops the background tasks, and waits until each has done its work a last time.
    pub(crate) async fn finish(self) {
        drop(self.running);
        self.tasks.join_all().await;
    }
}
