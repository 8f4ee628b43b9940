//! HTTPS that reads the authorities of the system only if it needs them. Reading them was the largest part of the start
//! of a function (`docs/reference/performance.md`).

use aws_smithy_http_client::Connector;
use aws_smithy_runtime_api::client::http::{HttpConnector, HttpConnectorFuture};
use aws_smithy_runtime_api::client::orchestrator::HttpRequest;
use registrar_net::certificate_error;
use std::sync::{Arc, OnceLock};

/// Tries the first connector, until a certificate is not accepted. From then on it uses the second.
#[derive(Debug)]
pub(crate) struct LateRoots {
    pub(crate) first: Connector,
    pub(crate) second: Arc<OnceLock<Connector>>,
    pub(crate) make_second: fn() -> Connector,
}

impl HttpConnector for LateRoots {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        if let Some(second) = self.second.get() {
            return second.call(request);
        }
        let again = request.try_clone();
        let second = Arc::clone(&self.second);
        let make_second = self.make_second;
        let first = self.first.call(request);
        HttpConnectorFuture::new(async move {
            match (first.await, again) {
                // Nothing was sent, so the call is not made twice.
                (Err(error), Some(again)) if certificate_error(&error).is_some() => {
                    second.get_or_init(make_second).call(again).await
                }
                (response, _) => response,
            }
        })
    }
}
