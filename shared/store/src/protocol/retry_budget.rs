//! Decides how long and how often a failed operation, or a failed call to the table, is retried.

use super::deadline::{Deadline, FailedAttempts};
use crate::outage::{AbandonedCall, OutageWatch};
use crate::table::AttemptError;
use crate::{RefusalCause, Runtime, Store, StoreError};
use aws_smithy_async::rt::sleep::AsyncSleep;
use futures_util::FutureExt;
use futures_util::future::{Either, select};
use registrar_metrics::Metric;
use std::pin::{Pin, pin};
use std::time::{Duration, SystemTime};

/// The most attempts of one operation or call. The deadline alone is not enough, because the clock may stand still in
/// tests and jump on real machines.
const MAX_ATTEMPTS: u32 = 1_000;
pub(crate) const NO_RESPONSE: &str = "no response from the table";
const FIRST_WAIT: Duration = Duration::from_millis(4);
const LONGEST_WAIT: Duration = Duration::from_millis(250);
/// How long a call with expired credentials is retried, so that a command survives their renewal. It is short, because
/// the user should hear soon if they are not renewed.
const RENEWAL_WAIT: Duration = Duration::from_secs(5);

/// Limits the retries of one operation or call to the request's deadline. The caller reports each failed attempt, and
/// the budget then either waits before the next one or fails.
#[derive(Debug)]
pub struct RetryBudget<'a> {
    runtime: &'a Runtime,
    deadline: &'a Deadline,
    started: SystemTime,
    /// How many attempts have failed.
    attempts: u32,
}

impl RetryBudget<'_> {
    /// Records that an attempt failed because another writer committed first. It returns at once after the first
    /// failure, and waits briefly after later ones.
    ///
    /// # Errors
    /// [`StoreError::Exhausted`] when the budget is spent.
    pub async fn conflict(&mut self, doing: &str) -> Result<(), StoreError> {
        self.attempts += 1;
        Metric::Conflicts.count(&[]);
        self.check(doing, self.deadline.left_for_attempt(self.runtime.now())).map_err(|RetriesExhausted(why)| {
            StoreError::Exhausted(format!(
                "{why}: it conflicts with other writes (TransactionConflict, or a failed condition)"
            ))
        })?;
        self.wait_after(self.attempts - 1).await;
        Ok(())
    }

    /// Records that a call failed for a transient reason, such as throttling, and waits for a random time ("full
    /// jitter") before the next attempt.
    ///
    /// # Errors
    /// [`StoreError::Exhausted`] when the budget is spent.
    pub async fn transient(&mut self, why: &str) -> Result<(), StoreError> {
        Ok(self.next_call(why).await?)
    }

    /// Awaits `work` until the request's deadline at most. That time counts as waiting time of the request.
    ///
    /// # Errors
    /// [`StoreError::Exhausted`] if the budget is spent before `work` ends.
    pub async fn within<T>(&self, doing: &str, work: impl Future<Output = T>) -> Result<T, StoreError> {
        Ok(self.cut_off(doing, pin!(work)).await?)
    }

    async fn cut_off<T>(&self, doing: &str, work: Pin<&mut impl Future<Output = T>>) -> Result<T, RetriesExhausted> {
        // The timer is made only if the work has to wait. An embedded table answers most calls at once.
        let time_is_over = async {
            let _wait = self.deadline.wait(self.runtime);
            self.runtime.sleep.sleep(self.deadline.left(self.runtime.now())).await;
        };
        match select(work, pin!(time_is_over)).await {
            Either::Left((done, _)) => Ok(done),
            Either::Right(_) => Err(self.spent(doing)),
        }
    }

    fn spent(&self, why: &str) -> RetriesExhausted {
        Metric::Deadlines.count(&[]);
        RetriesExhausted(format!("{why}, after {} attempts in {:?}", self.attempts, self.elapsed()))
    }

    fn elapsed(&self) -> Duration {
        self.runtime.now().duration_since(self.started).unwrap_or_default()
    }

    /// Fails if the time or the attempts for retries are used up.
    fn check(&self, why: &str, left: Duration) -> Result<(), RetriesExhausted> {
        let is_spent = self.attempts >= MAX_ATTEMPTS || left.is_zero();
        if is_spent { Err(self.spent(why)) } else { Ok(()) }
    }

    /// Ends the call if no further attempt can succeed. Otherwise returns a description of the failure, and counts the
    /// attempt in `lost_attempts` if it got a server error or no response.
    fn fail_unless_retryable(
        &self,
        error: AttemptError,
        lost_attempts: &mut FailedAttempts<'_>,
    ) -> Result<String, NoResponse> {
        match error {
            AttemptError::Busy(why) => Ok(why),
            AttemptError::Permanent(StoreError::Refused(RefusalCause::ExpiredCredentials, why))
                if self.elapsed() < RENEWAL_WAIT =>
            {
                Ok(why)
            }
            AttemptError::Permanent(error) => Err(NoResponse::Failed(error)),
            AttemptError::Conflict(_) => Ok("transaction cancelled: TransactionConflict".to_owned()),
            AttemptError::Lost(why) => {
                lost_attempts.add();
                Ok(why)
            }
        }
    }

    /// Counts a failed attempt at a call, and waits before the next one. Fails instead if the time or the attempts are
    /// used up.
    async fn next_call(&mut self, why: &str) -> Result<(), RetriesExhausted> {
        self.attempts += 1;
        self.check(why, self.deadline.left(self.runtime.now()))?;
        Metric::Retries.count(&[]);
        self.wait_after(self.attempts).await;
        Ok(())
    }

    /// Waits for a random time before a retry. Its upper bound doubles with each of the `failures`, up to
    /// `LONGEST_WAIT`. With 0 failures it does not wait.
    async fn wait_after(&self, failures: u32) {
        let Some(doublings) = failures.checked_sub(1) else { return };
        let limit = FIRST_WAIT.saturating_mul(1 << doublings.min(16)).min(LONGEST_WAIT);
        let _wait = self.deadline.wait(self.runtime);
        self.runtime.sleep_up_to(limit).await;
    }
}

/// The error for retries whose time or attempts are used up. The text says why the last attempt failed.
struct RetriesExhausted(String);

impl From<RetriesExhausted> for StoreError {
    fn from(RetriesExhausted(why): RetriesExhausted) -> Self {
        Self::Exhausted(why)
    }
}

/// Why a call to the table has ended without a result, after any retries.
pub(crate) enum NoResponse {
    /// The call has failed in a way that a retry would not change, or the request had no time left to send it.
    Failed(StoreError),
    /// The table is down, or too many attempts got a server error or no response.
    Unavailable(StoreError),
    /// The time or the attempts for retries are used up, and no attempt has taken effect.
    Exhausted(String),
    /// The time or the attempts for retries are used up, and an attempt that got no response may have taken effect.
    Unknown(String),
}

impl NoResponse {
    /// Converts this into the error of a change that a client asked for, which says if it may have taken effect.
    pub(crate) fn of_change(self) -> StoreError {
        match self {
            Self::Unknown(why) => StoreError::OutcomeUnknown(why),
            Self::Unavailable(error) => error,
            other => other.into(),
        }
    }
}

impl From<NoResponse> for StoreError {
    /// Forgets whether an attempt may have taken effect, for calls that are harmless if they took effect unnoticed.
    fn from(error: NoResponse) -> Self {
        match error {
            NoResponse::Unavailable(Self::Unavailable { table, cause, .. }) => {
                Self::Unavailable { table, is_outcome_unknown: false, cause }
            }
            NoResponse::Failed(error) | NoResponse::Unavailable(error) => error,
            NoResponse::Exhausted(why) | NoResponse::Unknown(why) => Self::Exhausted(why),
        }
    }
}

impl Store {
    /// Returns a new budget for the retries of one operation, which ends at the deadline of this handle's request.
    pub fn retry_budget(&self) -> RetryBudget<'_> {
        let runtime = self.runtime();
        RetryBudget { started: runtime.now(), runtime, deadline: &self.deadline, attempts: 0 }
    }

    /// Sends a call to the table, and repeats it until it succeeds, fails permanently, or has used up its time or
    /// attempts.
    pub(crate) async fn retry_call<T, F>(&self, mut call: impl FnMut() -> F) -> Result<T, NoResponse>
    where
        F: Future<Output = Result<T, AttemptError>> + Send,
    {
        self.retry_call_with((), |()| call().map(|outcome| (outcome, ()))).await
    }

    /// Sends a call to the table until it succeeds, fails permanently, or the request's retry budget is spent. Each
    /// attempt passes a `state` to the next one, such as the keys of a batch that are still unread.
    ///
    /// An attempt is *lost* if it ends in a server error or in silence. It may have taken effect, so the error tells
    /// whether there was one.
    pub(crate) async fn retry_call_with<S, T, F>(
        &self,
        mut state: S,
        mut call: impl FnMut(S) -> F,
    ) -> Result<T, NoResponse>
    where
        F: Future<Output = (Result<T, AttemptError>, S)> + Send,
    {
        let mut budget = self.retry_budget();
        let time_left = self.deadline.left(budget.started);
        budget
            .check("no time is left", time_left)
            .map_err(|spent| NoResponse::Failed(self.add_recent_failure(spent.into())))?;

        let mut lost_attempts = self.deadline.lost_attempts();
        let mut last_failure: Option<String> = None;
        loop {
            // Make one attempt within the deadline, through the circuit breaker if the process has one.
            let cause = last_failure.as_deref().unwrap_or(NO_RESPONSE);
            let attempt = pin!(call(state));
            let (outcome, next_state) = if let Some(watch) = &self.shared.outage_watch {
                let is_retry = budget.attempts > 0;
                let mut watched_attempt =
                    Box::pin(watch.attempt(self.runtime(), is_retry, lost_attempts.counted(), attempt));
                let ending = budget.cut_off(cause, watched_attempt.as_mut()).await;
                fail_if_interrupted(ending, watch, &lost_attempts, cause)?
            } else {
                budget.cut_off(cause, attempt).await.map_err(|RetriesExhausted(why)| NoResponse::Unknown(why))?
            };

            let failure = match outcome {
                Ok(response) => return Ok(response),
                Err(error) => budget.fail_unless_retryable(error, &mut lost_attempts)?,
            };

            // Back off before the next attempt, if the budget allows one.
            if let Err(RetriesExhausted(why)) = Box::pin(budget.next_call(&failure)).await {
                return Err(if lost_attempts.any() { NoResponse::Unknown(why) } else { NoResponse::Exhausted(why) });
            }
            last_failure = Some(failure);
            state = next_state;
        }
    }
}

/// Returns the outcome of an attempt that has run to its end. Fails if the outage watch has abandoned the attempt, or
/// if the deadline has cut it off. `cause` describes the previous failure.
fn fail_if_interrupted<T>(
    ending: Result<Result<T, AbandonedCall>, RetriesExhausted>,
    watch: &OutageWatch,
    lost_attempts: &FailedAttempts<'_>,
    cause: &str,
) -> Result<T, NoResponse> {
    match ending {
        Ok(Ok(outcome)) => Ok(outcome),
        Ok(Err(abandoned_call)) => {
            let is_outcome_unknown = lost_attempts.any() || abandoned_call.was_sent;
            Err(NoResponse::Unavailable(watch.error(is_outcome_unknown, cause)))
        }
        Err(RetriesExhausted(_)) if lost_attempts.any() => Err(NoResponse::Unavailable(watch.error(true, cause))),
        Err(RetriesExhausted(why)) => Err(NoResponse::Unknown(why)),
    }
}
