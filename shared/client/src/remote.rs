//! A registry behind one or more URLs, and when a call is repeated.

use crate::failure::reason;
use crate::{Credentials, Exit, Failure};
use bytes::Bytes;
use http::header::RETRY_AFTER;
use http::{HeaderMap, Method, Request, Response, StatusCode, Uri};
use registrar_net::{Cause, HttpsClient, NoResponse};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

const FIRST_PAUSE: Duration = Duration::from_millis(200);
const MAX_PAUSE: Duration = Duration::from_secs(30);

type Attempt = Result<Response<Bytes>, NoResponse>;

/// A registry behind one or more URLs.
pub struct Remote {
    /// At least one URL, without a slash at its end.
    pub(crate) bases: Vec<String>,
    /// The index of the URL that ended the last call.
    preferred: AtomicUsize,
    retries: u16,
    credentials: Option<Credentials>,
    pub(crate) headers: HeaderMap,
    client: HttpsClient,
}

impl Remote {
    /// Returns a registry whose requests all get these credentials and headers. `retries` counts further rounds over the URLs.
    pub fn new(
        client: HttpsClient,
        urls: &[Uri],
        retries: u16,
        credentials: Option<Credentials>,
        headers: HeaderMap,
    ) -> Result<Self, String> {
        if urls.is_empty() {
            return Err("a registry needs a URL".to_owned());
        }
        let bases = urls.iter().map(|url| url.to_string().trim_end_matches('/').to_owned()).collect();
        Ok(Self { bases, preferred: AtomicUsize::new(0), retries, credentials, headers, client })
    }

    /// Tries the URLs in turn, with a pause after each round.
    pub(crate) async fn send(&self, request: &Request<Bytes>) -> Result<Response<Bytes>, Failure> {
        let first = self.preferred.load(Relaxed);
        let (mut index, mut round) = (first, 0);
        loop {
            let (base, next) = (&self.bases[index], (index + 1) % self.bases.len());
            let attempt = self.client.send(self.addressed(request, base).await?).await;
            if !may_repeat(request, &attempt) || (next == first && round == self.retries) {
                self.preferred.store(index, Relaxed);
                return attempt
                    .map_err(|why| Exit::Unavailable.because(format!("cannot call {base}: {}", reason(&why))));
            }
            if next == first {
                tokio::time::sleep(pause(round, &attempt)).await;
                round += 1;
            }
            index = next;
        }
    }

    async fn addressed(&self, request: &Request<Bytes>, base: &str) -> Result<Request<Bytes>, Failure> {
        let mut request = request.clone();
        *request.uri_mut() = format!("{base}{}", request.uri()).parse().map_err(|error| format!("{base}: {error}"))?;
        request.headers_mut().extend(self.headers.clone());
        if let Some(credentials) = &self.credentials {
            credentials.apply(&mut request).await?;
        }
        Ok(request)
    }
}

fn may_repeat(request: &Request<Bytes>, attempt: &Attempt) -> bool {
    // A second delete of `latest` would take another version, and a second `POST /x/keys` would make another key.
    let is_idempotent = match *request.method() {
        Method::GET | Method::PUT => true,
        Method::POST => ["/subjects/", "/compatibility/", "/x/backup", "/x/restore"]
            .iter()
            .any(|start| request.uri().path().starts_with(start)),
        _ => false,
    };
    match attempt.as_ref().map(Response::status).map_err(|failure| &failure.cause) {
        Err(Cause::NotSent) | Ok(StatusCode::TOO_MANY_REQUESTS) => true,
        Err(Cause::Lost) => is_idempotent,
        Err(_) => false,
        Ok(status) => is_idempotent && matches!(status.as_u16(), 408 | 500 | 502..=504),
    }
}

fn pause(round: u16, attempt: &Attempt) -> Duration {
    let asked = attempt.as_ref().ok().and_then(|answer| answer.headers().get(RETRY_AFTER)?.to_str().ok()?.parse().ok());
    let doubled = FIRST_PAUSE * 2_u32.saturating_pow(round.into());
    asked.map_or(doubled.mul_f64(0.5 + fastrand::f64()), Duration::from_secs).min(MAX_PAUSE)
}
