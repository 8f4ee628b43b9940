//! Runs the registry inside another program. That program owns the process, so this sets up no signal handlers,
//! logging, metrics or background tasks.

use crate::access;
use crate::connection::Acceptor;
use crate::long_work::{LongWork, ThreadScheduler};
use crate::place::DataLocation;
use crate::serve::{accept, read_keys};
use registrar_http::{HttpService, ServerSettings, service};
use registrar_registry::Registry;
use registrar_settings::declared;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use tokio::net::TcpListener;

const LOOPBACK: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(Ipv4Addr::LOCALHOST), 0);

/// A registry that runs inside the calling program, without a separate `serve` process. Its data folder stays locked
/// until both this value and the runtime on which it listens are dropped.
pub struct HostedRegistry {
    /// The service that answers HTTP requests. The hosting program can call it without a socket.
    pub service: HttpService,
    acceptor: Acceptor,
}

impl HostedRegistry {
    /// Opens the registry's data at `place`, and builds the HTTP service, but does not listen yet. Authentication is
    /// required in the same cases as for `serve` on a loopback address. An error is one line.
    pub async fn open(place: &DataLocation, mut settings: ServerSettings) -> Result<Self, String> {
        access::check_settings(&settings.http.auth)?;
        settings.http.auth.check_policy_file()?;
        settings.http.codecs.built_in = registrar_http_codecs::BUILT_IN;
        let keys = settings.http.values.get(&declared::REGISTRAR_KEY_FILE).map(|file| read_keys(file.as_ref()));
        let store = place.open_to_serve(&mut settings, keys.transpose()?.unwrap_or_default()).await?.store;
        settings.http.auth.mode = Some(access::mode(&settings.http.auth, &store, LOOPBACK).await?);
        settings.http.is_on_loopback = true;
        let registry = Registry::new(store, settings.registry).with_scheduler(Arc::new(ThreadScheduler));
        let long_work =
            LongWork::new(&settings.http.transport, 0).map_err(|error| format!("cannot start threads: {error}"))?;
        let service = service(registry, settings.http.clone());
        service.prepare().await;
        Ok(Self { acceptor: Acceptor::new(service.clone(), &settings.http, long_work), service })
    }

    /// Listens on a free port of loopback until the runtime ends.
    pub async fn listen(&self) -> std::io::Result<SocketAddr> {
        let listener = TcpListener::bind(LOOPBACK).await?;
        let address = listener.local_addr()?;
        tokio::spawn(accept(listener, self.acceptor.clone(), None, std::future::pending()));
        Ok(address)
    }
}
