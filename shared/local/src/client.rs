//! Passes a client's requests straight to the HTTP service of the registry in the same process, without a network.

use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::{Request, Response, StatusCode};
use registrar_access::{AuthMethod, Grant, Principal, Role};
use registrar_client::InProcess;
use registrar_http::{HttpService, Peer};
use tokio::runtime::Handle;

/// Passes requests straight to the registry's HTTP service, as an administrator. The program that embeds the registry
/// can write its data anyway, so it needs no API key, even if requests over the network need one.
pub(crate) struct DirectTransport {
    pub(crate) service: HttpService,
    pub(crate) threads: Handle,
}

impl InProcess for DirectTransport {
    fn answer(&self, mut request: Request<Bytes>) -> BoxFuture<'_, Response<Bytes>> {
        let mut principal = Principal::new(AuthMethod::Owner, "program");
        if let Some(principal) = &mut principal {
            principal.grants.push(Grant::everywhere(Role::Administrator));
        }
        request.extensions_mut().insert(Peer { principal, ..Peer::default() });
        let service = self.service.clone();
        Box::pin(async move {
            self.threads.spawn(async move { service.respond(request).await }).await.unwrap_or_else(|error| {
                let mut failed = Response::new(serde_json::json!({"message": error.to_string()}).to_string().into());
                *failed.status_mut() = StatusCode::INTERNAL_SERVER_ERROR;
                failed
            })
        })
    }
}
