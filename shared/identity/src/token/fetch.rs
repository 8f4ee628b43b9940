//! Requests to an issuer over HTTPS, and the download of a key set.

use crate::{client_tls, with_causes};
use bytes::Bytes;
use http::header::{ACCEPT, USER_AGENT};
use http::{Request, Response, StatusCode, Uri};
use http_body_util::combinators::BoxBody;
use http_body_util::{BodyExt, Full, Limited};
use hyper_rustls::HttpsConnectorBuilder;
use hyper_util::client::legacy::Client;
use hyper_util::rt::TokioExecutor;
use rustls::RootCertStore;
use std::pin::Pin;
use std::sync::Arc;

const MAX_BYTES: usize = 64 << 10;

/// A function that downloads a key set.
pub type Fetch = Arc<dyn Fn(Uri) -> Fetching + Send + Sync>;

/// A download, which ends in the body or in the cause of the failure.
pub type Fetching = Pin<Box<dyn Future<Output = Result<Vec<u8>, String>> + Send>>;

pub(super) fn over_https(roots: Option<RootCertStore>) -> Fetch {
    Arc::new(move |url| Box::pin(get(url, roots.clone())))
}

async fn get(url: Uri, roots: Option<RootCertStore>) -> Result<Vec<u8>, String> {
    let request =
        Request::get(url).header(ACCEPT, "application/jwk-set+json, application/json").header(USER_AGENT, "registrar");
    let response = send(request.body(String::new()).map_err(|error| error.to_string())?, roots).await?;
    if response.status() != StatusCode::OK {
        return Err(format!("jwksUrl answers {}", response.status()));
    }
    read(response.into_body(), "a key set").await
}

/// Sends a request, and follows no redirect.
///
/// Makes a client for each request: they are rare, and the start must not read the system's certificates.
pub(super) async fn send(
    request: Request<String>,
    roots: Option<RootCertStore>,
) -> Result<Response<BoxBody<Bytes, String>>, String> {
    let connector =
        HttpsConnectorBuilder::new().with_tls_config(client_tls(roots)?).https_only().enable_http1().build();
    let client = Client::builder(TokioExecutor::new()).build(connector);
    let response = client.request(request.map(Full::<Bytes>::from)).await.map_err(|error| with_causes(&error))?;
    Ok(response.map(|body| Limited::new(body, MAX_BYTES).map_err(|error| error.to_string()).boxed()))
}

/// Reads a body that [`send`] has returned. `what` names it in the error.
pub(super) async fn read(body: BoxBody<Bytes, String>, what: &str) -> Result<Vec<u8>, String> {
    let body = body.collect().await.map_err(|error| format!("cannot read {what} of at most 64 KB: {error}"))?;
    Ok(body.to_bytes().into())
}
