//! The retry policy: which failed requests are repeated, and after what pause.

use crate::Failure;
use crate::adaptive_limiter::{AdaptiveLimiter, MAX_PAUSE, Overload, Permit, backoff};
use bytes::Bytes;
use http::{Method, Request, Response, StatusCode};
use registrar_net::{Cause, NoResponse, retry_after};
use std::sync::Once;
use std::time::{Duration, SystemTime};
use tokio::time::Instant;

#[cfg(test)]
mod tests;

/// How long a request may be retried after refusals for overload without using up its allowed number of retries. After
/// that each retry counts, so that it ends even if the registry keeps accepting other requests.
const LONGEST_CALL: Duration = Duration::from_mins(5);
/// The most times that the pause between retries doubles while the client waits for an overloaded registry. The cap
/// lets requests resume soon after the overload ends.
const MOST_DOUBLINGS: u16 = 4;

pub(crate) type Attempt = Result<Response<Bytes>, NoResponse>;

/// The retry policy for the requests to one registry, with the limiter that slows them all down if it is overloaded.
pub(crate) struct Retries {
    count: u16,
    pace: AdaptiveLimiter,
    slowed: Once,
}

impl Retries {
    pub(crate) fn new(count: u16) -> Self {
        Self { count, pace: AdaptiveLimiter::default(), slowed: Once::new() }
    }

    /// Sends a request, repeats it while it fails in a way that may be temporary, and returns the last attempt. Each
    /// attempt waits for the limiter that all requests to this registry share, and reports its outcome there.
    ///
    /// There are at most `self.count` retries. But a retry after a refusal for overload is not counted while the
    /// registry accepts other requests or has done so recently, for up to `LONGEST_CALL`. If `self.count` is 0, the
    /// request is sent once, without the limiter.
    pub(crate) async fn run<F: Future<Output = Result<Attempt, Failure>>>(
        &self,
        is_idempotent: bool,
        send: impl Fn() -> F,
        report_slowdown: impl Fn(),
    ) -> Result<Attempt, Failure> {
        if self.count == 0 {
            return send().await;
        }

        let mut counted_retries = 0;
        let mut pauses_without_progress = 0;
        let began = Instant::now();
        let mut last_accepted_count = self.pace.accepted();
        loop {
            let permit = self.pace.admit(is_idempotent).await;
            let attempt = send().await?;
            let response = attempt.as_ref().ok();
            let requested_pause = response.and_then(pause_requested_by);
            let overload = self.report_to_limiter(permit, response, requested_pause, &report_slowdown);

            let others_were_accepted = overload.is_some() && last_accepted_count < self.pace.accepted();
            if others_were_accepted {
                last_accepted_count = self.pace.accepted();
                pauses_without_progress = 0;
            }

            let overload_may_pass = others_were_accepted || overload.is_some_and(|limit| self.pace.is_passing(limit));
            let is_retry_free = overload_may_pass && began.elapsed() < LONGEST_CALL;
            let is_out_of_retries = counted_retries == self.count && !is_retry_free;
            if is_out_of_retries || !may_repeat(is_idempotent, &attempt) {
                return Ok(attempt);
            }

            let doublings = if is_retry_free { pauses_without_progress } else { counted_retries };
            tokio::time::sleep(requested_pause.unwrap_or_else(|| backoff(doublings))).await;
            pauses_without_progress = MOST_DOUBLINGS.min(pauses_without_progress + 1);
            if !is_retry_free {
                counted_retries += 1;
            }
        }
    }

    /// Tells the shared limiter how an attempt has ended. If the registry has refused it for overload, returns the
    /// limit that it has hit.
    fn report_to_limiter(
        &self,
        permit: Permit<'_>,
        response: Option<&Response<Bytes>>,
        requested_pause: Option<Duration>,
        report_slowdown: &impl Fn(),
    ) -> Option<Overload> {
        match response.map(|response| response.status().as_u16()) {
            None => permit.lost(),
            Some(status @ (429 | 502 | 503)) => {
                let overload = if status == 429 { Overload::Rate } else { Overload::Concurrency };
                permit.refused(overload, requested_pause);
                return Some(overload);
            }
            Some(408 | 500 | 504) => drop(permit),
            Some(_) => {
                let is_slowed_down = permit.accepted();
                if is_slowed_down {
                    self.slowed.call_once(report_slowdown);
                }
            }
        }
        None
    }
}

/// Whether a request is safe to send twice. For example, a second delete of `latest` would take another version, and a
/// second `POST /x/keys` would make another key.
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

/// Returns the pause of a `Retry-After` header, up to [`MAX_PAUSE`]. A pause of zero counts as none.
fn pause_requested_by(response: &Response<Bytes>) -> Option<Duration> {
    let pause = retry_after(response.headers(), SystemTime::now())?;
    if pause.is_zero() { None } else { Some(pause.min(MAX_PAUSE)) }
}
