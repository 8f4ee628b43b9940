//! When a call is repeated, and after which pause.

use crate::Error;
use crate::adaptive_limiter::{AdaptiveLimiter, MAX_PAUSE, Overload, backoff};
use bytes::Bytes;
use http::{Method, Request, Response, StatusCode};
use registrar_net::{Cause, NoResponse, retry_after};
use std::sync::Once;
use std::time::{Duration, SystemTime};
use tokio::time::Instant;

#[cfg(test)]
mod tests;

/// After this time every refusal of a call uses up a retry, so that it ends although other calls succeed.
const LONGEST_CALL: Duration = Duration::from_mins(5);
/// The pause stops growing while a limit is waited out, so that the call goes on soon after.
const MOST_DOUBLINGS: u16 = 4;

pub(crate) type Attempt = Result<Response<Bytes>, NoResponse>;

/// The retries of all calls to one registry.
pub(crate) struct Retries {
    count: u16,
    pace: AdaptiveLimiter,
    slowed: Once,
}

impl Retries {
    pub(crate) fn new(count: u16) -> Self {
        Self { count, pace: AdaptiveLimiter::default(), slowed: Once::new() }
    }

    /// Returns the last attempt. A refusal for overload uses up no retry while the registry accepts other requests.
    pub(crate) async fn run<F: Future<Output = Result<Attempt, Error>>>(
        &self,
        is_idempotent: bool,
        send: impl Fn() -> F,
        report_slowdown: impl Fn(),
    ) -> Result<Attempt, Error> {
        if self.count == 0 {
            return send().await;
        }

        let mut used = 0;
        let mut waited = 0;
        let began = Instant::now();
        let mut accepted = self.pace.accepted();
        loop {
            let permit = self.pace.admit(is_idempotent).await;
            let attempt = send().await?;
            let response = attempt.as_ref().ok();
            let asked = response.and_then(|response| retry_after(response.headers(), SystemTime::now()));
            let asked = asked.filter(|asked| !asked.is_zero()).map(|asked| asked.min(MAX_PAUSE));

            // A free retry does not count against the limit. It follows an overload that seems to be passing.
            let mut is_free = false;
            match response.map(|response| response.status().as_u16()) {
                None => permit.lost(),
                Some(status @ (429 | 502 | 503)) => {
                    let overload = if status == 429 { Overload::Rate } else { Overload::Concurrency };
                    permit.refused(overload, asked);
                    let has_progress = accepted < self.pace.accepted();
                    if has_progress {
                        accepted = self.pace.accepted();
                        waited = 0;
                    }
                    is_free = (has_progress || self.pace.is_passing(overload)) && began.elapsed() < LONGEST_CALL;
                }
                Some(408 | 500 | 504) => drop(permit),
                Some(_) => {
                    if permit.accepted() {
                        self.slowed.call_once(&report_slowdown);
                    }
                }
            }

            if (used == self.count && !is_free) || !may_repeat(is_idempotent, &attempt) {
                return Ok(attempt);
            }

            let doublings = if is_free { waited } else { used };
            tokio::time::sleep(asked.unwrap_or_else(|| backoff(doublings))).await;
            waited = MOST_DOUBLINGS.min(waited + 1);
            if !is_free {
                used += 1;
            }
        }
    }
}

/// A second delete of `latest` would take another version, and a second `POST /x/keys` would make another key.
pub(crate) fn is_idempotent(request: &Request<Bytes>) -> bool {
    match *request.method() {
        Method::GET | Method::PUT => true,
        Method::DELETE => matches!(request.uri().path().split('/').nth(1), Some("mode" | "config")),
        Method::POST => ["/subjects/", "/compatibility/", "/x/backup", "/x/restore"]
            .iter()
            .any(|start| request.uri().path().starts_with(start)),
        _ => false,
    }
}

pub(crate) fn may_repeat(is_idempotent: bool, attempt: &Attempt) -> bool {
    match attempt.as_ref().map(Response::status).map_err(|failure| &failure.cause) {
        Err(Cause::NotSent) | Ok(StatusCode::TOO_MANY_REQUESTS) => true,
        Err(Cause::Lost) => is_idempotent,
        Err(_) => false,
        Ok(status) => is_idempotent && matches!(status.as_u16(), 408 | 500 | 502..=504),
    }
}
