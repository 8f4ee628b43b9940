//! Keeps a process useful while its table is down or slow (`docs/internals/storage.md#calls-of-the-table`).
//!
//! A circuit breaker makes calls fail fast, and `http` then sends cached responses (stale-if-error) unless they were
//! invalidated.
//!
//! | Module | Job |
//! |---|---|
//! | `call_queue` | bounds the calls in flight, and refuses requests that would wait too long |
//! | `circuit_breaker` | decides whether the table is down, and probes it until it is back |
//! | `watched_call` | passes each attempt at a call through the queue and the breaker |
//! | `change_counters` | remembers what a cached response or caller was read from, and counts changes of that |
//! | `invalidation` | turns each read and commit of the process into such changes |

mod call_queue;
mod change_counters;
mod circuit_breaker;
mod invalidation;
mod watched_call;

pub use call_queue::{MAX_CALLS_IN_FLIGHT, Overloaded};
pub use change_counters::ReadSet;
pub(crate) use watched_call::AbandonedCall;

use crate::{Store, StoreError};
use call_queue::CallQueue;
use change_counters::ChangeCounters;
use circuit_breaker::CircuitBreaker;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// How many requests a process serves at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Concurrency {
    /// An instance of a Lambda function, which handles one request at a time. It cannot see whether the calls of other
    /// requests succeed, so it probes a throttling table for longer before it declares an outage.
    OneRequest,
    /// A server, which handles many requests at once.
    ManyRequests,
}

/// The circuit breaker, the queue of calls and the counters of changes with which a serving process copes with a slow
/// or unavailable DynamoDB table.
#[derive(Debug)]
pub(crate) struct OutageWatch {
    breaker: Arc<CircuitBreaker>,
    queue: CallQueue,
    counters: ChangeCounters,
}

impl Store {
    /// Returns a handle on the table with a circuit breaker, so that calls fail at once while the table is down. `name`
    /// is the table's name for messages. Commands do not use this: no client waits for them, so they retry until their
    /// deadline.
    #[must_use]
    pub fn with_outage_watch(mut self, name: &str, concurrency: Concurrency) -> Self {
        let breaker =
            Arc::new(CircuitBreaker::new(name, concurrency, Arc::clone(&self.shared.table), self.runtime().clone()));
        let queue = CallQueue::new(self.runtime().clone());
        Arc::make_mut(&mut self.shared).outage_watch =
            Some(Arc::new(OutageWatch { breaker, queue, counters: ChangeCounters::default() }));
        self
    }

    /// Whether this process watches the table for outages, with a circuit breaker.
    pub fn has_outage_watch(&self) -> bool {
        self.shared.outage_watch.is_some()
    }

    /// Whether the process has reached its limit of concurrent calls to the table, so that a further call would wait.
    pub fn is_saturated(&self) -> bool {
        self.shared.outage_watch.as_ref().is_some_and(|watch| watch.queue.is_full())
    }

    /// Waits, for at most `limit`, until a new request has room for its calls to the table. A process that does not
    /// watch for outages admits every request at once.
    pub async fn admit_request(&self, limit: Duration) -> Result<(), Overloaded> {
        match &self.shared.outage_watch {
            Some(watch) => watch.queue.admit_request(limit).await,
            None => Ok(()),
        }
    }

    /// Returns for how long the table has been known to be down, or `None` if no outage is known.
    pub fn down_for(&self) -> Option<Duration> {
        self.shared.outage_watch.as_ref()?.breaker.down_for()
    }

    /// Whether the table is known to be down. The log has said so, and need not repeat it for each failure.
    pub fn is_down(&self) -> bool {
        self.down_for().is_some()
    }

    /// Tells the circuit breaker that the table is up, because it has returned at least some items of a batch.
    pub(crate) fn record_partial_response(&self) {
        if let Some(watch) = &self.shared.outage_watch {
            watch.breaker.record_result(None);
        }
    }

    /// Appends the table's last failure, if it is recent, to an `Exhausted` error. That explains a timeout whose cause
    /// lies in another call: an earlier one of the request, or one that several requests share.
    pub(crate) fn add_recent_failure(&self, error: StoreError) -> StoreError {
        let cause = self.shared.outage_watch.as_ref().and_then(|watch| watch.breaker.recent_failure());
        match (error, cause) {
            (StoreError::Exhausted(why), Some(cause)) => StoreError::Exhausted(format!("{why}; last failure: {cause}")),
            (error, _) => error,
        }
    }

    /// Sends probes to a table that is down or may be down, to learn whether it responds. A server calls this every
    /// second, so that no request has to wait for a probe.
    pub async fn probe_if_failing(&self) {
        if let Some(watch) = &self.shared.outage_watch {
            watch.breaker.probe_in_background().await;
        }
    }
}

/// Locks a mutex even if it is poisoned. No panic leaves a value of this module half changed.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
