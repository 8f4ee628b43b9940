//! A queue that limits the concurrent calls to the table, and holds new requests back while calls wait
//! (`docs/internals/storage.md#calls-of-the-table`).
//!
//! A semaphore would not do, because a slot must expire even if its holder is not polled. A request that waits for a
//! thread for long computations is not polled, and the request that runs on that thread may need the slot.
//!
//! When all slots are taken, running requests make their calls first, so a request that is refused for overload has
//! cost no work. Health checks, and requests that the cache can answer without a read, are not held back. The estimate
//! of the wait needs a few hundred requests to settle, so at the start of an overload a request may wait its whole time
//! for a 503.

use super::lock;
use crate::Runtime;
use aws_smithy_async::rt::sleep::AsyncSleep;
use futures_util::future::{Either, select};
use std::collections::BTreeMap;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Mutex;
use std::task::{Poll, Waker};
use std::time::Duration;

/// The most calls to the table that a serving process has in flight, not counting probes and calls that hang. At 5 ms a
/// call, this allows 12,800 calls a second. A tenth of a core still manages their TLS handshakes in time.
pub const MAX_CALLS_IN_FLIGHT: usize = 64;
/// After this time a call no longer counts as in flight, so that one hanging partition cannot block all other calls.
const SLOT_MILLIS: u64 = 2_000;
const EXPIRY_CHECK: Duration = Duration::from_millis(500);
/// The estimate of the waiting time averages over about this many requests, so that one stall causes no refusals.
const AVERAGED_REQUESTS: u32 = 256;

/// The error for a request that is refused before it begins, because it would wait too long for room to call the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Overloaded;

/// The kinds of waiters in the queue for calls to the table. Calls of running requests go before new requests, so that
/// running requests end soon and no work is wasted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Waiter {
    Call,
    NewRequest,
}

/// A waiter's place in the queue for calls to the table. Places sort by the kind of waiter, and then by arrival.
type Ticket = (Waiter, u64);

#[derive(Debug)]
pub(super) struct CallQueue {
    runtime: Runtime,
    state: Mutex<QueueState>,
}

/// Who holds a slot for a call to the table, and who waits for one. Times are in milliseconds.
#[derive(Debug, Default)]
struct QueueState {
    tickets: u64,
    /// The holders of a permit to call the table, each with the time at which it got the permit, in milliseconds.
    holders: BTreeMap<Ticket, u64>,
    waiting: BTreeMap<Ticket, Waker>,
    /// When a waiting request was last admitted, or when requests began to wait, whichever is later.
    last_admission: u64,
    /// The moving average of the time between two admissions of waiting requests.
    admission_interval: Duration,
}

/// A permit for one call to the table, or a place in the queue for such a permit. Dropping it releases either.
pub(super) struct Slot<'a> {
    queue: &'a CallQueue,
    ticket: Ticket,
}

impl CallQueue {
    pub(super) fn new(runtime: Runtime) -> Self {
        Self { runtime, state: Mutex::default() }
    }

    pub(super) fn is_full(&self) -> bool {
        lock(&self.state).is_full()
    }

    pub(super) async fn slot_for_call(&self) -> Slot<'_> {
        self.slot(Waiter::Call).await
    }

    /// Waits until a new request has room for its calls to the table. It fails after `limit`, or at once if the wait is
    /// expected to take nearly that long.
    pub(super) async fn admit_request(&self, limit: Duration) -> Result<(), Overloaded> {
        // The margin keeps an error of the estimate from turning an early refusal into a late one.
        if lock(&self.state).expected_wait() > limit / 5 * 4 {
            return Err(Overloaded);
        }

        match select(pin!(self.slot(Waiter::NewRequest)), self.runtime.sleep.sleep(limit)).await {
            Either::Left(_) => Ok(()),
            Either::Right(_) => Err(Overloaded),
        }
    }

    async fn slot(&self, waiter: Waiter) -> Slot<'_> {
        let slot = Slot { queue: self, ticket: lock(&self.state).enter(waiter, self.runtime.now_millis()) };

        let granted = poll_fn(|context| match lock(&self.state).waiting.get_mut(&slot.ticket) {
            Some(waker) => {
                waker.clone_from(context.waker());
                Poll::Pending
            }
            None => Poll::Ready(()),
        });
        select(granted, pin!(self.keep_expiring_slots())).await;
        slot
    }

    async fn keep_expiring_slots(&self) {
        loop {
            // One check serves all waiters. If each kept its pace, a long queue would take the time that should shorten
            // it.
            let rounds = u32::try_from(1 + lock(&self.state).waiting.len() / MAX_CALLS_IN_FLIGHT).unwrap_or(u32::MAX);
            self.runtime.sleep.sleep(EXPIRY_CHECK * rounds).await;
            self.free_slots(|state, now| state.holders.retain(|_, since| now.abs_diff(*since) < SLOT_MILLIS));
        }
    }

    /// Runs `free`, which releases slots for calls to the table. Then it gives the free slots to the next waiters, and
    /// wakes them.
    fn free_slots(&self, free: impl FnOnce(&mut QueueState, u64)) {
        let now = self.runtime.now_millis();
        let mut state = lock(&self.state);
        free(&mut state, now);
        let granted: Vec<_> = std::iter::from_fn(|| state.grant_next(now)).collect();

        drop(state);
        granted.into_iter().for_each(Waker::wake);
    }
}

impl QueueState {
    fn is_full(&self) -> bool {
        self.holders.len() >= MAX_CALLS_IN_FLIGHT
    }

    fn has_waiting_request(&self) -> bool {
        matches!(self.waiting.last_key_value(), Some(((Waiter::NewRequest, _), _)))
    }

    fn expected_wait(&self) -> Duration {
        // The first request always waits, which keeps the average current.
        if !self.has_waiting_request() {
            return Duration::ZERO;
        }
        self.admission_interval.saturating_mul(self.waiting.len().try_into().unwrap_or(u32::MAX))
    }

    fn enter(&mut self, waiter: Waiter, now: u64) -> Ticket {
        self.tickets += 1;
        let ticket = (waiter, self.tickets);
        if !self.is_full() {
            self.holders.insert(ticket, now);
            return ticket;
        }

        if !self.has_waiting_request() {
            self.last_admission = now;
        }
        self.waiting.insert(ticket, Waker::noop().clone());
        ticket
    }

    fn grant_next(&mut self, now: u64) -> Option<Waker> {
        if self.is_full() {
            return None;
        }
        let (ticket, waker) = self.waiting.pop_first()?;
        self.holders.insert(ticket, now);

        if ticket.0 == Waiter::NewRequest {
            // A longer interval comes of a paused process, or of a clock that was set.
            let interval = Duration::from_millis(now.abs_diff(self.last_admission).min(SLOT_MILLIS));
            self.admission_interval =
                (self.admission_interval * (AVERAGED_REQUESTS - 1) + interval) / AVERAGED_REQUESTS;
            self.last_admission = now;
        }
        Some(waker)
    }
}

impl Drop for Slot<'_> {
    fn drop(&mut self) {
        self.queue.free_slots(|state, _| {
            state.holders.remove(&self.ticket);
            state.waiting.remove(&self.ticket);
        });
    }
}
