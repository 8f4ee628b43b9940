//! Gives each exporter that has work a thread of its own, so that a slow destination delays no other and parsing delays
//! no request.

use crate::clients::CachedDestination;
use crate::worker::{LEASES, WorkerContext, due};
use futures_util::future::BoxFuture;
use registrar_delivery::{Consumer, DeliveryError, Lease, NextPoll};
use registrar_net::{ClientOptions, HttpsClient, Trust, read_roots};
use registrar_registry::Registry;
use registrar_settings::{Values, declared};
use registrar_store::{ExporterItem, ExporterProgress, Store, StoreError};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::sync::{Mutex, oneshot};
use tokio::time::{Instant, timeout_at};

const CALL_TIME: Duration = Duration::from_secs(20);
/// The pause before an exporter's worker thread is started again, if it has failed or another process runs that
/// exporter.
const LATER: Duration = Duration::from_secs(5);
/// The longest wait for running worker threads, before the supervisor looks again for exporters that have work.
const MAX_WAIT_FOR_WORKERS: Duration = Duration::from_secs(5);
/// The stack size of an exporter's worker thread. It is the usual size of a main thread, on which the `import` command
/// runs the same code.
const STACK_BYTES: usize = 8 << 20;

/// The consumer of the change feed that runs all exporters of a registry.
pub struct Exporters {
    context: Arc<WorkerContext>,
    /// The state that this process has for each exporter, such as its lease and worker thread. The key is the
    /// exporter's instance number, which tells it from a deleted exporter of the same name.
    slots: Mutex<BTreeMap<u64, ExporterSlot>>,
}

/// This process's state for one exporter: its lease, its destination's client, and its worker thread if one runs.
struct ExporterSlot {
    lease: Arc<Lease>,
    destination: Arc<CachedDestination>,
    /// Receives the outcome of the exporter's worker thread, or is `None` if no thread runs. Dropping the receiver
    /// stops the thread's work.
    worker: Option<oneshot::Receiver<Result<bool, StoreError>>>,
    not_before: Instant,
}

impl Exporters {
    /// Creates the consumer that runs the exporters, or returns `None` if the settings allow no destination. `is_alone`
    /// says that no other process uses the same data, so that no lease is needed.
    pub fn new(registry: &Registry, values: &Values, is_alone: bool) -> Result<Option<Self>, String> {
        if registry.settings().exporter_destinations.is_empty() {
            return Ok(None);
        }
        let roots = values.get(&declared::REGISTRAR_EXPORTER_CA_FILE).map(|file| read_roots(Path::new(&file)));
        let https = HttpsClient::new(ClientOptions::new(Trust::from(roots.transpose()?), CALL_TIME));
        let https = https.with_ca_setting(declared::REGISTRAR_EXPORTER_CA_FILE.name());
        let cluster_id = values.get(&declared::REGISTRAR_CLUSTER_ID);
        let context = WorkerContext { registry: registry.clone(), https, cluster_id, is_alone };
        Ok(Some(Self { context: context.into(), slots: Mutex::default() }))
    }

    /// Starts a worker thread for each exporter that has work due, and removes what a deleted exporter has left in the
    /// table. It waits a few seconds at most for running threads, and returns when it should be called again.
    async fn supervise(&self, store: &Store) -> Result<NextPoll, StoreError> {
        let mut slots = self.slots.lock().await;
        let notified = store.notifier().listen();
        slots.values_mut().for_each(ExporterSlot::reap_finished_worker);

        // Progress is read before the exporters, so progress without an exporter belongs to a deleted one.
        let mut progress_by_instance: BTreeMap<_, _> =
            store.all_exporter_progress().await?.into_iter().map(|progress| (progress.instance, progress)).collect();
        let exporters = store.exporters().await?;
        let feed = store.feed().await?;
        slots.retain(|instance, slot| {
            slot.worker.is_some() || exporters.iter().any(|exporter| exporter.instance == *instance)
        });

        let mut waits = Vec::new();
        for exporter in &exporters {
            let progress = progress_by_instance.remove(&exporter.instance).unwrap_or_else(ExporterProgress::default);
            let slot = slots.entry(exporter.instance).or_insert_with(|| self.new_slot(exporter.instance));
            let Some(due_in) = due(exporter, &progress, feed, store.runtime().now_millis()) else { continue };
            if slot.worker.is_some() {
                continue;
            }

            let wait = due_in.max(slot.not_before.saturating_duration_since(Instant::now()));
            if wait.is_zero() {
                self.start_worker(exporter, slot);
            } else {
                waits.push(wait);
            }
        }

        if let Some(deleted_instance) = progress_by_instance.into_keys().find(|instance| !slots.contains_key(instance))
        {
            store.remove_progress(LEASES, &deleted_instance.to_string()).await?;
            store.sweep_exporter(deleted_instance).await?;
            return Ok(NextPoll::Again);
        }

        let shortest_wait = waits.into_iter().min();
        if slots.values().all(|slot| slot.worker.is_none()) {
            return Ok(shortest_wait.map_or(NextPoll::Idle, NextPoll::After));
        }

        // Lambda would freeze a running worker if its function became idle, so this waits here. Each worker notifies
        // when it ends.
        let timeout = shortest_wait.unwrap_or(MAX_WAIT_FOR_WORKERS).min(MAX_WAIT_FOR_WORKERS);
        store.wait_for(notified, timeout).await;
        Ok(NextPoll::Again)
    }

    fn new_slot(&self, instance: u64) -> ExporterSlot {
        let lease = Lease::new(LEASES, &instance.to_string(), self.context.is_alone);
        ExporterSlot { lease: lease.into(), destination: Arc::default(), worker: None, not_before: Instant::now() }
    }

    /// Starts a thread that works on one exporter. It is no tokio task, because the futures of the import cannot move
    /// between threads.
    fn start_worker(&self, exporter: &ExporterItem, slot: &mut ExporterSlot) {
        let context = Arc::clone(&self.context);
        let lease = Arc::clone(&slot.lease);
        let runtime = Handle::current();
        let name = exporter.name.clone();
        let instance = exporter.instance;
        let destination = Arc::clone(&slot.destination);
        let (mut sender, receiver) = oneshot::channel();
        let work = move || {
            let outcome = runtime.block_on(async {
                tokio::select! {
                    biased;
                    () = sender.closed() => Ok(true),
                    outcome = Box::pin(context.work(&name, instance, &lease, &destination)) => outcome,
                }
            });
            // Nobody listens if the process ends.
            _ = sender.send(outcome);
            context.registry.store().notifier().notify();
        };
        match std::thread::Builder::new().name("exporter".to_owned()).stack_size(STACK_BYTES).spawn(work) {
            Ok(_) => slot.worker = Some(receiver),
            Err(error) => slot.postpone(Some(&error.to_string())),
        }
    }
}

impl ExporterSlot {
    /// Collects the outcome of the exporter's worker thread, if that has ended. After a failure, or if another process
    /// runs the exporter, the next start is postponed.
    fn reap_finished_worker(&mut self) {
        match self.worker.as_mut().map(oneshot::Receiver::try_recv) {
            None | Some(Err(oneshot::error::TryRecvError::Empty)) => {}
            Some(outcome) => self.ended(outcome.ok()),
        }
    }

    fn ended(&mut self, outcome: Option<Result<bool, StoreError>>) {
        self.worker = None;
        match outcome {
            Some(Ok(true)) => {}
            Some(Ok(false)) => self.postpone(None),
            Some(Err(error)) => self.postpone(Some(&error.to_string())),
            None => self.postpone(Some("its thread has panicked")),
        }
    }

    fn postpone(&mut self, error: Option<&str>) {
        if let Some(error) = error {
            tracing::warn!(error, "the work of an exporter has failed, and is repeated");
        }
        self.not_before = Instant::now() + LATER;
    }
}

impl Consumer for Exporters {
    fn name(&self) -> String {
        "exporters".to_owned()
    }

    fn step<'a>(&'a self, store: &'a Store) -> BoxFuture<'a, Result<NextPoll, DeliveryError>> {
        Box::pin(async move { Ok(self.supervise(store).await?) })
    }

    fn finish(&self, deadline: Instant) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            for slot in self.slots.lock().await.values_mut() {
                let Some(worker) = slot.worker.take() else { continue };
                match timeout_at(deadline, worker).await {
                    Ok(outcome) => slot.ended(outcome.ok()),
                    Err(_) => slot.postpone(Some("its step was stopped, because the invocation ends")),
                }
            }
        })
    }
}
