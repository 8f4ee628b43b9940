//! Opens a connection to a server, directly or through a proxy, and starts TLS on it if the URL asks for that. The
//! handshakes of CONNECT and SOCKS are those of `hyper-util`.

use crate::LookupLimit;
use crate::error::{BadCertificate, certificate_error};
use crate::proxy::{Proxies, Proxy, is_https, port_of};
use crate::stream::Stream;
use crate::trust::LazyTls;
use http::Uri;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::proxy::{SocksV5, Tunnel};
use hyper_util::rt::TokioIo;
use rustls::CertificateError;
use rustls::pki_types::ServerName;
use std::error::Error;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;
use std::{future, io};
use tokio_rustls::TlsConnector;
use tower::{Service, ServiceExt, service_fn};

/// How much later the limit for lookup and connection ends, so that a connection's own error comes first.
const GRACE: Duration = Duration::from_millis(100);

type BoxError = Box<dyn Error + Send + Sync>;

#[derive(Debug)]
pub(crate) struct Connector {
    pub(crate) proxies: Proxies,
    pub(crate) tls: LazyTls,
    fallback: Option<LazyTls>,
    timeout: Duration,
    lookup: LookupLimit,
}

impl Connector {
    pub(crate) fn new(proxies: Proxies, tls: LazyTls, timeout: Duration, lookup: LookupLimit) -> Self {
        Self { proxies, fallback: tls.fallback(), tls, timeout, lookup }
    }

    async fn connect(&self, url: &Uri) -> Result<Stream, BoxError> {
        let Some(fallback) = &self.fallback else { return self.connect_with(&self.tls, url).await };

        // After one refused certificate, trying the first CA certificates again would cost each connection a handshake.
        if !fallback.was_used() {
            match self.connect_with(&self.tls, url).await {
                Err(error) if certificate_error(&*error).is_some() => {}
                outcome => return outcome,
            }
        }
        self.connect_with(fallback, url).await
    }

    async fn connect_with(&self, tls: &LazyTls, url: &Uri) -> Result<Stream, BoxError> {
        let Some(proxy) = self.proxies.of(url)? else { return self.secured(self.tcp(url).await?, tls, url).await };
        let through = async {
            let address = proxy.address.uri();
            let mut stream = self.secured(self.tcp(address).await?, tls, address).await?;
            stream.is_forwarded = proxy.forwards(url);
            if stream.is_forwarded { Ok(stream) } else { tunnel(stream, proxy, url).await }
        };
        let stream = tokio::time::timeout(self.timeout, through).await;
        self.secured(stream.map_err(|_| format!("no connection in {:?}", self.timeout))??, tls, url).await
    }

    async fn tcp(&self, url: &Uri) -> Result<Stream, BoxError> {
        let mut tcp = HttpConnector::new();
        tcp.set_nodelay(true);
        tcp.set_connect_timeout(Some(self.timeout));

        // That limit is shared among the server's addresses, and leaves out the lookup of its name.
        let connecting = tcp.oneshot(with_port(url)?);
        if self.lookup == LookupLimit::Request {
            return Ok(Stream::new(connecting.await?));
        }
        let connected = tokio::time::timeout(self.timeout.saturating_add(GRACE), connecting).await;
        let too_late =
            || io::Error::new(io::ErrorKind::TimedOut, format!("no address and connection in {:?}", self.timeout));
        Ok(Stream::new(connected.map_err(|_| too_late())??))
    }

    /// Starts TLS if the URL asks for it. The handshake has a time limit, because a firewall may accept a connection
    /// and then stay silent.
    async fn secured(&self, stream: Stream, tls: &LazyTls, url: &Uri) -> Result<Stream, BoxError> {
        if !is_https(url) {
            return Ok(stream);
        }

        // A system without CA certificates accepts no server, so another attempt cannot help.
        let config =
            tls.config().map_err(|reason| BadCertificate { reason, why: CertificateError::UnknownIssuer.into() })?;
        let name = ServerName::try_from(url.host().unwrap_or_default().trim_matches(['[', ']']).to_owned())?;

        let handshake = Box::pin(TlsConnector::from(config).connect(name, TokioIo::new(stream)));
        let secured = tokio::time::timeout(self.timeout, handshake).await;
        let secured = secured.map_err(|_| format!("no TLS handshake in {:?}", self.timeout))??;
        Ok(Stream::new(TokioIo::new(secured)))
    }
}

/// Returns the URL's host with an explicit port, as `http://HOST:PORT`. The connectors of `hyper-util` would otherwise
/// use one default port for all schemes.
fn with_port(url: &Uri) -> Result<Uri, BoxError> {
    Ok(format!("http://{}:{}", url.host().unwrap_or_default(), port_of(url)).parse()?)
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

/// A shared `Connector` as a Tower service, which is the form in which hyper takes a connector.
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
