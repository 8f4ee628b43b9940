//! Runs `registrar serve`: it opens the data, starts the background tasks, and serves HTTP/1.1 on one port until SIGINT
//! or SIGTERM.

use crate::connection::Acceptor;
use crate::key_file::parse_key_file;
use crate::long_work::{LongWork, ThreadScheduler};
use crate::memory_limit::memory_limit;
use crate::options::ServeOptions;
use crate::place::{DataLocation, OpenStore};
use crate::shutdown::Signals;
use crate::signing_key::GeneratedKey;
use crate::telemetry::Background;
use crate::tls::Tls;
use crate::{access, audit, changes, open_files, telemetry};
use futures_util::future::LocalBoxFuture;
use hyper_util::server::graceful::GracefulShutdown;
use registrar_embedded::{FULL_DISK, is_disk_full};
use registrar_http::{
    AccessMode, DiskCheck, FeedOptions, HttpOptions, HttpService, ServedPages, ServerSettings, service,
};
use registrar_identity::read_key_file;
use registrar_registry::Registry;
use registrar_settings::{Values, declared};
use registrar_store::{Keyring, Store};
use std::io::Write;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::task::JoinSet;

/// How long the server waits for running requests to finish, after a signal has told it to stop.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);
/// How long the server pauses after it has failed to accept a connection, which mostly means too many open files.
pub(crate) const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// Runs the registry's HTTP server until the process gets SIGINT or SIGTERM. An error is one line.
pub fn serve(options: ServeOptions) -> LocalBoxFuture<'static, Result<(), String>> {
    Box::pin(run(options))
}

/// Runs the server: it checks the settings, binds the port, opens the data, starts the background tasks, and accepts
/// connections until a signal asks for the end.
async fn run(options: ServeOptions) -> Result<(), String> {
    let ServeOptions { listen, place, key_file, audit_file, tls, mut settings, warnings, replaces_confluent } = options;
    prepare_settings(&mut settings, &warnings)?;
    settings.http.response_cache.bytes = settings.http.values.response_cache_bytes(memory_limit());
    let tls = tls.map(Tls::open).transpose()?.map(Arc::new);
    let keys = key_file.map(|file| read_keys(&file)).transpose()?.unwrap_or_default();
    let receivers = changes::receivers(&settings.http.values)?;

    let listener = TcpListener::bind(&listen).await.map_err(|error| format!("cannot listen on {listen}: {error}"))?;
    let address = listener.local_addr().map_err(|error| format!("cannot listen on {listen}: {error}"))?;
    let metrics = telemetry::listen(&settings.http.values).await?;
    let mut signals = Signals::new().map_err(|error| format!("cannot watch for signals: {error}"))?;

    let opened = tokio::select! {
        opened = place.open_to_serve(&mut settings, keys) => opened?,
        // The creation of a table may take any time.
        () = signals.wait() => return Ok(()),
    };

    let may_write = !opened.is_read_only && !settings.http.replica;
    adapt_options_to_data(&mut settings.http, &place, &opened, address, tls.is_some(), may_write).await?;
    if !may_write && !receivers.is_empty() {
        return Err("webhooks store their progress in the data, which this server may not write".to_owned());
    }

    spawn_store_tasks(&opened.store, &settings.http, audit_file, may_write)?;

    settings.registry.may_replace_another |= !settings.http.is_on_loopback || requires_keys(&settings.http, &place);
    let registry = Registry::new(opened.store, settings.registry).with_scheduler(Arc::new(ThreadScheduler));
    let long_work = start_threads_for_long_work(&settings.http, &place)?;
    let store = registry.store().clone();
    let service = service(registry, settings.http.clone());
    service.prepare().await;
    if may_write {
        changes::start(&service, &store, &settings.http.values, receivers, settings.http.is_alone).await?;
    }

    let usage_service = if may_write { start_usage_tasks(&service, &store, &settings.http).await } else { None };

    let acceptor = Acceptor::new(service, &settings.http, long_work);
    if let Some(metrics) = metrics {
        tokio::spawn(metrics.serve(store.clone(), acceptor.clone(), may_write));
    }
    let background = Background::start(settings.http.telemetry.traces);

    let scheme = if tls.is_some() { "https" } else { "http" };
    let note = if opened.is_read_only { " (read-only)" } else { "" };
    print_ready(&format!("{scheme}://{address}, data {place}{note}"), replaces_confluent);

    let shutdown = async {
        signals.wait().await;
        // Requests that wait for a change would otherwise delay the shutdown.
        store.notifier().close();
    };
    accept(listener, acceptor, tls, shutdown).await;

    if let Some(service) = &usage_service {
        crate::usage::finish(service).await;
    }
    background.finish().await;
    Ok(())
}

/// Logs the warnings about the settings, and checks and completes the settings that do not depend on the data.
fn prepare_settings(settings: &mut ServerSettings, warnings: &[String]) -> Result<(), String> {
    for warning in warnings {
        tracing::warn!("{warning}");
    }
    settings.http.telemetry.log_warning();
    settings.http.transport.max_connections = open_files::fit_connections(settings.http.transport.max_connections);
    if !settings.registry.key_providers.is_empty() {
        tracing::warn!(
            "the local key provider is for development and tests: REGISTRAR_LOCAL_KMS_SECRET opens every DEK"
        );
    }

    settings.http.auth.check_policy_file()?;
    settings.http.codecs.built_in = registrar_http_codecs::BUILT_IN;
    Ok(())
}

/// Sets the options that depend on the opened data: whether authentication is required, the web UI, and the feed.
async fn adapt_options_to_data(
    options: &mut HttpOptions,
    place: &DataLocation,
    opened: &OpenStore,
    address: SocketAddr,
    has_tls: bool,
    may_write: bool,
) -> Result<(), String> {
    access::warn_of_ignored_keys(&options.auth, &opened.store).await;
    options.auth.mode = Some(access::mode(&options.auth, &opened.store, address).await?);

    options.pages.served = pages(&options.values, place, opened.is_read_only, has_tls);
    options.is_on_loopback = address.ip().to_canonical().is_loopback();
    options.is_alone = !matches!(place, DataLocation::Table { .. });
    if let (DataLocation::Folder(folder), true) = (place, may_write) {
        options.disk =
            Some(DiskCheck { folder: folder.clone(), problem: |folder| is_disk_full(folder).then_some(FULL_DISK) });
    }
    options.feed = FeedOptions { holds_requests: true, is_read_only: !may_write };
    Ok(())
}

/// Returns whether a data folder is served with authentication, as it is on loopback behind a proxy.
fn requires_keys(options: &HttpOptions, place: &DataLocation) -> bool {
    matches!(place, DataLocation::Folder(_)) && options.auth.mode.is_some_and(|mode| mode != AccessMode::Anonymous)
}

fn start_threads_for_long_work(options: &HttpOptions, place: &DataLocation) -> Result<LongWork, String> {
    // Reads that queue for a thread may hold this many bytes, or else start over. A second read of an embedded
    // table costs little, but one of DynamoDB costs time and money.
    let read_bytes = if matches!(place, DataLocation::Table { .. }) { options.max_bytes_in_flight / 2 } else { 0 };
    LongWork::new(&options.transport, read_bytes).map_err(|error| format!("cannot start threads: {error}"))
}

/// Spawns those background tasks that this server needs: probing the table in an outage, removing expired items, and
/// copying audit events to a file. Fails if an audit file is given although the server may not write.
fn spawn_store_tasks(
    store: &Store,
    options: &HttpOptions,
    audit_file: Option<PathBuf>,
    may_write: bool,
) -> Result<(), String> {
    if store.has_outage_watch() {
        tokio::spawn(crate::dynamodb::keep_probing(store.clone()));
    }
    if may_write {
        tokio::spawn(audit::keep_expiring(store.clone()));
    }
    if let Some(file) = audit_file {
        if !may_write {
            return Err("--audit-file stores its progress in the data, which this server may not write".to_owned());
        }
        tokio::spawn(audit::keep_copying(store.clone(), file, options.audit.copy_delay_seconds));
    }
    Ok(())
}

/// Starts the tasks that maintain the records of schema fetches and of refused requests. Returns the service if it
/// has such records to store at the shutdown.
async fn start_usage_tasks(service: &HttpService, store: &Store, options: &HttpOptions) -> Option<HttpService> {
    let stores_usage = options.records_usage || options.stores_refusals;
    if stores_usage {
        tokio::spawn(crate::usage::keep_storing(service.clone()));
    }
    if !options.records_usage {
        if store.saw_fetch_record() {
            service.end_incomplete_usage().await;
        }
        tokio::spawn(crate::usage::keep_ending(service.clone()));
    }
    stores_usage.then(|| service.clone())
}

/// Prints to stdout that the server is listening, for scripts that wait for it. With `replaces_confluent`, it also
/// prints the line with which Confluent's server says so. A closed stdout is ignored.
fn print_ready(address_and_data: &str, replaces_confluent: bool) {
    let _ = writeln!(std::io::stdout(), "registrar {} listening on {address_and_data}", env!("CARGO_PKG_VERSION"));
    if replaces_confluent {
        let _ = writeln!(std::io::stdout(), "{}", crate::confluent::READY_LINE);
    }
}

fn pages(values: &Values, place: &DataLocation, is_read_only: bool, has_tls: bool) -> Option<ServedPages> {
    let key_file = values.get(&declared::REGISTRAR_UI_KEY_FILE).map(Into::into);
    let signing_key = Arc::new(GeneratedKey::of(key_file, place, is_read_only));
    values.get(&declared::REGISTRAR_UI).then_some(ServedPages {
        pages: registrar_pages::PAGES,
        signing_key,
        are_alone: false,
        has_tls,
    })
}

/// Reads and parses the file with the keys that encrypt and decrypt the sensitive metadata of schemas.
pub fn read_keys(file: &Path) -> Result<Keyring, String> {
    parse_key_file(&read_key_file(file)?).map_err(|error| format!("key file {}: {error}", file.display()))
}

/// Accepts connections until `shutdown` completes, and then gives the running requests some time to finish. TLS
/// handshakes are tasks of their own, so that a slow client delays no other.
pub(crate) async fn accept(
    listener: TcpListener,
    acceptor: Acceptor,
    tls: Option<Arc<Tls>>,
    shutdown: impl Future<Output = ()>,
) {
    let mut shutdown = std::pin::pin!(shutdown);
    let connections = GracefulShutdown::new();
    let mut handshakes = JoinSet::new();
    let mut failures = crate::handshakes::Failures::default();

    loop {
        tokio::select! {
            accepted = acceptor.next(&listener) => match (accepted, &tls) {
                (Ok(client), None) => acceptor.connect(client, &connections),
                (Ok(client), Some(tls)) => {
                    handshakes.spawn(acceptor.clone().handshake(client, Arc::clone(tls)));
                }
                (Err(error), _) => {
                    tracing::warn!(%error, "could not accept a connection");
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            },
            Some(handshake) = handshakes.join_next() => match handshake.map_err(std::io::Error::from).flatten() {
                Ok(client) => acceptor.connect(client, &connections),
                Err(error) => failures.log(&error),
            },
            () = &mut shutdown => break,
        }
    }

    drop((listener, handshakes));
    if tokio::time::timeout(STOP_TIMEOUT, connections.shutdown()).await.is_err() {
        tracing::warn!("some requests were still running at the end");
    }
}
