//! The route to the table: directly if that works, and otherwise through the proxy of `HTTPS_PROXY`.
//!
//! A server in a VPC often has that variable for the internet, and a gateway endpoint for DynamoDB, whose policy may refuse calls that
//! come through the proxy. A laptop in a company has only the proxy. So calls try both routes in this order, until the table has
//! responded on one. The process then keeps that route, and a later failure is an outage like any other.

use aws_smithy_runtime_api::client::http::{HttpConnector, HttpConnectorFuture, SharedHttpConnector};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::ConnectorError;
use registrar_net::aws::SdkConnector;
use registrar_net::{ClientOptions, HttpsClient, Proxies, certificate_error, is_connect_error, with_causes};
use std::sync::{Arc, OnceLock};

#[derive(Debug)]
enum Route {
    Direct,
    Proxy,
}

/// What outlasts the replacement of the connections.
#[derive(Debug)]
pub(crate) struct ProxyFallback {
    proxies: Proxies,
    proxied: SdkConnector,
    route: OnceLock<Route>,
}

#[derive(Clone, Debug)]
struct DirectOrProxy {
    direct: SharedHttpConnector,
    fallback: Arc<ProxyFallback>,
}

impl ProxyFallback {
    /// An endpoint with plain HTTP gets no proxy, whose own error page would count as a response of the table.
    pub(crate) fn new(options: ClientOptions) -> Arc<Self> {
        let proxies = options.proxies.only_for_https();
        let proxied = SdkConnector(HttpsClient::new(ClientOptions { proxies: proxies.clone(), ..options }));
        Arc::new(Self { proxies, proxied, route: OnceLock::new() })
    }

    /// Returns a connector without open connections, whose first choice is `direct`.
    pub(crate) fn behind(self: &Arc<Self>, direct: SharedHttpConnector) -> SharedHttpConnector {
        self.proxied.0.reconnect();
        SharedHttpConnector::new(DirectOrProxy { direct, fallback: Arc::clone(self) })
    }

    async fn send_after(&self, direct: ConnectorError, request: HttpRequest) -> Result<HttpResponse, ConnectorError> {
        let Some(proxy) = request.uri().parse().ok().and_then(|url| self.proxies.name_for(&url)) else {
            return Err(direct);
        };
        let response = match self.proxied.call(request).await {
            Ok(response) => response,
            Err(proxied) => return Err(both_failed(direct, proxied)),
        };

        if self.route.set(Route::Proxy).is_ok() {
            let cause = with_causes(&direct);
            tracing::warn!(cause, "the table cannot be reached directly, so this process uses {proxy}");
        }
        Ok(response)
    }
}

impl DirectOrProxy {
    async fn find_route(self, request: HttpRequest) -> Result<HttpResponse, ConnectorError> {
        let again = request.try_clone();
        match (self.direct.call(request).await, again) {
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

/// A certificate that is not accepted keeps its type, since no further attempt can help.
fn both_failed(direct: ConnectorError, proxied: ConnectorError) -> ConnectorError {
    let text = format!("directly: {}; {}", with_causes(&direct), with_causes(&proxied));
    let refused = [proxied, direct].into_iter().find(|error| certificate_error(error).is_some());
    refused.unwrap_or_else(|| ConnectorError::io(text.into()))
}
