//! Requests to an issuer over HTTPS, and the download of a key set.

use bytes::Bytes;
use http::header::ACCEPT;
use http::{Request, Response, StatusCode, Uri};
use registrar_net::{Cause, ClientOptions, HttpsClient, NoResponse};
use rustls::RootCertStore;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

const MAX_BYTES: usize = 64 << 10;
/// The time for connecting to an issuer. It is less than the callers wait, so that the error can name a silent proxy.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(4_500);

/// A function that downloads a token issuer's JSON Web Key Set from a URL.
pub type JwksFetcher = Arc<dyn Fn(Uri) -> JwksFuture + Send + Sync>;

/// The download of a JSON Web Key Set, which gives the response's body or the cause of the failure.
pub type JwksFuture = Pin<Box<dyn Future<Output = Result<Vec<u8>, String>> + Send>>;

pub(super) fn over_https(roots: Option<RootCertStore>) -> JwksFetcher {
    Arc::new(move |url| Box::pin(get(url, roots.clone())))
}

async fn get(url: Uri, roots: Option<RootCertStore>) -> Result<Vec<u8>, String> {
    let request = Request::get(url).header(ACCEPT, "application/jwk-set+json, application/json");
    let status = match send(request.body(String::new()).map_err(|error| error.to_string())?, roots).await {
        Ok(response) if response.status() == StatusCode::OK => return Ok(response.into_body().into()),
        Ok(response) => response.status(),
        Err(NoResponse { cause: Cause::TooLong(status), .. }) if status != StatusCode::OK => status,
        Err(failure) => return Err(reason(failure, "a key set")),
    };
    Err(format!("jwksUrl returned {status}"))
}

/// Sends an HTTPS request to a token issuer, and refuses any other scheme. The caller limits its time. Requests are
/// rare, so each has a client of its own.
pub(super) async fn send(
    request: Request<String>,
    roots: Option<RootCertStore>,
) -> Result<Response<Bytes>, NoResponse> {
    if request.uri().scheme_str() != Some("https") {
        return Err(NoResponse { cause: Cause::NotSent, symptom: None, reason: "the URL is not https".to_owned() });
    }
    let options = ClientOptions::new(roots.into(), Duration::MAX);
    let client = HttpsClient::new(ClientOptions { max_bytes: MAX_BYTES, connect_timeout: CONNECT_TIMEOUT, ..options });
    client.send(request.map(Bytes::from)).await
}

/// Returns the message for a failure of [`send`]. `what` names the expected body, such as "a key set".
pub(super) fn reason(failure: NoResponse, what: &str) -> String {
    match failure.cause {
        Cause::TooLong(_) => format!("cannot read {what} of at most 64 KB: {failure}"),
        _ => failure.reason,
    }
}
