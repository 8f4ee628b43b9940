//! Puts the cause of every server error into the log, at a limited rate for each cause.

use crate::auth::RateLimiter;
use crate::protocol::error_response::ErrorResponse;
use registrar_api::ErrorCode;

const LINES_PER_SECOND: u32 = 1;
const BURST_LINES: u32 = 5;
/// Causes count as the same if they begin with the same letters. Their numbers are times and counts of attempts.
const COMPARED_LETTERS: usize = 160;

pub(crate) struct FailureLog(RateLimiter);

impl FailureLog {
    pub(super) fn new() -> Self {
        Self(RateLimiter::new(LINES_PER_SECOND, BURST_LINES))
    }

    /// Decides the `detail` of an error, which is logged when the response is made. `now` is in milliseconds.
    pub(super) fn limit(&self, mut refusal: ErrorResponse, now: u64) -> ErrorResponse {
        // An outage, an unreachable issuer and the time limit each write a line of their own.
        if refusal.code.status().is_server_error() && refusal.code != ErrorCode::Unavailable {
            refusal.detail.get_or_insert_with(|| refusal.message.clone());
        }
        let Some(detail) = refusal.detail.take() else { return refusal };
        let cause: String = detail.chars().filter(char::is_ascii_alphabetic).take(COMPARED_LETTERS).collect();
        refusal.detail = match self.0.take(&cause, now) {
            None => None,
            Some(0) => Some(detail),
            Some(left_out) => Some(format!("{detail} ({left_out} similar failures were not logged)")),
        };
        refusal
    }
}
