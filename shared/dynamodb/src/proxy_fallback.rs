//! The route to the table: directly if that works, and otherwise through the proxy of `HTTPS_PROXY`.
//!
//! A server in a VPC often has that variable for the internet, and a gateway endpoint for DynamoDB, whose policy may
//! refuse calls that come through the proxy. A laptop in a company has only the proxy. So calls try both routes in this
//! order, until the table has responded on one. The process then keeps that route, and a later failure is an outage
//! like any other.
//!
//! A call is repeated on the other route only if it was certainly not sent on the first, so that no call is made twice.

use aws_smithy_runtime_api::client::http::{HttpConnector, HttpConnectorFuture, SharedHttpConnector};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::ConnectorError;
use registrar_net::aws::{SdkConnector, is_connect_error};
use registrar_net::{ClientOptions, HttpsClient, Proxies, certificate_error, with_causes};
use std::error::Error;
use std::sync::{Arc, Once, OnceLock};

#[derive(Debug)]
enum Route {
    Direct,
    Proxy,
}

/// Remembers whether the table is reached directly or through a proxy. It outlasts the replacement of connections.
#[derive(Debug)]
pub(crate) struct ProxyFallback {
    proxies: Proxies,
    proxied: SdkConnector,
    route: OnceLock<Route>,
    /// Why the proxy cannot be used, such as refused credentials. Once this is set, the proxy is not tried again, since
    /// repeating a wrong password may lock the account.
    refusal: OnceLock<String>,
    first_failure: Once,
}

#[derive(Clone, Debug)]
struct DirectOrProxy {
    direct: SharedHttpConnector,
    /// The direct route while the proxy remains to be tried. It gives up on a slow lookup of the table's name, so that
    /// the attempt has time left for the proxy.
    trial: SharedHttpConnector,
    fallback: Arc<ProxyFallback>,
}

impl ProxyFallback {
    /// Creates the fallback to a proxy, for HTTPS only. With plain HTTP, the proxy's own error page would count as a
    /// response of the table.
    pub(crate) fn new(options: ClientOptions) -> Arc<Self> {
        let proxies = options.proxies.only_for_https();
        let proxied = SdkConnector(HttpsClient::new(ClientOptions { proxies: proxies.clone(), ..options }));
        Arc::new(Self {
            proxies,
            proxied,
            route: OnceLock::new(),
            refusal: OnceLock::new(),
            first_failure: Once::new(),
        })
    }

    /// Returns a connector that prefers `direct` and falls back to the proxy. It drops the connections to the proxy.
    pub(crate) fn behind(
        self: &Arc<Self>,
        direct: SharedHttpConnector,
        trial: SharedHttpConnector,
    ) -> SharedHttpConnector {
        self.proxied.0.reconnect();
        SharedHttpConnector::new(DirectOrProxy { direct, trial, fallback: Arc::clone(self) })
    }

    /// Returns a description of the proxy for a request, or `None` if it has none.
    fn proxy_for(&self, request: &HttpRequest) -> Option<String> {
        self.proxies.name_for(&request.uri().parse().ok()?)
    }

    async fn send_after(&self, direct: ConnectorError, request: HttpRequest) -> Result<HttpResponse, ConnectorError> {
        let Some(proxy) = self.proxy_for(&request) else {
            return Err(direct);
        };
        let url = request.uri().to_owned();
        let response = match self.send_through_proxy(request).await {
            Ok(response) => response,
            Err(proxied) => return Err(self.both_failed(&url, direct, proxied)),
        };

        if self.route.set(Route::Proxy).is_ok() {
            let cause = cause_of(&direct);
            tracing::warn!(cause, "the table cannot be reached directly, so this process uses {proxy}");
        }
        Ok(response)
    }

    async fn send_through_proxy(&self, request: HttpRequest) -> Result<HttpResponse, ConnectorError> {
        if let Some(refusal) = self.refusal.get() {
            return Err(ConnectorError::user(refusal.clone().into()));
        }
        self.proxied.call(request).await.inspect_err(|error| {
            if error.is_user() {
                self.refusal.get_or_init(|| cause_of(error));
            }
        })
    }

    /// Returns the error of a call that has failed both directly and through the proxy.
    ///
    /// A certificate error is returned as it is, since no further attempt can help. Any other failure becomes an I/O
    /// error, which is retried, because the direct route may come up. The first of those is also logged at once.
    fn both_failed(&self, url: &str, direct: ConnectorError, proxied: ConnectorError) -> ConnectorError {
        let text = format!("no connection to {url}; directly: {}; {}", cause_of(&direct), cause_of(&proxied));
        if let Some(refused) = [proxied, direct].into_iter().find(|error| certificate_error(error).is_some()) {
            return refused;
        }

        self.first_failure.call_once(|| tracing::warn!("waiting for the table: {text}"));
        ConnectorError::io(text.into())
    }
}

impl DirectOrProxy {
    async fn find_route(self, request: HttpRequest) -> Result<HttpResponse, ConnectorError> {
        let again = request.try_clone();
        let has_proxy_left = self.fallback.refusal.get().is_none() && self.fallback.proxy_for(&request).is_some();
        let direct = if has_proxy_left { &self.trial } else { &self.direct };
        match (direct.call(request).await, again) {
            (Ok(response), _) => {
                self.fallback.route.get_or_init(|| Route::Direct);
                Ok(response)
            }
            // Nothing was sent, so the call is not made twice.
            (Err(error), Some(again)) if is_connect_error(&error) => self.fallback.send_after(error, again).await,
            (Err(error), _) => Err(error),
        }
    }
}

impl HttpConnector for DirectOrProxy {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        match self.fallback.route.get() {
            Some(Route::Direct) => self.direct.call(request),
            Some(Route::Proxy) => self.fallback.proxied.call(request),
            None => HttpConnectorFuture::new(self.clone().find_route(request)),
        }
    }
}

/// Describes a connector error by its causes, because its own text is only its kind, such as "io error".
fn cause_of(error: &ConnectorError) -> String {
    with_causes(error.source().unwrap_or(error))
}
