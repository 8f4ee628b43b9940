//! The circuit breaker of the table. It opens only if no call succeeds, not even probes of other partitions over new
//! connections.
//!
//! # States
//!
//! | State | In `BreakerState` | Calls | Next state |
//! |---|---|---|---|
//! | closed | neither field below | are sent | probing, after 3 failures in a row or 750 ms of silence |
//! | probing | `probing` | first attempts are sent, and retries wait | closed at any response; open after 7 steps without one |
//! | open | `outage` | fail at once | closed when a probe gets a response |
//!
//! A 5xx, throttling and expired credentials are failures. Any other result counts as a response, even a conflict or
//! denied access.
//!
//! There is no half-open state in which requests try their luck, because probes do that. A server probes every second.
//! A function is frozen between requests, so there a request waits for a short probe. So does a request that wakes a
//! paused server.
//!
//! # Timeline
//!
//! The constants follow from one promise: an outage costs a request at most 3 seconds and 10 calls. For a table that
//! hangs:
//!
//! ```text
//!     0 ms  a call is sent
//!   750 ms  `watched_call` has counted 3 silent ticks; the first probe is sent, and another at each STEP of 242 ms
//! 1,234 ms  RECONNECT_STEP: the connection pool is dropped
//! 2,444 ms  the 7 STEPS are over (10 calls, less the 3 that may fail before the probes); the breaker opens
//! ```
//!
//! Earlier calls keep running meanwhile, so a table that takes 2.2 seconds for each call stays in use. If the table
//! only throttles, it may be serving other processes, and the probes can continue for 25 `OVERLOAD_STEPS`, or 6
//! seconds.

use super::{Concurrency, lock};
use crate::table::{AttemptError, Consistency, ReadOutcome, Table};
use crate::{COPIES, Key, RefusalCause, Runtime, Scope, StoreError};
use aws_smithy_async::rt::sleep::AsyncSleep;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, Shared, select, select_all};
use registrar_metrics::Metric;
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// After this many failed calls in a row, retries wait until probes have shown whether the table is down.
const SUSPICIOUS_FAILURES: u32 = 3;
/// A limit on failed calls to the table. After this many in a row, the circuit breaker normally sends no more probes
/// than `MIN_PROBES`. It also bounds the attempts of one call that get a server error or no response.
pub(super) const MAX_FAILURES: u32 = 10;
/// The fewest probes that are sent before the table counts as down. Failed calls alone prove nothing, because many can
/// fail together on one hot partition.
const MIN_PROBES: u32 = 4;
/// How many probes of a table that may be down use the existing connections. Later probes use new ones. Mostly the
/// table answers before that, and the connection pool is kept.
const RECONNECT_STEP: u32 = 2;
const STEPS: u32 = MAX_FAILURES - SUSPICIOUS_FAILURES;
/// The time between two probes of a table that may be down. It is chosen so that an outage is normally detected within
/// 3 seconds of the first unanswered call.
const STEP: Duration = Duration::from_millis(242);
/// The most probes that are sent before a table counts as down, if it may only be overloaded. Such a table throttles
/// about every second probe, and a fleet makes thousands of probe rounds, so the usual seven probes would misjudge it.
const OVERLOAD_STEPS: u32 = 25;
/// For how long a table counts as overloaded after it has throttled a call and answered the next.
const OVERLOAD_MEMORY: Duration = Duration::from_secs(10);
/// For how long the cause of a failed call is added to later errors, to explain them. It is longer than the 5 seconds
/// after which an attempt times out.
const CAUSE_MEMORY: Duration = Duration::from_secs(6);
/// The timeout of a background probe during an outage. A table that needs longer for a read would be found down again.
const BACKGROUND_TIMEOUT: Duration = Duration::from_millis(2_500);
/// During an outage, a request probes the table itself if no probe has begun for this long. That happens in a Lambda
/// function, which is frozen between requests.
const PROBE_PAUSE: Duration = Duration::from_millis(1_250);
const BRIEF_TIMEOUT: Duration = Duration::from_millis(70);
/// If an outage was last confirmed this long ago, the table may be back. A request's next probe then gets
/// `FULL_TIMEOUT`, which is enough for a new connection.
const VERDICT_LIFETIME: Duration = Duration::from_secs(4);
const FULL_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(super) struct CircuitBreaker {
    name: String,
    concurrency: Concurrency,
    table: Arc<dyn Table>,
    runtime: Runtime,
    state: Mutex<BreakerState>,
}

#[derive(Debug, Default)]
struct BreakerState {
    /// How many calls the table has answered.
    responses: u64,
    /// How many calls to the table have failed since its last response.
    failures: u32,
    /// When a call to the table last failed, in milliseconds since the epoch, and why.
    last_failure: Option<(u64, String)>,
    /// How many of the failures since the last response were `AttemptError::Busy`, which is taken for throttling.
    throttled: u32,
    /// Whether the last failure since the last response was caused by expired credentials.
    lacks_credentials: bool,
    /// When the table last responded after throttling calls, outside an outage, in milliseconds. That shows a table
    /// which is overloaded rather than down.
    overloaded: Option<u64>,
    probing: Option<Shared<BoxFuture<'static, ()>>>,
    /// The last probe that a request has begun during the outage.
    probe: Option<Shared<BoxFuture<'static, ()>>>,
    outage: Option<Outage>,
}

impl BreakerState {
    fn failing_part(&self) -> &'static str {
        if self.lacks_credentials { "the AWS credentials" } else { "the table" }
    }
}

/// A current outage of the table. Times are in milliseconds since the epoch.
#[derive(Clone, Copy, Debug)]
struct Outage {
    since: u64,
    /// When the last probe of the table began, in milliseconds since the epoch.
    probed: u64,
    /// When the outage was last confirmed, in milliseconds since the epoch: at its start, or when a probe failed or
    /// went unanswered although it had enough time.
    confirmed: u64,
}

#[derive(PartialEq, Eq)]
enum ProbeRound {
    Finished,
    /// The process was frozen or paused, so its earlier failures say nothing about the table now.
    Interrupted,
}

impl CircuitBreaker {
    pub(super) fn new(name: &str, concurrency: Concurrency, table: Arc<dyn Table>, runtime: Runtime) -> Self {
        Self { name: name.to_owned(), concurrency, table, runtime, state: Mutex::default() }
    }

    pub(super) fn responses(&self) -> u64 {
        lock(&self.state).responses
    }

    pub(super) fn down_for(&self) -> Option<Duration> {
        lock(&self.state).outage.map(|outage| self.age_of(outage.since))
    }

    pub(super) fn error(&self, is_outcome_unknown: bool, cause: &str) -> StoreError {
        Metric::TableUnavailable.count(&[]);
        let cause = self.down_for().is_none().then(|| cause.to_owned());
        StoreError::Unavailable { table: self.name.clone(), is_outcome_unknown, cause }
    }

    pub(super) fn recent_failure(&self) -> Option<String> {
        let (at, cause) = lock(&self.state).last_failure.clone()?;
        (self.age_of(at) < CAUSE_MEMORY).then_some(cause)
    }

    /// Records the result of a call, and returns whether the table has responded.
    ///
    /// Throttling, a lost call and expired credentials add to the failures in a row. Any other result is a response,
    /// even a conflict or denied access: it resets the failures and ends an outage.
    pub(super) fn record_result(&self, fault: Option<&AttemptError>) -> bool {
        let mut state = lock(&self.state);
        if let Some(
            AttemptError::Busy(why)
            | AttemptError::Lost(why)
            | AttemptError::Permanent(StoreError::Refused(RefusalCause::ExpiredCredentials, why)),
        ) = fault
        {
            state.failures = state.failures.saturating_add(1);
            if matches!(fault, Some(AttemptError::Busy(_))) {
                state.throttled = state.throttled.saturating_add(1);
            }
            state.lacks_credentials = matches!(fault, Some(AttemptError::Permanent(_)));
            state.last_failure = Some((self.runtime.now_millis(), why.clone()));
            return false;
        }

        let responses = state.responses + 1;
        let shows_overload = state.throttled > 0 && state.outage.is_none();
        let overloaded = if shows_overload { Some(self.runtime.now_millis()) } else { state.overloaded };
        let last_failure = state.last_failure.take();
        let closed_state = BreakerState { responses, last_failure, overloaded, ..BreakerState::default() };
        let previous_state = std::mem::replace(&mut *state, closed_state);
        drop(state);

        if let Some(outage) = previous_state.outage {
            tracing::warn!(
                table = self.name,
                seconds = self.age_of(outage.since).as_secs(),
                "the outage of {} has ended",
                previous_state.failing_part()
            );
        }
        true
    }

    /// Returns whether a call may be sent, which is so unless the table is down. During an outage, and for a retry
    /// after several failures in a row, it may first wait for probes of the table.
    pub(super) async fn admits(self: &Arc<Self>, is_retry: bool) -> bool {
        let (is_down, failures) = {
            let state = lock(&self.state);
            (state.outage.is_some(), state.failures)
        };
        if is_down {
            Box::pin(self.probe_for_request()).await;
        } else if is_retry && failures >= SUSPICIOUS_FAILURES {
            self.run_probes().await;
        }
        self.down_for().is_none()
    }

    /// Probes the table until it answers any call or counts as down. Concurrent callers share one round of probes.
    pub(super) async fn run_probes(self: &Arc<Self>) {
        let probing = {
            let mut state = lock(&self.state);
            if state.outage.is_some() {
                return;
            }
            let responses = state.responses;
            state.probing.get_or_insert_with(|| Arc::clone(self).probe_then_open(responses).boxed().shared()).clone()
        };
        probing.await;
    }

    async fn probe_then_open(self: Arc<Self>, responses: u64) {
        while self.probe_in_steps(responses).await == ProbeRound::Interrupted {}
        let cause = self.recent_failure().unwrap_or_else(|| "no response".to_owned());
        let now = self.runtime.now_millis();
        let mut state = lock(&self.state);
        if state.responses == responses {
            state.probing = None;
            state.outage = Some(Outage { since: now, probed: now, confirmed: now });
            tracing::error!(
                table = self.name,
                cause,
                "an outage of {} has begun; requests that need {} get 503",
                state.failing_part(),
                if state.lacks_credentials { "them" } else { "it" }
            );
        }
    }

    async fn probe_in_steps(&self, responses: u64) -> ProbeRound {
        let first_copy = self.any_copy();
        let mut probes = Vec::new();
        for (step, copy) in (0..OVERLOAD_STEPS).zip(first_copy..) {
            let may_be_overloaded = self.may_be_overloaded(step);
            if step >= STEPS && !may_be_overloaded {
                break;
            }
            if step == RECONNECT_STEP {
                self.table.reconnect();
            }
            if may_be_overloaded || step < MIN_PROBES || lock(&self.state).failures < MAX_FAILURES {
                probes.push(self.probe_or_wait(copy % COPIES).boxed());
            }
            let began = self.runtime.now_millis();
            select(select_all(&mut probes), pin!(self.runtime.sleep.sleep(STEP))).await;
            if self.responses() != responses {
                break;
            }
            if self.age_of(began) > STEP + PROBE_PAUSE {
                return ProbeRound::Interrupted;
            }
        }
        ProbeRound::Finished
    }

    /// Whether the table keeps throttling the probes, and may well be answering other processes.
    fn may_be_overloaded(&self, probes: u32) -> bool {
        let state = lock(&self.state);
        let was_overloaded = state.overloaded.is_some_and(|at| self.age_of(at) < OVERLOAD_MEMORY);
        state.throttled > probes && (was_overloaded || self.concurrency == Concurrency::OneRequest)
    }

    pub(super) async fn probe_in_background(self: &Arc<Self>) {
        // The requests that began a probe round may all have left.
        let probing = lock(&self.state).probing.clone();
        if let Some(probing) = probing {
            return probing.await;
        }
        // After a pause of the process, this starts the probe that requests wait for. Otherwise it returns at once.
        self.probe_for_request().await;
        let now = self.runtime.now_millis();
        match &mut lock(&self.state).outage {
            Some(outage) => outage.probed = now,
            None => return,
        }
        self.probe_within(BACKGROUND_TIMEOUT).await;
    }

    /// During an outage, waits for the probe of the table that requests share, and starts one if it is due. If each
    /// call made its own decision, a request's second call would fail at once and cancel the probe of its first.
    async fn probe_for_request(self: &Arc<Self>) {
        if let Some(probe) = self.shared_probe() {
            probe.await;
        }
    }

    /// During an outage, returns the probe of the table that requests wait for, and starts a new one if that is due. It
    /// does both under one lock, so that no request misses a new probe.
    fn shared_probe(self: &Arc<Self>) -> Option<Shared<BoxFuture<'static, ()>>> {
        let mut state = lock(&self.state);
        let outage = state.outage.as_mut()?;
        if self.age_of(outage.probed) >= PROBE_PAUSE {
            outage.probed = self.runtime.now_millis();
            let is_verdict_old = self.age_of(outage.confirmed) >= VERDICT_LIFETIME;
            let timeout = if is_verdict_old { FULL_TIMEOUT } else { BRIEF_TIMEOUT };
            let breaker = Arc::clone(self);
            state.probe = Some(async move { breaker.probe_within(timeout).await }.boxed().shared());
        }
        state.probe.clone()
    }

    /// Probes the table once during an outage, for at most `timeout`. It uses a new connection, because a dead one
    /// would prolong the outage.
    async fn probe_within(&self, timeout: Duration) {
        self.table.reconnect();
        let began = self.runtime.now_millis();
        let probe = pin!(self.probe(self.any_copy()).map(|_| true));
        let timer = pin!(self.runtime.sleep.sleep(timeout).map(|()| timeout >= FULL_TIMEOUT));
        let (is_conclusive, _) = select(probe, timer).await.factor_first();
        let was_paused = self.age_of(began) > timeout + STEP;
        if is_conclusive
            && !was_paused
            && let Some(outage) = &mut lock(&self.state).outage
        {
            outage.confirmed = self.runtime.now_millis();
        }
    }

    /// Sends one probe. It completes if the table responds, and otherwise stays pending for ever.
    async fn probe_or_wait(&self, copy: u8) {
        if !self.probe(copy).await {
            std::future::pending::<()>().await;
        }
    }

    /// Reads one copy of the registry-wide settings, and returns whether the table has responded. Each copy has a
    /// partition of its own.
    async fn probe(&self, copy: u8) -> bool {
        match self.table.read(&[Key::Settings(Scope::Shared, copy).address()], Consistency::Strong).await {
            Ok(found) if found.contains(&ReadOutcome::Unread) => {
                self.record_result(Some(&AttemptError::Busy("keys left unprocessed".to_owned())))
            }
            read => self.record_result(read.as_ref().err()),
        }
    }

    fn any_copy(&self) -> u8 {
        self.runtime.entropy.next().to_le_bytes()[0] % COPIES
    }

    /// Returns the time since `millis`. If the clock was set back, the distance counts as age too, so that nothing is
    /// trusted for too long.
    fn age_of(&self, millis: u64) -> Duration {
        Duration::from_millis(self.runtime.now_millis().abs_diff(millis))
    }
}
