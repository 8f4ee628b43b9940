//! The way to a server: directly, or through a proxy. The handshakes of CONNECT and SOCKS are those of `hyper-util`.

use crate::error::certificate_error;
use crate::proxy::{Proxies, Proxy, is_https, port_of};
use crate::stream::Stream;
use crate::trust::LazyTls;
use http::Uri;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::proxy::{SocksV5, Tunnel};
use hyper_util::rt::TokioIo;
use rustls::pki_types::ServerName;
use std::error::Error;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;
use std::{future, io};
use tokio_rustls::TlsConnector;
use tower::{Service, ServiceExt, service_fn};

type BoxError = Box<dyn Error + Send + Sync>;

#[derive(Debug)]
pub(crate) struct Connector {
    pub(crate) proxies: Proxies,
    pub(crate) tls: LazyTls,
    fallback: Option<LazyTls>,
    timeout: Duration,
}

impl Connector {
    pub(crate) fn new(proxies: Proxies, tls: LazyTls, timeout: Duration) -> Self {
        Self { proxies, fallback: tls.fallback(), tls, timeout }
    }

    async fn connect(&self, url: &Uri) -> Result<Stream, BoxError> {
        match (self.connect_with(&self.tls, url).await, &self.fallback) {
            (Err(error), Some(fallback)) if certificate_error(&*error).is_some() => {
                self.connect_with(fallback, url).await
            }
            (outcome, _) => outcome,
        }
    }

    async fn connect_with(&self, tls: &LazyTls, url: &Uri) -> Result<Stream, BoxError> {
        let Some(proxy) = self.proxies.of(url)? else { return secured(self.tcp(url).await?, tls, url).await };
        let through = async {
            let address = proxy.address.uri();
            let mut stream = secured(self.tcp(address).await?, tls, address).await?;
            stream.is_forwarded = proxy.forwards(url);
            if stream.is_forwarded { Ok(stream) } else { tunnel(stream, proxy, url).await }
        };
        let stream = tokio::time::timeout(self.timeout, through).await;
        secured(stream.map_err(|_| format!("no connection in {:?}", self.timeout))??, tls, url).await
    }

    async fn tcp(&self, url: &Uri) -> Result<Stream, BoxError> {
        let mut tcp = HttpConnector::new();
        tcp.set_nodelay(true);
        tcp.set_connect_timeout(Some(self.timeout));
        Ok(Stream::new(tcp.oneshot(with_port(url)?).await?))
    }
}

/// Returns the host with its port, since the connectors of `hyper-util` each have one default port for all schemes.
fn with_port(url: &Uri) -> Result<Uri, BoxError> {
    Ok(format!("http://{}:{}", url.host().unwrap_or_default(), port_of(url)).parse()?)
}

/// Starts TLS if the URL asks for it.
async fn secured(stream: Stream, tls: &LazyTls, url: &Uri) -> Result<Stream, BoxError> {
    if !is_https(url) {
        return Ok(stream);
    }
    let name = ServerName::try_from(url.host().unwrap_or_default().trim_matches(['[', ']']).to_owned())?;
    let handshake = TlsConnector::from(tls.config()?).connect(name, TokioIo::new(stream));
    Ok(Stream::new(TokioIo::new(Box::pin(handshake).await?)))
}

/// Turns a connection to a proxy into one to the server. The proxy resolves the server's name.
async fn tunnel(stream: Stream, proxy: &Proxy, url: &Uri) -> Result<Stream, BoxError> {
    let mut stream = Some(stream);
    let open =
        service_fn(move |_: Uri| future::ready(stream.take().ok_or(io::Error::from(io::ErrorKind::NotConnected))));
    let address = proxy.address.uri().clone();
    let server = with_port(url)?;
    if proxy.is_socks() {
        let mut socks = SocksV5::new(address, open);
        if let Some((user, password)) = proxy.address.raw_auth() {
            socks = socks.with_auth(user.to_owned(), password.to_owned());
        }
        return Ok(socks.oneshot(server).await?);
    }
    let mut tunnel = Tunnel::new(address, open);
    if let Some(credentials) = proxy.address.basic_auth() {
        tunnel = tunnel.with_auth(credentials.clone());
    }
    Ok(tunnel.oneshot(server).await?)
}

/// The form in which hyper takes a connector.
#[derive(Clone)]
pub(crate) struct SharedConnector(pub(crate) Arc<Connector>);

impl Service<Uri> for SharedConnector {
    type Response = Stream;
    type Error = BoxError;
    type Future = Pin<Box<dyn Future<Output = Result<Stream, BoxError>> + Send>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, url: Uri) -> Self::Future {
        let connector = Arc::clone(&self.0);
        Box::pin(async move { connector.connect(&url).await })
    }
}
