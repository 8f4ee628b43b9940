//! One attempt of an HTTP request, within limits of time and size.

use crate::connector::{Connector, SharedConnector};
use crate::error::{Cause, NoResponse, Symptom, certificate_error, with_causes};
use crate::pool::RenewablePool;
use crate::proxy::{Proxies, Proxy, is_https};
use crate::trust::{LazyTls, Trust};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::header::{HeaderValue, PROXY_AUTHORIZATION, USER_AGENT};
use http::{Request, Response, StatusCode, Uri};
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper_util::client::legacy::{self, Client};
use hyper_util::rt::TokioExecutor;
use rustls::CertificateError;
use rustls::sign::CertifiedKey;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

const AGENT: HeaderValue = HeaderValue::from_static(concat!("registrar/", env!("CARGO_PKG_VERSION")));
/// How `hyper-util` words a 407 to CONNECT. The type of its error is private.
const TUNNEL_REFUSED: &str = "proxy authorization required";

type HyperClient = Client<SharedConnector, Full<Bytes>>;

/// The settings of an `HttpsClient`: its certificates, proxies, and limits of time and size.
#[derive(Clone, Debug)]
pub struct ClientOptions {
    /// The CA certificates for servers, and for a proxy with an `https` URL.
    pub trust: Trust,
    /// The certificate that is shown to a server which asks for one.
    pub client_certificate: Option<Arc<CertifiedKey>>,
    /// The proxies that requests go through, and the hosts that are reached directly.
    pub proxies: Proxies,
    /// The time limit for one request, including the whole body of its response.
    pub timeout: Duration,
    /// The time limit for connecting. If it is shorter than `timeout`, a request that was never sent can be told from
    /// one whose response was lost.
    pub connect_timeout: Duration,
    /// Whether the lookup of a server's name counts towards `connect_timeout`.
    pub lookup: LookupLimit,
    /// The most bytes in the body of a response.
    pub max_bytes: usize,
}

/// The time limit that covers the lookup of a server's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LookupLimit {
    /// The lookup and the connection share the limit for connecting.
    Connect,
    /// The lookup is limited only by the time of the whole request.
    Request,
}

impl ClientOptions {
    /// Returns the settings for an attempt of at most `timeout`, half of it to connect, through the proxies of the
    /// environment.
    pub fn new(trust: Trust, timeout: Duration) -> Self {
        let proxies = Proxies::from_environment();
        let connect_timeout = timeout / 2;
        Self {
            trust,
            client_certificate: None,
            proxies,
            timeout,
            connect_timeout,
            lookup: LookupLimit::Connect,
            max_bytes: 256 << 20,
        }
    }
}

/// Marks, as an `http` extension, a response that came from a forwarding proxy, which may have made the response
/// itself. It holds a description of the proxy for error messages.
#[derive(Clone, Debug)]
pub struct ViaProxy(pub String);

/// An extension of a request, through which its sender sees that the response is arriving. Clones share their count.
#[derive(Clone, Debug, Default)]
pub struct ResponseProgress(Arc<AtomicU64>);

impl ResponseProgress {
    /// Returns how many pieces of the response have arrived. Its headers are the first.
    pub fn pieces(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }

    fn advance(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }
}

/// A client for `http` and `https` URLs. Its clones share its connections, which it replaces after a lost response, or
/// after 30 seconds without a request.
#[derive(Clone, Debug)]
pub struct HttpsClient {
    pool: Arc<RenewablePool<HyperClient>>,
    /// Whether a lost response makes the client replace all its connections.
    reconnects_after_loss: bool,
    connector: Arc<Connector>,
    timeout: Duration,
    max_bytes: usize,
    /// The flag or variable that names the trusted CA certificates, for advice in errors.
    ca_setting: &'static str,
}

impl HttpsClient {
    /// Creates a client. It opens no connection and reads no CA certificates yet.
    pub fn new(options: ClientOptions) -> Self {
        let tls = LazyTls::new(options.trust, options.client_certificate);
        let connector = Arc::new(Connector::new(options.proxies, tls, options.connect_timeout, options.lookup));
        let pool = new_pool(&connector);
        Self {
            pool,
            reconnects_after_loss: true,
            connector,
            timeout: options.timeout,
            max_bytes: options.max_bytes,
            ca_setting: "--ca-file",
        }
    }

    /// Sets the name of the setting that gives this client its CA certificates, if that is not `--ca-file`.
    #[must_use]
    pub fn with_ca_setting(self, ca_setting: &'static str) -> Self {
        Self { ca_setting, ..self }
    }

    /// Returns why a request of this client got no response. For a refused certificate, it names the remedy.
    pub fn explain(&self, failure: &NoResponse) -> String {
        match failure.cause {
            Cause::Certificate(_) => format!("{failure}; {} names the CA certificates to trust", self.ca_setting),
            _ => failure.to_string(),
        }
    }

    /// Returns a client with these settings and its own connections, which it keeps after a lost response. It serves a
    /// caller that decides by itself when all connections are replaced.
    #[must_use]
    pub fn with_unmanaged_pool(&self) -> Self {
        Self { pool: new_pool(&self.connector), reconnects_after_loss: false, ..self.clone() }
    }

    /// Makes the next request open a new connection.
    pub fn reconnect(&self) {
        self.pool.reconnect();
    }

    /// Fails if the variable that names the proxy of this URL is wrong, or if the URL has an invalid port.
    pub fn check_proxy(&self, url: &Uri) -> Result<(), String> {
        Ok(self.connector.proxies.of(url).map(drop)?)
    }

    /// Fails if `url` is an `https` URL and the TLS settings cannot be built, such as when the system has no CA
    /// certificates.
    pub fn check_trust(&self, url: &Uri) -> Result<(), String> {
        if is_https(url) { self.connector.tls.config().map(drop) } else { Ok(()) }
    }

    /// Sends a request once, and returns the response with any status.
    pub fn send(&self, request: Request<Bytes>) -> BoxFuture<'_, Result<Response<Bytes>, NoResponse>> {
        self.send_within(request, self.timeout)
    }

    /// Sends a request once, within `timeout` instead of the client's own limit. Returns the response with any status.
    pub fn send_within(
        &self,
        request: Request<Bytes>,
        timeout: Duration,
    ) -> BoxFuture<'_, Result<Response<Bytes>, NoResponse>> {
        Box::pin(self.attempt(request, timeout))
    }

    async fn attempt(&self, request: Request<Bytes>, timeout: Duration) -> Result<Response<Bytes>, NoResponse> {
        let proxy = self.connector.proxies.of(request.uri()).map_err(|why| Cause::ProxySetting.because(why))?;
        let pooled = self.pool.checkout(SystemTime::now());
        let outcome = tokio::time::timeout(timeout, self.exchange(&pooled.client, request, proxy)).await;
        let outcome = outcome.unwrap_or_else(|_| Err(Cause::Lost.because(format!("no response in {timeout:?}"))));
        if self.reconnects_after_loss && matches!(outcome, Err(NoResponse { cause: Cause::Lost, .. })) {
            self.pool.discard(&pooled);
        }
        outcome.map_err(|failure| match proxy {
            Some(proxy) => NoResponse {
                cause: failure.cause,
                symptom: failure.symptom.filter(|&symptom| symptom == Symptom::Certificate).or(Some(Symptom::Proxy)),
                reason: format!("through {proxy}: {}", failure.reason),
            },
            None => failure,
        })
    }

    async fn exchange(
        &self,
        client: &HyperClient,
        mut request: Request<Bytes>,
        proxy: Option<&Proxy>,
    ) -> Result<Response<Bytes>, NoResponse> {
        request.headers_mut().entry(USER_AGENT).or_insert(AGENT);
        // Within a tunnel, the server would get the credentials of the proxy.
        let forwarder = proxy.filter(|proxy| proxy.forwards(request.uri()));
        if let Some(credentials) = forwarder.and_then(|proxy| proxy.address.basic_auth()) {
            request.headers_mut().insert(PROXY_AUTHORIZATION, credentials.clone());
        }
        let progress = request.extensions_mut().remove::<ResponseProgress>();
        let response = client.request(request.map(Full::new)).await.map_err(|error| diagnosed(&error))?;

        let advance = || progress.iter().for_each(ResponseProgress::advance);
        advance();
        let (mut head, body) = response.into_parts();
        let body = body.map_frame(|frame| {
            advance();
            frame
        });
        if let Some(proxy) = forwarder {
            if head.status == StatusCode::PROXY_AUTHENTICATION_REQUIRED {
                return Err(refused_by_proxy());
            }
            head.extensions.insert(ViaProxy(proxy.to_string()));
        }
        match Limited::new(body, self.max_bytes).collect().await {
            Ok(body) => Ok(Response::from_parts(head, body.to_bytes())),
            Err(error) if error.is::<LengthLimitError>() => {
                Err(Cause::TooLong(head.status)
                    .because(format!("the response is longer than {}", size(self.max_bytes))))
            }
            Err(error) => Err(Cause::Lost.because(with_causes(&*error))),
        }
    }
}

fn new_pool(connector: &Arc<Connector>) -> Arc<RenewablePool<HyperClient>> {
    let connector = SharedConnector(Arc::clone(connector));
    Arc::new(RenewablePool::new(move || Client::builder(TokioExecutor::new()).build(connector.clone())))
}

/// Rewords the `reason` for a certificate with a refused signature, for which rustls prints lists of bytes.
fn in_plain_words(reason: &str, why: &CertificateError) -> String {
    let words = match why {
        CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { .. } => {
            "its signature does not fit the key of the trusted CA that has its issuer's name"
        }
        CertificateError::UnsupportedSignatureAlgorithmContext { .. } => "its signature algorithm is not supported",
        _ => return reason.to_owned(),
    };
    reason.replace(&why.to_string(), words)
}

fn diagnosed(error: &legacy::Error) -> NoResponse {
    let reason = with_causes(error);
    let failure = match certificate_error(error) {
        Some(why) => Cause::Certificate(why.clone()).because(in_plain_words(&reason, why)),
        None if !error.is_connect() => Cause::Lost.because(reason),
        None if reason.ends_with(TUNNEL_REFUSED) => refused_by_proxy(),
        None => Cause::NotSent.because(reason),
    };
    NoResponse { symptom: Symptom::of(error), ..failure }
}

fn refused_by_proxy() -> NoResponse {
    Cause::ProxySetting.because("the proxy returned 407; its URL needs the correct USER:PASSWORD@ before the host")
}

fn size(bytes: usize) -> String {
    if bytes < 1 << 20 { format!("{} KiB", bytes >> 10) } else { format!("{} MiB", bytes >> 20) }
}
