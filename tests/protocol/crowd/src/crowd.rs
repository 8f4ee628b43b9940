//! Processes over one model table, and their requests.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use aws_smithy_async::rt::sleep::{SharedAsyncSleep, TokioSleep};
use aws_smithy_async::time::{SharedTimeSource, TimeSource};
use registrar_harness::schemas::{record, request};
use registrar_harness::{Audit, InMemory, TestKey, TestTable, instant_runtime};
use registrar_model::{Subject, Update};
use registrar_registry::{RegisterOptions, Registry, RegistryError, SchemaRequest, Settings};
use registrar_store::{Author, Deadline, Runtime, Store, TimeLimit};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

use crate::table::LONGEST_CALL_MILLIS;
use crate::{Assumptions, ModelTable, Report};

/// The time of a request on Lambda with the template's time-out: `LONGEST` in `shared/lambda/src/time.rs`.
pub const DEADLINE: Duration = Duration::from_secs(20);
/// When the clock starts: 2024-01-01T00:00:00Z.
const START: Duration = Duration::from_hours(473_352);

/// One table, and the processes that write to it.
pub struct Crowd {
    /// The table without the model.
    pub(crate) direct: InMemory,
    pub(crate) model: ModelTable,
    runtime: Runtime,
    /// Every subject that was written to, for the audit.
    pub(crate) subjects: Arc<Mutex<BTreeSet<Subject>>>,
}

/// A process with a store, caches and locks of its own. Clones are the same process.
#[derive(Clone)]
pub struct Process {
    pub(crate) registry: Registry,
    clock: SharedTimeSource,
    subjects: Arc<Mutex<BTreeSet<Subject>>>,
}

/// What became of one request.
#[derive(Debug)]
pub struct Answer {
    /// When the request was sent.
    pub began: Instant,
    /// The time until its answer.
    pub took: Duration,
    /// `None` if it succeeded.
    pub error: Option<RegistryError>,
}

impl Crowd {
    /// Returns an empty registry.
    pub async fn new(seed: u64, assumptions: Assumptions) -> Self {
        let runtime = paused_runtime(seed);
        let direct = TestTable::Embedded.registry(runtime.clone()).await;
        let model = ModelTable::new(direct.table(), runtime.entropy.next(), assumptions);
        Self { direct, model, runtime, subjects: Arc::default() }
    }

    /// Returns a new process with the default settings.
    pub fn process(&self) -> Process {
        let store = Store::new(Arc::new(self.model.clone()), self.runtime.clone());
        self.process_of(Registry::new(store, Settings::default()))
    }

    fn process_of(&self, registry: Registry) -> Process {
        Process { registry, clock: self.runtime.clock.clone(), subjects: Arc::clone(&self.subjects) }
    }

    /// Returns a random name. Numbered names would spread over hashed shards more evenly than real names do.
    pub fn new_subject(&self, prefix: &str) -> String {
        format!("{prefix}{:x}", self.runtime.entropy.next())
    }

    /// Registers a schema before the run. That takes no time and is not counted.
    pub async fn given(&self, subject: String, schema: SchemaRequest) {
        let answer = self.process_of(self.direct.registry.clone()).register(subject, schema).await;
        assert!(answer.error.is_none(), "{answer:?}");
    }

    /// Registers `rate` new schemas a second while `goes_on` says so, each by a new process in a new subject whose name starts
    /// with `prefix`. No request waits for another (an open loop).
    pub async fn at_rate(&self, rate: u32, prefix: &str, goes_on: impl Fn() -> bool) -> Vec<Answer> {
        let (mut next, mut writers) = (Instant::now(), JoinSet::new());
        while goes_on() {
            let number = writers.len();
            writers.spawn(self.process().register(self.new_subject(prefix), request(record(number))));
            next += Duration::from_secs(1) / rate;
            sleep_until(next).await;
        }
        writers.join_all().await
    }

    /// Returns the access to the table's items.
    pub const fn audit(&self) -> &Audit {
        &self.direct.audit
    }

    /// Audits the table, and returns the figures of the run.
    pub async fn report(&self, name: &str, mut answers: Vec<Answer>) -> Report {
        // The transaction of a request that ran out of time may still be running.
        sleep(Duration::from_millis(LONGEST_CALL_MILLIS + 1)).await;
        let subjects: Vec<Subject> = self.subjects.lock().unwrap().iter().cloned().collect();
        let violations = self.audit().violations(&subjects).await;
        answers.sort_by_key(|answer| answer.took);
        Report { name: name.to_owned(), answers, counts: self.model.counts().await, violations }
    }
}

impl Process {
    /// Registers a schema.
    pub async fn register(self, subject: String, schema: SchemaRequest) -> Answer {
        let subject = Subject::parse(&subject);
        self.subjects.lock().unwrap().insert(subject.clone());
        timed(Box::pin(self.for_request().register(&subject, schema, &RegisterOptions::default()))).await
    }

    /// Deletes a subject softly, and then permanently. Each request has a deadline of its own.
    pub async fn delete(self, subject: String) -> Answer {
        let subject = Subject::parse(&subject);
        timed(Box::pin(async {
            self.for_request().delete_subject(&subject, false).await?;
            self.for_request().delete_subject(&subject, true).await
        }))
        .await
    }

    /// Creates a key, which raises every epoch.
    pub async fn create_key(self) -> Answer {
        timed(Box::pin(self.for_request().create_key(&TestKey::new(1, 1).item(&["viewer"])))).await
    }

    /// Sets the mode of the top level.
    pub async fn set_mode(self, mode: &str) -> Answer {
        timed(Box::pin(self.for_request().set_mode(None, Update::Set(mode.to_owned()), false))).await
    }

    fn for_request(&self) -> Registry {
        let deadline = Deadline::new(TimeLimit::Until(self.clock.now() + DEADLINE));
        self.registry.for_request(&deadline).with_store(|store| store.authored(author()))
    }
}

/// Returns an author of the usual size, so that every change writes its event.
fn author() -> Author {
    Author {
        principal: "key:orders".into(),
        method: "key".into(),
        key_id: Some("0".repeat(16)),
        operation: "register".into(),
        request_id: "0".repeat(36),
        expires: u32::MAX.into(),
    }
}

async fn timed<T>(operation: impl Future<Output = Result<T, RegistryError>>) -> Answer {
    let began = Instant::now();
    let error = operation.await.err();
    Answer { began, took: began.elapsed(), error }
}

/// A runtime on the clock of tokio, which a test pauses.
pub fn paused_runtime(seed: u64) -> Runtime {
    Runtime {
        clock: SharedTimeSource::new(PausedClock(Instant::now())),
        sleep: SharedAsyncSleep::new(TokioSleep::new()),
        ..instant_runtime(seed)
    }
}

/// The time of tokio since a moment.
#[derive(Debug)]
struct PausedClock(Instant);

impl TimeSource for PausedClock {
    fn now(&self) -> SystemTime {
        UNIX_EPOCH + START + self.0.elapsed()
    }
}
