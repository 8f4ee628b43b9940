//! An adaptive rate and concurrency limiter that all requests to one registry share, so that they slow down together
//! when it is overloaded.
//!
//! Nothing is limited at first. A refusal halves the number of requests in flight, and their rate too if it is a 429 or
//! that number is down to one. Each accepted request gives a little back, which leaves part of the registry's limit to
//! its other clients.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until};

const FIRST_PAUSE: Duration = Duration::from_millis(200);
pub(crate) const MAX_PAUSE: Duration = Duration::from_secs(30);
/// How long the client keeps throttling itself after the registry's last refusal for overload. The limits are then
/// lifted at the next request that is safe to repeat.
const MEMORY: Duration = Duration::from_mins(1);
const SECOND: Duration = Duration::from_secs(1);
/// The lower bound for the first rate limit that the client sets itself after a refusal for overload, in requests a
/// second. That limit is half the measured rate, but a command that is refused at its start has not measured any.
const LEAST_FIRST_RATE: f64 = 20.0;
const LEAST_RATE: f64 = 1.0;
/// How much each accepted request raises the client's rate limit, in requests a second. A limit that is fully used
/// therefore grows by a tenth each second.
const RATE_STEP: f64 = 0.1;
/// How slowly the limit of requests in flight recovers. A limit of N grows by one after N times this many requests have
/// been accepted.
const ROUNDS_PER_STEP: f64 = 20.0;

/// Returns how long to wait before a retry. The pause doubles with each `round`, counted from 0, has random jitter, and
/// is at most `MAX_PAUSE`.
pub(crate) fn backoff(round: u16) -> Duration {
    (FIRST_PAUSE * 2_u32.saturating_pow(round.into())).mul_f64(0.5 + fastrand::f64()).min(MAX_PAUSE)
}

/// Which limit of the registry a refusal suggests: its rate (429), or its concurrency (502 and 503).
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Overload {
    Rate,
    Concurrency,
}

impl Overload {
    /// Returns how long after its last accepted request a registry may refuse for overload before it counts as down.
    /// The time for a rate limit is over a minute, since quotas are often by the minute.
    const fn patience(self) -> Duration {
        Duration::from_secs(match self {
            Self::Rate => 65,
            Self::Concurrency => 10,
        })
    }
}

#[derive(Default)]
pub(crate) struct AdaptiveLimiter {
    state: Mutex<State>,
    /// The lock at which requests wait, in the order of their arrival, until the limiter lets them be sent.
    queue: tokio::sync::Mutex<()>,
    ended: Notify,
}

#[derive(Default)]
struct State {
    in_flight: u32,
    /// Whether a request that is unsafe to repeat is in flight while the client is throttling, so that others must
    /// wait.
    is_exclusive: bool,
    accepted: u64,
    last_accepted: Option<Instant>,
    /// The times at which the registry has accepted requests during the last second. They give the measured rate.
    recent: VecDeque<Instant>,
    /// How often the client has lowered its limits. It shows whether a refused request began before the last decrease,
    /// so that requests which were in flight together lower the limits only once.
    decrease_count: u64,
    limits: Option<Limits>,
}

struct Limits {
    /// The most requests that the throttled client may have in flight at once. It grows in fractions of a request.
    window: f64,
    /// The most requests a second that the throttled client may send, or `None` if only its concurrency is limited.
    rate: Option<f64>,
    not_before: Instant,
    refused_at: Instant,
    /// How many requests the registry had accepted when the client last lowered its limits.
    accepted: u64,
}

impl Limits {
    /// Lets no request start before `time`.
    fn hold_until(&mut self, time: Instant) {
        self.not_before = self.not_before.max(time);
    }

    /// Halves the limit of requests in flight, down to one. It also lowers the rate limit if the registry seems to
    /// limit the rate: after a 429, or if only one request was allowed in flight already.
    fn halve(&mut self, overload: Overload, measured_rate: f64) {
        // Some proxies limit a rate with 503.
        let is_rate_limited = overload == Overload::Rate || self.window < 2.0;
        self.window = (self.window / 2.0).max(1.0);
        if is_rate_limited {
            self.rate = Some(match self.rate {
                Some(rate) => (rate / 2.0).max(LEAST_RATE),
                None => (measured_rate / 2.0).max(LEAST_FIRST_RATE),
            });
        }
    }
}

enum Wait {
    Until(Instant),
    ForAnother,
}

impl State {
    fn admit(&mut self, is_repeatable: bool, now: Instant) -> Result<u64, Wait> {
        if is_repeatable {
            self.limits.take_if(|limits| now > limits.refused_at + MEMORY);
        }
        if let Some(limits) = &mut self.limits {
            // A 502 ends a call that cannot be repeated, so our other requests must not cause one.
            let window = if self.is_exclusive || !is_repeatable { 1.0 } else { limits.window };
            if f64::from(self.in_flight + 1) > window {
                return Err(Wait::ForAnother);
            }
            if now < limits.not_before {
                return Err(Wait::Until(limits.not_before));
            }
            limits.not_before = now + limits.rate.map_or(Duration::ZERO, |rate| SECOND.div_f64(rate));
            self.is_exclusive = !is_repeatable;
        }
        self.in_flight += 1;
        Ok(self.decrease_count)
    }

    /// Returns the time since the registry last accepted a request. Returns `None` if it has accepted none, or none for
    /// so long that it counts as down.
    fn time_since_accepted(&self, overload: Overload) -> Option<Duration> {
        Some(self.last_accepted?.elapsed()).filter(|&time| time < overload.patience())
    }

    fn measured_rate(&mut self, now: Instant) -> f64 {
        while self.recent.front().is_some_and(|&then| now > then + SECOND) {
            self.recent.pop_front();
        }
        u32::try_from(self.recent.len()).unwrap_or(u32::MAX).into()
    }
}

impl AdaptiveLimiter {
    /// Waits until a request may be sent.
    pub(crate) async fn admit(&self, is_repeatable: bool) -> Permit<'_> {
        let _first_in_line = self.queue.lock().await;
        loop {
            let admitted = self.state().admit(is_repeatable, Instant::now());
            match admitted {
                Ok(decrease_count) => return Permit { limiter: self, decrease_count },
                Err(Wait::Until(time)) => sleep_until(time).await,
                Err(Wait::ForAnother) => self.ended.notified().await,
            }
        }
    }

    /// Returns how many requests the registry has accepted.
    pub(crate) fn accepted(&self) -> u64 {
        self.state().accepted
    }

    /// Returns whether the registry has accepted a request so recently that its overload is probably temporary.
    pub(crate) fn is_passing(&self, overload: Overload) -> bool {
        self.state().time_since_accepted(overload).is_some()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The limiter's permission to send one request, which counts as in flight until this value is dropped.
pub(crate) struct Permit<'a> {
    limiter: &'a AdaptiveLimiter,
    decrease_count: u64,
}

impl Permit<'_> {
    /// Records that the registry has accepted this request, and raises the limits a little. Returns whether the client
    /// is throttling its requests at present.
    pub(crate) fn accepted(self) -> bool {
        let state = &mut *self.limiter.state();
        let now = Instant::now();
        state.accepted += 1;
        state.last_accepted = Some(now);
        state.recent.push_back(now);
        let measured = state.measured_rate(now);
        let Some(limits) = &mut state.limits else { return false };
        // The step shrinks as the window grows, so the window gains one after `ROUNDS_PER_STEP` full windows.
        limits.window += 1.0 / (ROUNDS_PER_STEP * limits.window);
        // A rate that is not used says nothing about the registry.
        if let Some(rate) = &mut limits.rate
            && *rate < 4.0 * measured
        {
            *rate += RATE_STEP;
        }
        true
    }

    /// Records that the registry has refused this request for overload, and halves the client's limits. They are not
    /// halved again if this request began before the last decrease, or if none was accepted since. Unless the registry
    /// counts as down, all requests are also held back for at least `retry_after`.
    pub(crate) fn refused(self, overload: Overload, retry_after: Option<Duration>) {
        let state = &mut *self.limiter.state();
        let now = Instant::now();
        let measured_rate = state.measured_rate(now);
        let time_since_accepted = state.time_since_accepted(overload);

        // Requests that were in flight together lower the limits only once. And if nothing was accepted since the last
        // decrease, a slower pace would only delay the end of the command.
        let must_decrease = match &state.limits {
            Some(limits) => self.decrease_count == state.decrease_count && limits.accepted < state.accepted,
            None => true,
        };
        let initial_limits =
            Limits { window: state.in_flight.into(), rate: None, not_before: now, refused_at: now, accepted: 0 };
        let limits = state.limits.get_or_insert(initial_limits);
        limits.refused_at = now;

        // The longer a quota has been used up, the more rarely a request tests whether it is back.
        let requested_pause = retry_after.unwrap_or_default();
        if let Some(elapsed) = time_since_accepted {
            let probe_pause = (elapsed / 8).min(2 * SECOND);
            limits.hold_until(now + requested_pause.max(probe_pause));
        }

        if must_decrease {
            limits.hold_until(now + requested_pause);
            state.decrease_count += 1;
            limits.accepted = state.accepted;
            limits.halve(overload, measured_rate);
        }
    }

    /// Records that this request got no response, and ends the client's throttling. Otherwise the waiting requests
    /// would run into their timeouts one after another.
    pub(crate) fn lost(self) {
        self.limiter.state().limits = None;
    }
}

impl Drop for Permit<'_> {
    fn drop(&mut self) {
        let mut state = self.limiter.state();
        state.in_flight -= 1;
        state.is_exclusive = false;
        self.limiter.ended.notify_one();
    }
}
