//! Makes one attempt at a call to the table, through the queue of calls and the circuit breaker. The attempt ends early
//! if the table is down.

use super::OutageWatch;
use super::circuit_breaker::MAX_FAILURES;
use crate::table::AttemptError;
use crate::{RefusalCause, Runtime, StoreError};
use aws_smithy_async::rt::sleep::AsyncSleep;
use futures_util::future::{Either, select};
use std::pin::{Pin, pin};
use std::time::Duration;

const TICK: Duration = Duration::from_millis(250);
/// The process starts to probe the table when it has answered no call for this many timer ticks (`TICK`).
const SILENT_TICKS: u32 = 3;

/// An attempt at a call that was given up, because the table is down or too many attempts got no response.
pub(crate) struct AbandonedCall {
    pub(crate) was_sent: bool,
}

impl OutageWatch {
    /// Makes one attempt at a call to the table, through the queue and the circuit breaker. It gives up if the table is
    /// down, or if `lost`, the number of earlier attempts with a server error or no response, is too high. That limit
    /// applies even while other calls succeed. Throttling and conflicts do not count towards it.
    pub(crate) async fn attempt<T, S>(
        &self,
        runtime: &Runtime,
        is_retry: bool,
        lost: u32,
        call: Pin<&mut impl Future<Output = (Result<T, AttemptError>, S)>>,
    ) -> Result<(Result<T, AttemptError>, S), AbandonedCall> {
        // A call beside this one may be making the last attempt.
        if lost + 1 >= MAX_FAILURES || !self.breaker.admits(is_retry).await {
            return Err(AbandonedCall { was_sent: false });
        }
        // The usual waits would use up the attempts within half a second.
        if lost >= MAX_FAILURES / 2 {
            runtime.sleep.sleep(TICK).await;
        }

        // The timers of the call, of its connection and of the breaker all start after the queue.
        let _slot = self.queue.slot_for_call().await;
        if self.breaker.down_for().is_some() {
            return Err(AbandonedCall { was_sent: false });
        }

        match select(call, pin!(self.wait_until_down(runtime))).await {
            Either::Left(((result, state), _)) => {
                self.breaker.record_result(result.as_ref().err());
                Ok((result.map_err(retry_expired_credentials), state))
            }
            Either::Right(_) => Err(AbandonedCall { was_sent: true }),
        }
    }

    pub(crate) fn error(&self, is_outcome_unknown: bool, cause: &str) -> StoreError {
        self.breaker.error(is_outcome_unknown, cause)
    }

    /// Completes once the table counts as down, and starts probes whenever the table stays silent. It counts timer
    /// ticks rather than clock time, so that a pause of the process is not mistaken for an outage.
    async fn wait_until_down(&self, runtime: &Runtime) {
        let mut silent = 0;
        while self.breaker.down_for().is_none() {
            let responses = self.breaker.responses();
            runtime.sleep.sleep(TICK).await;
            silent = if self.breaker.responses() == responses { silent + 1 } else { 0 };
            if silent == SILENT_TICKS {
                self.breaker.run_probes().await;
                silent = 0;
            }
        }
    }
}

/// Turns expired credentials into a retryable error, so that the call is repeated until they are renewed or the table
/// counts as down.
fn retry_expired_credentials(fault: AttemptError) -> AttemptError {
    match fault {
        AttemptError::Permanent(StoreError::Refused(RefusalCause::ExpiredCredentials, why)) => AttemptError::Busy(why),
        other => other,
    }
}
