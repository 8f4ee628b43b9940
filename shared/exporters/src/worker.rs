//! Runs one exporter step by step, and saves its progress after each step. A lease keeps other processes from running
//! the same exporter.

use crate::clients::{self, CachedDestination, fresh};
use crate::marks::TableMarks;
use crate::naming::SubjectMapping;
use crate::step::ExportStep;
use registrar_client::Failure;
use registrar_delivery::Lease;
use registrar_net::HttpsClient;
use registrar_registry::{EXPORTER_URL, Registry};
use registrar_store::{ExporterItem, ExporterProgress, ExporterState, FeedHead, Progress, Store, StoreError};
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The part of the table key that marks a lease as an exporter's, as opposed to a webhook's. A lease lets only one
/// process at a time run an exporter.
pub(crate) const LEASES: &str = "exporter";
/// How long an exporter's worker thread keeps beginning new batches. The limit lets a Lambda invocation end.
const TURN: Duration = Duration::from_secs(10);
const HEARTBEAT: Duration = Duration::from_secs(10);
const FIRST_PAUSE_MILLIS: u64 = 250;
const LONGEST_PAUSE_MILLIS: u64 = 60_000;
const MAX_TRACE_CHARS: usize = 2_000;

/// What the worker threads of all exporters in a process share, such as the registry and the HTTPS client.
pub(crate) struct WorkerContext {
    pub(crate) registry: Registry,
    pub(crate) https: HttpsClient,
    pub(crate) cluster_id: String,
    /// Whether no other process uses this registry's data, so that an exporter can run without taking a lease.
    pub(crate) is_alone: bool,
}

/// Returns the time until an exporter's next step is due, or `None` if it is paused or has nothing to do.
pub(crate) fn due(exporter: &ExporterItem, progress: &ExporterProgress, feed: FeedHead, now: u64) -> Option<Duration> {
    if progress.state(exporter) == ExporterState::Paused {
        return None;
    }
    if (progress.pass, progress.run) != (exporter.pass, exporter.run) {
        return Some(Duration::ZERO);
    }
    let has_work = progress.scan.is_some() || !progress.waiting.is_empty() || progress.cursor != feed.last.to_string();
    // A longer wait is that of a process whose clock is ahead.
    let wait = Some(progress.not_before.saturating_sub(now)).filter(|wait| *wait <= LONGEST_PAUSE_MILLIS);
    has_work.then(|| Duration::from_millis(wait.unwrap_or(0)))
}

impl WorkerContext {
    fn store(&self) -> Store {
        fresh(self.registry.store())
    }

    /// Runs the due steps of an exporter, under its lease unless this process is alone. Returns `false` if another
    /// process works on the exporter.
    pub(crate) async fn work(
        &self,
        name: &str,
        instance: u64,
        lease: &Lease,
        destination: &CachedDestination,
    ) -> Result<bool, StoreError> {
        if self.is_alone {
            return self.steps(name, instance, destination).await;
        }
        let mut held = self.store().progress(LEASES, &instance.to_string()).await?;
        if !lease.take(&self.store(), &mut held).await? {
            return Ok(false);
        }
        let outcome = tokio::select! {
            biased;
            lost = self.keep(lease, &mut held) => return lost.map(|()| false),
            outcome = self.steps(name, instance, destination) => outcome,
        };
        lease.release(&self.store(), &mut held).await?;
        outcome
    }

    /// Renews an exporter's lease at intervals, and returns when the lease is lost.
    async fn keep(&self, lease: &Lease, held: &mut Progress) -> Result<(), StoreError> {
        loop {
            sleep(HEARTBEAT).await;
            if !lease.keep(&self.store(), held).await? {
                return Ok(());
            }
        }
    }

    /// Runs an exporter batch by batch, saving its progress after each, until no work is due or `TURN` has passed.
    /// Returns `false` if another process has saved progress meanwhile. The exporter's definition is read before each
    /// batch, so a pause or a delete takes effect after the running one.
    async fn steps(&self, name: &str, instance: u64, destination: &CachedDestination) -> Result<bool, StoreError> {
        let began = Instant::now();
        let mut progress = self.store().exporter_progress(instance).await?;
        let mut prepared = None;
        while began.elapsed() < TURN {
            let store = self.store();
            let Some(exporter) = store.exporter(name).await?.filter(|found| found.instance == instance) else { break };
            if due(&exporter, &progress, store.feed().await?, store.runtime().now_millis()) != Some(Duration::ZERO) {
                break;
            }
            let (revision, step) = match prepared.take() {
                Some((revision, step)) if revision == exporter.revision => (revision, step),
                _ => (exporter.revision, self.prepare(&exporter, destination)),
            };
            progress = self.run_step(&exporter, &step, progress).await;
            if !self.store().save_exporter_progress(&mut progress).await? {
                return Ok(false);
            }
            prepared = Some((revision, step));
        }
        Ok(true)
    }

    fn prepare(&self, exporter: &ExporterItem, destination: &CachedDestination) -> Result<ExportStep<'_>, Failure> {
        let naming = SubjectMapping::of(exporter, &self.cluster_id)?;
        let place = format!("{} {}", exporter.setting(EXPORTER_URL).unwrap_or_default(), naming.fingerprint());
        Ok(ExportStep {
            source: clients::source(&self.registry),
            destination: destination.of(&self.registry, exporter, &self.https)?,
            naming,
            copies_keys: exporter.copies_keys(),
            deletes_missing: exporter.deletes_missing(),
            marks: TableMarks { store: self.registry.store(), instance: exporter.instance, place },
        })
    }

    /// Runs one step of an exporter, and returns the progress to save, which also records a failure. `step` is an error
    /// if the step could not be prepared.
    async fn run_step(
        &self,
        exporter: &ExporterItem,
        step: &Result<ExportStep<'_>, Failure>,
        stored: ExporterProgress,
    ) -> ExporterProgress {
        let before = progress_for_current_run(exporter, stored);
        let mut after = before.clone();
        let outcome = match step {
            Ok(step) => step.make(&mut after).await,
            Err(failure) => Err(failure.clone()),
        };

        let now = self.registry.store().runtime().now_millis();
        settled(&exporter.name, outcome, before, after, now)
    }
}

/// Returns the progress to save after a step. After a transient failure, the step is repeated with a delay. Any other
/// failure pauses the exporter.
fn settled(
    name: &str,
    outcome: Result<(), Failure>,
    before: ExporterProgress,
    after: ExporterProgress,
    now: u64,
) -> ExporterProgress {
    let Err(error) = outcome else {
        let not_before = if after.strikes > 0 { now + pause(after.strikes - 1) } else { 0 };
        return ExporterProgress { trace: String::new(), failures: 0, stepped_at: now, not_before, ..after };
    };
    let trace = error.message.chars().take(MAX_TRACE_CHARS).collect();
    if error.is_transient() {
        tracing::warn!(exporter = name, why = error.message, "an exporter has failed, and tries again");
        return ExporterProgress {
            trace,
            failures: before.failures + 1,
            not_before: now + pause(before.failures),
            ..before
        };
    }
    tracing::error!(exporter = name, why = error.message, "an exporter is paused");
    // A step that ends with conflicts has copied all else, and has the subjects in conflict among those that wait.
    let reached = if error.is_conflict() { after } else { before };
    ExporterProgress { trace, is_halted: true, stepped_at: now, not_before: 0, ..reached }
}

/// Returns the progress from which an exporter continues. If the exporter's `pass` counter has changed, as after a
/// reset, it compares all subjects again. If only its `run` counter has changed, as after a resume, it just forgets its
/// failures.
fn progress_for_current_run(exporter: &ExporterItem, stored: ExporterProgress) -> ExporterProgress {
    let ExporterItem { instance, pass, run, .. } = *exporter;
    if stored.pass != pass {
        // The feed goes on from the old cursor after the comparison, since only it tells what was deleted.
        let scan = (!stored.cursor.is_empty()).then(|| registrar_store::ExporterScan::Subjects(String::new()));
        return ExporterProgress {
            instance,
            revision: stored.revision,
            pass,
            run,
            scan,
            cursor: stored.cursor,
            offset: stored.offset,
            ..ExporterProgress::default()
        };
    }
    if stored.run != run {
        return ExporterProgress { run, is_halted: false, strikes: 0, failures: 0, ..stored };
    }
    stored
}

fn pause(attempts: u64) -> u64 {
    (FIRST_PAUSE_MILLIS << attempts.min(16)).min(LONGEST_PAUSE_MILLIS)
}

#[cfg(test)]
mod tests;
