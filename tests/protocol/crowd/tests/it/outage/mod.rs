//! A table that fails, hangs or throttles, in simulated time (`docs/operate/run-books.md#outages`).

#![cfg(test)]

mod log;
mod overload;
mod pool;
mod promises;
mod seeded;

use bytes::Bytes;
use http::{Request, Response};
use pool::{PooledTable, Slowness};
use registrar_crowd::paused_runtime;
use registrar_embedded::MemoryTable;
use registrar_harness::TestKey;
use registrar_http::{AccessMode, HttpOptions, HttpService, ResponseCacheOptions, service};
use registrar_registry::{Registry, Settings};
use registrar_store::table::{AttemptError, ObservedTable, Observer, Operation, Table, TableCall};
use registrar_store::{Concurrency, RefusalCause, Store, StoreError};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::{Instant, sleep};

const OWNER: TestKey = TestKey::new(1, 1);
const CLIENT: TestKey = TestKey::new(2, 2);
const ROUND_TRIP: Duration = Duration::from_millis(5);
const SECOND: Duration = Duration::from_secs(1);
const OUTAGES: [Failing; 4] = [Failing::Errors, Failing::Hangs, Failing::Throttles, Failing::ExpiredCredentials];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Failing {
    #[default]
    Not,
    /// A call takes effect, and its response is lost.
    Errors,
    Hangs,
    Throttles,
    ExpiredCredentials,
    Denied,
    ThrottlesOnly(Operation),
    ThrottlesFirst(usize),
    LosesOnly(Operation),
    HangsOnly(Operation),
}

/// The way of one process to the table: how it fails, and how many calls have taken it since that was set.
#[derive(Clone, Debug, Default)]
struct Network(Arc<Mutex<(Failing, usize)>>);

impl Network {
    fn set(&self, failing: Failing) {
        *self.0.lock().unwrap() = (failing, 0);
    }

    fn calls(&self) -> usize {
        self.0.lock().unwrap().1
    }
}

impl Observer for Network {
    fn around<'a, T: Send + 'a>(&'a self, operation: Operation, call: TableCall<'a, T>) -> TableCall<'a, T> {
        Box::pin(async move {
            self.0.lock().unwrap().1 += 1;
            let number = self.calls();
            sleep(ROUND_TRIP).await;
            let failing = self.0.lock().unwrap().0;
            if [Failing::Hangs, Failing::HangsOnly(operation)].contains(&failing) {
                // The time limit of the SDK.
                sleep(5 * SECOND).await;
                Err(AttemptError::Lost("timed out".to_owned()))
            } else if failing == Failing::ExpiredCredentials {
                Err(StoreError::Refused(RefusalCause::ExpiredCredentials, "expired".to_owned()).into())
            } else if failing == Failing::Denied {
                Err(StoreError::Refused(RefusalCause::Denied, "denied".to_owned()).into())
            } else if [Failing::Throttles, Failing::ThrottlesOnly(operation)].contains(&failing)
                || matches!(failing, Failing::ThrottlesFirst(calls) if number <= calls)
            {
                Err(AttemptError::Busy("throttled".to_owned()))
            } else if [Failing::Errors, Failing::LosesOnly(operation)].contains(&failing) {
                call.await.and(Err(AttemptError::Lost("InternalServerError".to_owned())))
            } else {
                call.await
            }
        })
    }
}

fn options() -> HttpOptions {
    let response_cache =
        ResponseCacheOptions { bytes: 8 << 20, outage: Duration::from_hours(1), ..ResponseCacheOptions::default() };
    let mut options = HttpOptions { response_cache, ..HttpOptions::default() };
    options.auth.mode = Some(AccessMode::Keys);
    options
}

/// A table with two keys, and a process that meets no faults and caches nothing.
struct Scene {
    table: Arc<PooledTable>,
    /// Stops the probes of servers.
    is_paused: Arc<AtomicBool>,
    network: Network,
    other: HttpService,
}

impl Scene {
    async fn new(seed: u64) -> Self {
        let table: Arc<dyn Table> = Arc::new(MemoryTable::new().unwrap());
        let registry = Registry::new(Store::new(Arc::clone(&table), paused_runtime(seed)), Settings::default());
        registry.store().check_layout(true).await.unwrap();
        registry.create_key(&OWNER.item(&["administrator"])).await.unwrap();
        registry.create_key(&CLIENT.item(&["developer"])).await.unwrap();
        let other = service(registry, HttpOptions { response_cache: ResponseCacheOptions::default(), ..options() });
        other.prepare().await;
        let network = Network::default();
        let table = Arc::new(ObservedTable { table, observer: network.clone() });
        Self { table: Arc::new(PooledTable::new(table)), is_paused: Arc::default(), network, other }
    }

    /// A process that does nothing between requests.
    async fn function(&self, options: HttpOptions) -> HttpService {
        self.process(options, Concurrency::OneRequest).await
    }

    async fn process(&self, options: HttpOptions, concurrency: Concurrency) -> HttpService {
        let store = Store::new(Arc::<PooledTable>::clone(&self.table), self.other.registry().store().runtime().clone())
            .with_outage_watch("schemas", concurrency);
        store.check_layout(false).await.unwrap();
        let process = service(Registry::new(store, Settings::default()), options);
        process.prepare().await;
        process
    }

    /// A process that probes by itself, as `serve` does.
    async fn server(&self, options: HttpOptions) -> HttpService {
        let process = self.process(options, Concurrency::ManyRequests).await;
        let store = process.registry().store().clone();
        let is_paused = Arc::clone(&self.is_paused);
        tokio::spawn(async move {
            loop {
                sleep(SECOND).await;
                if is_paused.load(Ordering::Relaxed) {
                    continue;
                }
                let store = store.clone();
                tokio::spawn(async move { store.probe_if_failing().await });
            }
        });
        process
    }
}

/// A request for a schema that is compatible with all others.
fn posting(path: &str, mark: impl std::fmt::Display) -> String {
    let schema = serde_json::json!({ "type": "record", "name": "R", "doc": mark.to_string(), "fields": [] });
    format!("POST {path} {}", serde_json::json!({ "schema": schema.to_string() }))
}

/// Sends `METHOD PATH BODY`.
async fn ask(process: &HttpService, key: TestKey, line: &str) -> Response<Bytes> {
    process.respond(request(key, line).map(Bytes::from)).await
}

/// As [`ask`], through the entry of `serve`, which has the queue of new requests.
async fn ask_server(process: &HttpService, key: TestKey, line: &str) -> Response<Bytes> {
    let received = process.receive(request(key, line), std::future::pending(), async || {}).await.unwrap();
    let (Ok(response) | Err(response)) =
        Box::pin(process.within_time_limit(received, |received| process.respond_to_received(received))).await;
    response
}

fn request(key: TestKey, line: &str) -> Request<String> {
    let mut words = line.splitn(3, ' ');
    let request =
        Request::builder().method(words.next().unwrap()).uri(words.next().unwrap()).header("x-api-key", key.header());
    request.body(words.next().unwrap_or_default().to_owned()).unwrap()
}

async fn must(process: &HttpService, key: TestKey, line: &str) -> Response<Bytes> {
    let response = ask(process, key, line).await;
    assert!(response.status().is_success() && !is_stale(&response), "{line}: {response:?}");
    response
}

fn is_stale(response: &Response<Bytes>) -> bool {
    response.headers().contains_key("age")
}

fn text(response: &Response<Bytes>) -> &str {
    std::str::from_utf8(response.body()).unwrap()
}
