//! Puts the cause of every server error into the log, at a limited rate for each cause and for all together.

use crate::auth::RateLimiter;
use crate::protocol::error_response::ErrorResponse;
use registrar_api::ErrorCode;

const LINES_PER_SECOND: u32 = 1;
const BURST_LINES: u32 = 5;
/// The rate limit for the log lines of all failures together. It bounds failures whose text differs each time.
const ALL_LINES_PER_SECOND: u32 = 5;
const ALL_BURST_LINES: u32 = 25;
/// How many letters at the start of two error texts must be equal for them to share a rate limit in the log. Words with
/// digits are left out, since they are times, counts and ids.
const COMPARED_LETTERS: usize = 160;

pub(crate) struct FailureLog {
    by_cause: RateLimiter,
    overall: RateLimiter,
}

impl FailureLog {
    pub(super) fn new() -> Self {
        Self {
            by_cause: RateLimiter::new(LINES_PER_SECOND, BURST_LINES),
            overall: RateLimiter::new(ALL_LINES_PER_SECOND, ALL_BURST_LINES),
        }
    }

    /// Decides whether an error is logged, by setting or removing its `detail`, which is logged when the response is
    /// made. A server error other than 503 gets its message as the detail if it has none. Over the rate limit, the
    /// detail is removed. `now` is in milliseconds.
    pub(super) fn limit(&self, mut refusal: ErrorResponse, now: u64) -> ErrorResponse {
        // An outage, an unreachable issuer and the time limit each write a line of their own.
        if refusal.code.status().is_server_error() && refusal.code != ErrorCode::Unavailable {
            refusal.detail.get_or_insert_with(|| refusal.message.clone());
        }
        let Some(detail) = refusal.detail.take() else { return refusal };
        let words = detail.split([' ', '"']).filter(|word| !word.contains(|letter: char| letter.is_ascii_digit()));
        let cause: String =
            words.flat_map(str::chars).filter(char::is_ascii_alphabetic).take(COMPARED_LETTERS).collect();
        let Some(similar) = self.by_cause.take(&cause, now) else { return refusal };
        refusal.detail = match self.overall.take("", now) {
            None => None,
            Some(0) if similar == 0 => Some(detail),
            Some(0) => Some(format!("{detail} ({similar} similar failures were not logged)")),
            Some(others) => Some(format!("{detail} (at least {} failures were not logged)", similar + others)),
        };
        refusal
    }
}
