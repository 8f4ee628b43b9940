//! Whether every operation is answered by its deadline, whatever the table and other writers do. Time is that of a paused
//! runtime.

#![expect(clippy::unwrap_used, reason = "only tests depend on this crate, and they fail by panicking")]

use std::collections::BTreeSet;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use aws_smithy_async::rt::sleep::{SharedAsyncSleep, TokioSleep};
use aws_smithy_async::time::{SharedTimeSource, TimeSource};
use registrar_faults::{Answer, Ask, Row, TABLE, with_local_keys};
use registrar_harness::{Fault, InMemory, TestTable, instant_runtime};
use registrar_http::{HttpOptions, HttpService, service};
use registrar_store::table::Operation;
use registrar_store::{Runtime, TimeLimit};
use tokio::runtime::Builder;
use tokio::time::Instant;

/// 2024-01-01T00:00:00Z.
const START: Duration = Duration::from_hours(473_352);

/// What can keep a request from its end: a table that throttles, one that is silent, and a writer that is always faster.
const fn faults(table: TestTable) -> [Fault; 3] {
    match table {
        TestTable::DynamoDb => [Fault::Throttled, Fault::Silence, Fault::Overtaken],
        TestTable::Embedded => [Fault::Busy, Fault::Stall, Fault::Overtaken],
    }
}

/// The process that answers a request, which decides about the time of the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnsweringProcess {
    /// `serve`, which gives a request this many seconds, and as many again after a commit.
    Server(u64),
    /// A function that Lambda ends after 10 seconds.
    Function,
}

/// `serve` as it comes.
pub const SERVER: AnsweringProcess = AnsweringProcess::Server(15);

impl AnsweringProcess {
    fn options(self, row: &Row) -> HttpOptions {
        match self {
            Self::Server(request_seconds) => HttpOptions { request_seconds, ..row.caller.options() },
            Self::Function => row.caller.options(),
        }
    }

    /// The deadline of a request without a commit, and a second to answer.
    pub const fn longest(self) -> Duration {
        match self {
            Self::Server(seconds) => Duration::from_secs(seconds + 1),
            Self::Function => Duration::from_secs(9),
        }
    }

    async fn respond(self, ask: &Ask, at: &InMemory, service: &HttpService) -> Answer {
        match self {
            Self::Server(_) => Answer::to(ask, service).await,
            Self::Function => {
                let end = at.store.runtime().clock.now() + Duration::from_secs(8);
                Answer::of(&Box::pin(service.respond_within(ask.request(), TimeLimit::Until(end))).await)
            }
        }
    }
}

/// Asks `row` under each fault: from its first call on, and from its last, which is the commit of most writes. The error says
/// which answer was late, or was not about the table.
///
/// # Panics
/// If there is no tokio runtime.
pub fn answer_by_the_deadline(table: TestTable, row: &Row, process: AnsweringProcess) -> Result<(), String> {
    let calls = in_paused_time(|| calls(table, row, process));
    for fault in faults(table) {
        for call in first_calls(&calls, fault) {
            let answered = in_paused_time(|| ask(table, row, process, fault, call));
            answered
                .map_err(|why| format!("{}, {table:?}, {process:?}, {fault:?} from call {call}: {why}", row.name))?;
        }
    }
    Ok(())
}

/// The calls from which on a fault is tried: the first one and the last one. The root and the settings of a server need no
/// call. Only a commit can be overtaken.
fn first_calls(calls: &[Operation], fault: Fault) -> BTreeSet<usize> {
    if fault == Fault::Overtaken {
        return calls.iter().position(|call| fault.can_hit(*call)).map(|commit| commit + 1).into_iter().collect();
    }
    [1, calls.len()].into_iter().filter(|&call| call <= calls.len()).collect()
}

fn in_paused_time<T, F: Future<Output = T>>(work: impl FnOnce() -> F) -> T {
    let runtime = Builder::new_current_thread().enable_time().start_paused(true).build().unwrap();
    runtime.block_on(Box::pin(async { work().await }))
}

/// A table after the requests that come before the operation, and a service over it.
async fn prepared(table: TestTable, row: &Row, process: AnsweringProcess) -> (InMemory, HttpService) {
    let at = table.registry(tokio_runtime(1)).await;
    let service = service(at.registry_with(with_local_keys()), process.options(row));
    row.caller.create_keys(&at).await;
    for ask in &row.before {
        Answer::to(ask, &service).await;
    }
    row.caller.meet(&service, &at).await;
    at.faults.reset();
    (at, service)
}

/// The calls of the operation.
async fn calls(table: TestTable, row: &Row, process: AnsweringProcess) -> Vec<Operation> {
    let (at, service) = prepared(table, row, process).await;
    Answer::to(&row.ask, &service).await;
    at.faults.reset()
}

async fn ask(table: TestTable, row: &Row, process: AnsweringProcess, fault: Fault, call: usize) -> Result<(), String> {
    let (at, service) = prepared(table, row, process).await;
    at.faults.from_call(call, fault);
    let began = Instant::now();
    let answer = tokio::time::timeout(Duration::from_mins(5), process.respond(&row.ask, &at, &service)).await;
    let elapsed = began.elapsed();
    match answer {
        Err(_) => Err("no answer".to_owned()),
        Ok(answer) if elapsed > process.longest() => Err(format!("answered after {elapsed:?}: {answer:?}")),
        Ok(answer) if at.faults.reset().len() < call => Err(format!("no such call: {answer:?}")),
        // Of reads side by side one may be enough for the answer.
        Ok(answer) if answer.is_failure() && !answer.body.contains(TABLE) => Err(format!("{answer:?}")),
        Ok(_) => Ok(()),
    }
}

/// The answer of `serve` to `row`, by a table that is silent from the start.
///
/// # Panics
/// If there is no tokio runtime.
pub fn silence_from_the_start(row: &Row) -> Answer {
    in_paused_time(|| async {
        let (at, service) = prepared(TestTable::DynamoDb, row, SERVER).await;
        at.faults.from_call(1, Fault::Silence);
        Answer::to(&row.ask, &service).await
    })
}

/// Asks `row`, whose first call takes 5 seconds. After the first commit the table is silent. Returns the answer and its time.
///
/// # Panics
/// If there is no tokio runtime, or no commit.
pub fn silence_after_a_commit(row: &Row, process: AnsweringProcess) -> (Answer, Duration) {
    let calls = in_paused_time(|| calls(TestTable::DynamoDb, row, process));
    let commit = calls.iter().position(|call| *call == Operation::Commit).unwrap() + 1;
    in_paused_time(|| async {
        let (at, service) = prepared(TestTable::DynamoDb, row, process).await;
        at.faults.at_call(1, Fault::Silence);
        // The first call is made twice.
        at.faults.from_call(commit + 2, Fault::Silence);
        let began = Instant::now();
        let answer = process.respond(&row.ask, &at, &service).await;
        (answer, began.elapsed())
    })
}

/// How long a read takes altogether that `serve` restarts after 10 seconds. The table is silent.
///
/// # Panics
/// If there is no tokio runtime, or if `row` is no read.
pub fn silence_for_a_restarted_read(row: &Row) -> Duration {
    in_paused_time(|| async {
        let (at, service) = prepared(TestTable::DynamoDb, row, SERVER).await;
        at.faults.from_call(1, Fault::Silence);
        let began = Instant::now();
        let request = row.ask.request().map(|_| String::new());
        let received = service.receive(request, std::future::pending(), async || ()).await.unwrap();
        let restarted = service.copy_if_read_only(&received).unwrap();
        tokio::time::timeout(Duration::from_secs(10), service.respond_to_received(received)).await.unwrap_err();
        service.respond_to_received(restarted).await;
        began.elapsed()
    })
}

/// How long a process tries to start with a table that is silent.
///
/// # Panics
/// If there is no tokio runtime, or if the process starts.
pub fn start_without_an_answer() -> Duration {
    in_paused_time(|| async {
        let at = TestTable::DynamoDb.not_made(tokio_runtime(1));
        at.faults.from_call(1, Fault::Silence);
        let began = Instant::now();
        at.store.create_table().await.unwrap_err();
        at.store.check_layout(true).await.unwrap_err();
        began.elapsed()
    })
}

/// Clock and sleep of the tokio runtime, which may be paused; random numbers that follow from the seed.
fn tokio_runtime(seed: u64) -> Runtime {
    Runtime {
        clock: SharedTimeSource::new(TokioTime { began: Instant::now() }),
        sleep: SharedAsyncSleep::new(TokioSleep::new()),
        ..instant_runtime(seed)
    }
}

#[derive(Debug)]
struct TokioTime {
    began: Instant,
}

impl TimeSource for TokioTime {
    fn now(&self) -> SystemTime {
        UNIX_EPOCH + START + self.began.elapsed()
    }
}
