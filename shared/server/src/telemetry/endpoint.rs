//! `GET /metrics` on an address of its own, which has no other route.

use super::confluent::{self, TrafficWindow};
use super::prometheus::Prometheus;
use crate::connection::Acceptor;
use crate::serve::ACCEPT_PAUSE;
use hyper::body::Incoming;
use hyper::header::CONTENT_TYPE;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode, http};
use hyper_util::rt::TokioIo;
use registrar_metrics::Metric;
use registrar_settings::Values;
use registrar_store::{Deadline, Store, TableCounts, TimeLimit};
use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore};

const MEDIA_TYPE: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";
/// The most connections of scrapers at a time. Further ones wait, so they cannot take the file descriptors of clients.
const CONNECTIONS: usize = 32;
const CONNECTION_TIME: Duration = Duration::from_secs(10);
/// How long a scrape of `/metrics` waits for the table to return the counts of subjects, versions and schemas. It is
/// short, because the other metrics matter most while the table does not answer.
const COUNTS_TIME: TimeLimit = TimeLimit::Within(Duration::from_secs(2));
/// How long scrapes of `/metrics` reuse the counts of subjects, versions and schemas that were read from the table.
/// Scrapers need no credentials, so their reads of the table must be limited.
const COUNTS_AGE: Duration = Duration::from_secs(1);

/// The listener for `GET /metrics`, with the recorder of the metrics. It is bound before the table is open.
pub(crate) struct MetricsEndpoint {
    listener: TcpListener,
    recorder: Arc<Prometheus>,
}

/// The sources of the response to `GET /metrics`, and the state that one scrape leaves for the next.
struct Exposition {
    recorder: Arc<Prometheus>,
    store: Store,
    acceptor: Acceptor,
    may_write: bool,
    window: TrafficWindow,
    /// The counts of subjects, versions and schemas that were last read from the table; `None` until a read succeeds.
    table_counts: Option<TableCounts>,
    next_read: Instant,
}

impl MetricsEndpoint {
    pub(super) async fn bind(address: &str, values: &Values) -> Result<Self, String> {
        let failed = |error| format!("cannot listen for metrics on {address}: {error}");
        let listener = TcpListener::bind(address).await.map_err(failed)?;
        let url = format!("http://{}/metrics", listener.local_addr().map_err(failed)?);
        let recorder = Arc::new(Prometheus::new(values));
        registrar_metrics::install(recorder.clone())?;
        tracing::info!(url, "serving metrics");
        Ok(Self { listener, recorder })
    }

    /// Accepts connections and answers `GET /metrics` on them, until the process ends.
    pub(crate) async fn serve(self, store: Store, acceptor: Acceptor, may_write: bool) {
        let Self { listener, recorder } = self;
        let window = TrafficWindow::new(recorder.traffic.read());
        let next_read = Instant::now();
        let exposition = Arc::new(Mutex::new(Exposition {
            recorder,
            store,
            acceptor,
            may_write,
            window,
            table_counts: None,
            next_read,
        }));
        let places = Arc::new(Semaphore::new(CONNECTIONS));
        while let Ok(place) = Arc::clone(&places).acquire_owned().await {
            match listener.accept().await {
                Ok((stream, _)) => drop(tokio::spawn(connect(stream, Arc::clone(&exposition), place))),
                Err(error) => {
                    tracing::warn!(%error, "could not accept a scraper");
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            }
        }
    }
}

async fn connect(stream: TcpStream, exposition: Arc<Mutex<Exposition>>, _place: OwnedSemaphorePermit) {
    let service = service_fn(move |request| respond(request, Arc::clone(&exposition)));
    let connection = http1::Builder::new().keep_alive(false).serve_connection(TokioIo::new(stream), service);
    let outcome = tokio::time::timeout(CONNECTION_TIME, connection).await;
    tracing::debug!(?outcome, "a scrape ended");
}

async fn respond(request: Request<Incoming>, exposition: Arc<Mutex<Exposition>>) -> http::Result<Response<String>> {
    if !matches!(*request.method(), Method::GET | Method::HEAD) || request.uri().path() != "/metrics" {
        return Response::builder()
            .status(StatusCode::NOT_FOUND)
            .body("This address has only GET /metrics\n".to_owned());
    }
    let mut exposition = exposition.lock().await;
    exposition.read_counts().await;
    match exposition.text() {
        Ok(text) => Response::builder().header(CONTENT_TYPE, MEDIA_TYPE).body(text),
        Err(error) => Response::builder().status(StatusCode::INTERNAL_SERVER_ERROR).body(error.to_string()),
    }
}

impl Exposition {
    async fn read_counts(&mut self) {
        if Instant::now() < self.next_read || self.store.is_down() {
            return;
        }
        match self.store.for_request(&Deadline::new(COUNTS_TIME)).table_counts().await {
            Ok(table_counts) => self.table_counts.insert(table_counts).record(),
            Err(error) => tracing::warn!(%error, "the gauges keep their last values"),
        }
        self.next_read = Instant::now() + COUNTS_AGE;
    }

    fn text(&mut self) -> Result<String, fmt::Error> {
        let mut out = String::new();
        confluent::write_node(&mut out, self.may_write, self.acceptor.open_connections())?;
        if let Some(table_counts) = &self.table_counts {
            confluent::write_counts(&mut out, table_counts)?;
        }
        confluent::write_by_type(&mut out, "schemas_deleted", "Schemas that this server has removed.", |of| {
            self.recorder.count(Metric::RemovedSchemas, of.name())
        })?;
        self.window.write(&mut out, self.recorder.traffic.read())?;
        self.recorder.write(&mut out)?;
        Ok(out)
    }
}
