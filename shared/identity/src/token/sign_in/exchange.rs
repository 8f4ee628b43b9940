//! Trades an OAuth authorization code for an ID token at the issuer's `tokenUrl`, and reads the response (RFC 6749 §5).

use super::SignInClient;
use crate::AuthenticationError;
use crate::token::fetch;
use http::{Request, Response, StatusCode};
use rustls::RootCertStore;
use serde_json::Value;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(5);

/// The errors of RFC 6749 §5.2. No other text of a response is repeated, because it may quote the request.
const KNOWN_ERRORS: [&str; 6] = [
    "invalid_request",
    "invalid_client",
    "invalid_grant",
    "unauthorized_client",
    "unsupported_grant_type",
    "invalid_scope",
];

/// A function that sends a request to an issuer's OAuth token endpoint (`tokenUrl`).
pub type TokenExchange = Arc<dyn Fn(Request<String>) -> TokenFuture + Send + Sync>;

/// A request to an issuer's OAuth token endpoint, which gives a response of any status, or the cause of the failure.
pub type TokenFuture = Pin<Box<dyn Future<Output = Result<Response<Vec<u8>>, String>> + Send>>;

/// Trades an authorization code for an ID token, which is not yet verified. It never retries, since a code works once.
///
/// `describe` makes the log text for a failure that is not the fault of the person who signs in.
pub(super) async fn id_token(
    request: Request<String>,
    exchange: Option<&TokenExchange>,
    client: &SignInClient,
    describe: impl Fn(String) -> String + Copy,
) -> Result<String, AuthenticationError> {
    let unavailable = move |cause: String| AuthenticationError::Unavailable(describe(cause));
    let answer = send(request, exchange, client).await.map_err(unavailable)?;
    let body: Value = serde_json::from_slice(answer.body()).unwrap_or_default();
    let error = KNOWN_ERRORS.into_iter().find(|known| body["error"] == *known);

    match (answer.status(), error) {
        (StatusCode::OK, None) => {
            let token = body["id_token"].as_str().map(str::to_owned);
            token
                .ok_or_else(|| unavailable("the response of tokenUrl is not a JSON object with an id_token".to_owned()))
        }
        (_, Some("invalid_grant")) => {
            Err(AuthenticationError::Invalid("the issuer refuses the code; it may be used or too old"))
        }
        (status, Some(error @ ("invalid_client" | "unauthorized_client"))) => {
            Err(AuthenticationError::ClientRefused(describe(format!("tokenUrl returned {status} with {error}"))))
        }
        (status, Some(error)) => Err(unavailable(format!("tokenUrl returned {status} with {error}"))),
        (status, None) => Err(unavailable(format!("tokenUrl returned {status}"))),
    }
}

async fn send(
    request: Request<String>,
    exchange: Option<&TokenExchange>,
    client: &SignInClient,
) -> Result<Response<Vec<u8>>, String> {
    let call = match exchange {
        Some(exchange) => exchange(request),
        None => Box::pin(over_https(request, client.roots.clone())),
    };
    let response = tokio::time::timeout(TIMEOUT, call).await;
    response.unwrap_or_else(|_| Err(format!("tokenUrl did not respond within {TIMEOUT:?}")))
}

async fn over_https(request: Request<String>, roots: Option<RootCertStore>) -> Result<Response<Vec<u8>>, String> {
    let response = fetch::send(request, roots).await;
    Ok(response.map_err(|failure| fetch::reason(failure, "a response of tokenUrl"))?.map(Vec::from))
}
