//! `registrar serve`: HTTP/1.1 on one port until a signal asks for the end.

use crate::arguments::ServeArguments;
use crate::connection::Acceptor;
use crate::long_work::{LongWork, ThreadScheduler};
use crate::shutdown::Signals;
use hyper_util::server::graceful::GracefulShutdown;
use registrar_http::{parse_key_file, service};
use registrar_registry::Registry;
use registrar_store::Keyring;
use std::io::Write;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;

/// How long requests under way may take after a signal.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);
/// Pause after a connection could not be accepted, which mostly means too many open files.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);

/// Serves until a signal; the error is one line.
pub(crate) async fn serve(arguments: ServeArguments) -> Result<(), String> {
    let ServeArguments { listen, place, key_file, settings } = arguments;
    let keys = key_file.map(|file| read_keys(&file)).transpose()?.unwrap_or_default();
    let listener = TcpListener::bind(&listen).await.map_err(|error| format!("cannot listen on {listen}: {error}"))?;
    let address = listener.local_addr().map_err(|error| format!("cannot listen on {listen}: {error}"))?;
    let signals = Signals::new().map_err(|error| format!("cannot watch for signals: {error}"))?;
    let opened = place.open(settings.registry.item_cache_bytes).await?;
    let registry =
        Registry::new(opened.store.with_keys(keys), settings.registry).with_scheduler(Arc::new(ThreadScheduler));
    let long_work =
        LongWork::new(&settings.http.transport).map_err(|error| format!("cannot start threads: {error}"))?;
    let acceptor = Acceptor::new(service(registry, settings.http.clone()), &settings.http, long_work);
    let note = if opened.is_read_only { " (read-only)" } else { "" };
    let ready = format!("registrar {} listening on http://{address}, data {place}{note}", env!("CARGO_PKG_VERSION"));
    // A closed stdout is no reason not to serve.
    let _ = writeln!(std::io::stdout(), "{ready}");
    accept(listener, acceptor, signals).await;
    Ok(())
}

fn read_keys(file: &Path) -> Result<Keyring, String> {
    let text = std::fs::read_to_string(file).map_err(|error| error.to_string());
    text.and_then(|text| parse_key_file(&text)).map_err(|error| format!("key file {}: {error}", file.display()))
}

async fn accept(listener: TcpListener, acceptor: Acceptor, mut signals: Signals) {
    let connections = GracefulShutdown::new();
    loop {
        tokio::select! {
            accepted = acceptor.next(&listener) => match accepted {
                Ok(client) => acceptor.connect(client, &connections),
                Err(error) => {
                    tracing::warn!(%error, "could not accept a connection");
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            },
            () = signals.wait() => break,
        }
    }
    drop(listener);
    if tokio::time::timeout(STOP_TIMEOUT, connections.shutdown()).await.is_err() {
        tracing::warn!("some requests were still running at the end");
    }
}
