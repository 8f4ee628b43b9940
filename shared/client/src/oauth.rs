//! Fetches and caches OAuth access tokens with the client credentials grant (RFC 6749 §4.4).

use crate::text::encoded;
use crate::{ErrorKind, Failure, plain};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use http::{Request, Uri};
use registrar_net::{HttpsClient, ViaProxy};
use serde_json::Value;
use std::time::{Duration, Instant};
use tokio::sync::Mutex;

/// The lifetime, in seconds, that is assumed for an OAuth token whose response has no `expires_in`.
const ASSUMED_SECONDS: u64 = 60;

/// Fetches access tokens from an OAuth server with the client credentials grant, and caches the latest one.
pub struct TokenSource {
    request: Request<Bytes>,
    client: HttpsClient,
    last: Mutex<Option<IssuedToken>>,
}

struct IssuedToken {
    text: String,
    asked_at: Instant,
    lifetime: Duration,
}

impl TokenSource {
    /// Creates a source of OAuth tokens for a client id and secret. It calls the token endpoint `url` only when a token
    /// is first needed.
    pub fn new(client: HttpsClient, url: &Uri, id: &str, secret: &str, scope: Option<&str>) -> Result<Self, String> {
        // RFC 6749 §2.3.1 encodes both parts.
        let user_info = format!("{}:{}", encoded(id), encoded(secret));
        let scope = scope.map(|scope| format!("&scope={}", encoded(scope)));
        let request = Request::post(url)
            .header(AUTHORIZATION, format!("Basic {}", STANDARD.encode(user_info)))
            .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
            .header(ACCEPT, "application/json")
            .body(format!("grant_type=client_credentials{}", scope.unwrap_or_default()).into())
            .map_err(|error| error.to_string())?;
        Ok(Self { request, client, last: Mutex::new(None) })
    }

    /// Returns the cached OAuth token, or fetches a new one once half its lifetime has passed. Concurrent callers wait
    /// for that request.
    pub(crate) async fn token(&self) -> Result<String, Failure> {
        let mut last = self.last.lock().await;
        match &*last {
            Some(token) if token.asked_at.elapsed() < token.lifetime / 2 => Ok(token.text.clone()),
            _ => Ok(last.insert(self.fetch().await?).text.clone()),
        }
    }

    async fn fetch(&self) -> Result<IssuedToken, Failure> {
        let asked_at = Instant::now();
        // The query may hold a secret.
        let url = self.request.uri().to_string();
        let url = url.split('?').next().unwrap_or_default();
        let fail = |kind: ErrorKind, why: &str| kind.because(format!("no token from {url}: {why}"));
        let response = self.client.send(self.request.clone()).await;
        let response = response.map_err(|why| fail(ErrorKind::NoResponse(why.symptom), &self.client.explain(&why)))?;
        let status = response.status();
        let body = serde_json::from_slice::<Value>(response.body()).unwrap_or_default();
        let Some(text) = body["access_token"].as_str() else {
            let passes = status.is_server_error() || matches!(status.as_u16(), 408 | 429);
            let kind = if passes { ErrorKind::Unavailable } else { ErrorKind::Denied };
            let proxy =
                response.extensions().get().map(|ViaProxy(proxy)| format!(", through {proxy}")).unwrap_or_default();
            return Err(fail(kind, &format!("{status}, error {}{proxy}", plain(&body["error"]))));
        };
        let lifetime = Duration::from_secs(body["expires_in"].as_u64().unwrap_or(ASSUMED_SECONDS));
        Ok(IssuedToken { text: text.to_owned(), asked_at, lifetime })
    }
}
