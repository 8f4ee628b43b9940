//! Whether the table is down: it is if no call succeeds, not even reads of several other partitions.

use super::{Concurrency, lock};
use crate::table::{Consistency, Fault, Found, Table};
use crate::{COPIES, Key, Runtime, Scope, StoreError};
use aws_smithy_async::rt::sleep::AsyncSleep;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, Shared, select, select_all};
use registrar_metrics::Metric;
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// After this many failures in a row, calls wait for a diagnosis.
const SUSPICIOUS_FAILURES: u32 = 3;
/// The failures in a row, with those of the probes, after which the table is down.
pub(super) const MOST_FAILURES: u32 = 10;
/// Many calls can fail together on one hot partition, so their number alone decides nothing.
const FEWEST_PROBES: u32 = 4;
const STEPS: u32 = MOST_FAILURES - SUSPICIOUS_FAILURES;
/// The time between the probes of a diagnosis. Together with the silence before them, the usual steps stay under 3 seconds.
const STEP: Duration = Duration::from_millis(242);
/// An overloaded table throttles about every second probe, and a fleet makes thousands of diagnoses, so seven probes would misjudge it.
const OVERLOAD_STEPS: u32 = 25;
/// For how long a table counts as overloaded after it has throttled a call and answered the next.
const OVERLOAD_MEMORY: Duration = Duration::from_secs(10);
/// A table that needs longer for a read would be found down again.
const BACKGROUND_PATIENCE: Duration = Duration::from_millis(2_500);
/// A request probes if nothing else has for this long. That is so in a function, which is frozen between requests.
const PROBE_PAUSE: Duration = Duration::from_millis(1_250);
const BRIEF_PATIENCE: Duration = Duration::from_millis(70);
/// An older verdict may hide that the table is back, so the next probe gets the time for a new connection.
const VERDICT_LIFETIME: Duration = Duration::from_secs(4);
const FULL_PATIENCE: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(super) struct Health {
    name: String,
    concurrency: Concurrency,
    table: Arc<dyn Table>,
    runtime: Runtime,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// How many calls the table has answered.
    answers: u64,
    /// The failures since the last answer, and why the last one failed.
    failures: u32,
    cause: Option<String>,
    /// How many of these failures were throttling.
    throttled: u32,
    /// When an answer last followed throttling that was no outage, in milliseconds.
    overloaded: Option<u64>,
    diagnosis: Option<Shared<BoxFuture<'static, ()>>>,
    /// The last probe that a request has begun during the outage.
    probe: Option<Shared<BoxFuture<'static, ()>>>,
    outage: Option<Outage>,
}

/// Times are in milliseconds.
#[derive(Clone, Copy, Debug)]
struct Outage {
    since: u64,
    /// When the last probe began.
    probed: u64,
    /// When a probe last failed, or went unanswered although it had enough time.
    confirmed: u64,
}

impl Health {
    pub(super) fn new(name: &str, concurrency: Concurrency, table: Arc<dyn Table>, runtime: Runtime) -> Self {
        Self { name: name.to_owned(), concurrency, table, runtime, state: Mutex::default() }
    }

    pub(super) fn answers(&self) -> u64 {
        lock(&self.state).answers
    }

    pub(super) fn down_for(&self) -> Option<Duration> {
        lock(&self.state).outage.map(|outage| self.age_of(outage.since))
    }

    pub(super) fn error(&self, is_outcome_unknown: bool) -> StoreError {
        Metric::TableUnavailable.count(&[]);
        StoreError::Unavailable { table: self.name.clone(), is_outcome_unknown }
    }

    /// Notes the end of a call, and returns whether the table has answered. A conflict or a refusal is an answer.
    pub(super) fn note(&self, fault: Option<&Fault>) -> bool {
        let mut state = lock(&self.state);
        if let Some(Fault::Busy(why) | Fault::Lost(why)) = fault {
            state.failures = state.failures.saturating_add(1);
            state.throttled = state.throttled.saturating_add(matches!(fault, Some(Fault::Busy(_))).into());
            state.cause = Some(why.clone());
            return false;
        }
        let answers = state.answers + 1;
        let shows_overload = state.throttled > 0 && state.outage.is_none();
        let overloaded = if shows_overload { Some(self.runtime.now_millis()) } else { state.overloaded };
        let before = std::mem::replace(&mut *state, State { answers, overloaded, ..State::default() });
        drop(state);
        if let Some(outage) = before.outage {
            tracing::warn!(
                table = self.name,
                seconds = self.age_of(outage.since).as_secs(),
                "the outage of the table has ended"
            );
        }
        true
    }

    /// Whether a call may be sent. It waits while that is in doubt.
    pub(super) async fn admits(self: &Arc<Self>, is_retry: bool) -> bool {
        let (is_down, failures) = {
            let state = lock(&self.state);
            (state.outage.is_some(), state.failures)
        };
        if is_down {
            Box::pin(self.probe_for_request()).await;
        } else if is_retry && failures >= SUSPICIOUS_FAILURES {
            self.diagnose().await;
        }
        self.down_for().is_none()
    }

    /// Ends when the table has answered any call, or is down. All callers share one diagnosis.
    pub(super) async fn diagnose(self: &Arc<Self>) {
        let diagnosis = {
            let mut state = lock(&self.state);
            if state.outage.is_some() {
                return;
            }
            let answers = state.answers;
            state.diagnosis.get_or_insert_with(|| Arc::clone(self).run_diagnosis(answers).boxed().shared()).clone()
        };
        diagnosis.await;
    }

    async fn run_diagnosis(self: Arc<Self>, answers: u64) {
        let first_copy = self.any_copy();
        let mut probes = Vec::new();
        for (step, copy) in (0..OVERLOAD_STEPS).zip(first_copy..) {
            let is_patient = self.may_be_overloaded(step);
            if step >= STEPS && !is_patient {
                break;
            }
            if is_patient || step < FEWEST_PROBES || lock(&self.state).failures < MOST_FAILURES {
                probes.push(self.answer_to_probe(copy % COPIES).boxed());
            }
            select(select_all(&mut probes), pin!(self.runtime.sleep.sleep(STEP))).await;
            if self.answers() != answers {
                return;
            }
        }
        let now = self.runtime.now_millis();
        let mut state = lock(&self.state);
        if state.answers == answers {
            state.diagnosis = None;
            state.outage = Some(Outage { since: now, probed: now, confirmed: now });
            let cause = state.cause.as_deref().unwrap_or("no response");
            tracing::error!(
                table = self.name,
                cause,
                "an outage of the table has begun; requests that need it get 503"
            );
        }
    }

    /// Whether the table keeps throttling the probes, and may well be answering other processes.
    fn may_be_overloaded(&self, probes: u32) -> bool {
        let state = lock(&self.state);
        let was_overloaded = state.overloaded.is_some_and(|at| self.age_of(at) < OVERLOAD_MEMORY);
        state.throttled > probes && (was_overloaded || self.concurrency == Concurrency::OneRequest)
    }

    pub(super) async fn probe_in_background(&self) {
        // The requests that began a diagnosis may all have left.
        let diagnosis = lock(&self.state).diagnosis.clone();
        if let Some(diagnosis) = diagnosis {
            diagnosis.await;
        } else if self.claim_probe(Duration::ZERO).is_some() {
            self.probe_within(BACKGROUND_PATIENCE).await;
        }
    }

    /// The calls of a request share its probe. Otherwise the second would fail the request, and cancel the probe of the first.
    async fn probe_for_request(self: &Arc<Self>) {
        if let Some(outage) = self.claim_probe(PROBE_PAUSE) {
            let patience =
                if self.age_of(outage.confirmed) < VERDICT_LIFETIME { BRIEF_PATIENCE } else { FULL_PATIENCE };
            let health = Arc::clone(self);
            lock(&self.state).probe = Some(async move { health.probe_within(patience).await }.boxed().shared());
        }
        let probe = lock(&self.state).probe.clone();
        if let Some(probe) = probe {
            probe.await;
        }
    }

    fn claim_probe(&self, pause: Duration) -> Option<Outage> {
        let mut state = lock(&self.state);
        let outage = state.outage.as_mut().filter(|outage| self.age_of(outage.probed) >= pause)?;
        outage.probed = self.runtime.now_millis();
        Some(*outage)
    }

    async fn probe_within(&self, patience: Duration) {
        let probe = pin!(self.probe(self.any_copy()).map(|_| true));
        let timer = pin!(self.runtime.sleep.sleep(patience).map(|()| patience >= FULL_PATIENCE));
        let (is_conclusive, _) = select(probe, timer).await.factor_first();
        if is_conclusive && let Some(outage) = &mut lock(&self.state).outage {
            outage.confirmed = self.runtime.now_millis();
        }
    }

    /// Ends only if the table answers.
    async fn answer_to_probe(&self, copy: u8) {
        if !self.probe(copy).await {
            std::future::pending::<()>().await;
        }
    }

    /// Each guard item has a partition of its own.
    async fn probe(&self, copy: u8) -> bool {
        match self.table.read(&[Key::Settings(Scope::Shared, copy).address()], Consistency::Strong).await {
            Ok(found) if found.contains(&Found::Unread) => {
                self.note(Some(&Fault::Busy("keys left unprocessed".to_owned())))
            }
            read => self.note(read.as_ref().err()),
        }
    }

    fn any_copy(&self) -> u8 {
        self.runtime.entropy.next().to_le_bytes()[0] % COPIES
    }

    /// A clock that was set back makes a time old, so that nothing is trusted for too long.
    fn age_of(&self, millis: u64) -> Duration {
        Duration::from_millis(self.runtime.now_millis().abs_diff(millis))
    }
}
