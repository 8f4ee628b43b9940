//! One fault at one call of one operation, and the rules that must hold afterwards.

use registrar_harness::{Point, TestTable};
use registrar_store::table::Operation;

use tokio::runtime::{Builder, Runtime};

use crate::contents::Contents;
use crate::hit::Hit;
use crate::row::Row;
use crate::served_table::{Answer, ServedTable};

/// The beginnings of the codes that report a failure of the table: 50001, or 50002 if the operation has it
/// (`docs/ERRORS.md`).
pub const TABLE: &str = "\"error_code\":5000";

/// The run of an operation without faults.
pub(crate) struct Undisturbed {
    /// Its calls of the table, in order.
    pub(crate) calls: Vec<Operation>,
    kind: TestTable,
    before: Contents,
    after: Contents,
    settled: Contents,
    answer: Answer,
}

/// The result of the client's first request.
enum First {
    Answered(Answer),
    /// The client was told that the table failed.
    Failed(Answer),
    /// The process died.
    Died,
}

impl Undisturbed {
    pub(crate) fn of(row: &Row, kind: TestTable) -> Result<Self, String> {
        process().block_on(Box::pin(async {
            let table = ServedTable::empty(kind).await;
            for ask in &row.before {
                let answer = table.ask(ask).await;
                if answer.status >= 300 {
                    return Err(format!("{}, before: {ask:?}: {answer:?}", row.name));
                }
            }
            let before = table.contents().await;
            table.faults().reset();
            let answer = table.ask(&row.ask).await;
            let calls = table.faults().reset();
            if answer.status != row.status {
                return Err(format!("{}: {answer:?}, not {}", row.name, row.status));
            }
            let after = table.contents().await;
            settle(row, &table).await;
            table.audit().await.map_err(|why| format!("{}: {why}", row.name))?;
            let settled = table.contents().await;
            Ok(Self { calls, kind, before, after, settled, answer })
        }))
    }

    /// The expected answer, with ids renamed.
    fn is_answer(&self, row: &Row, answer: &Answer, contents: &Contents) -> bool {
        let renamed = |answer: &Answer, contents: &Contents| contents.rename(&row.context, &answer.body);
        answer.status == self.answer.status
            && (answer.body == self.answer.body || renamed(answer, contents) == renamed(&self.answer, &self.after))
    }
}

/// A process: its tasks end with it.
fn process() -> Runtime {
    Builder::new_current_thread().build().unwrap()
}

async fn settle(row: &Row, table: &ServedTable) {
    if let Some(ask) = &row.settle {
        table.ask(ask).await;
    }
}

/// Sends the request with a fault at the `n`th call, then sends it once more.
pub(crate) fn strike(row: &Row, normal: &Undisturbed, hit: Hit, n: usize) -> Result<(), String> {
    let first_process = process();
    let (table, first) = first_process.block_on(Box::pin(async {
        let table = ServedTable::with(normal.kind, &normal.before).await;
        let first = ask(row, &table, hit, n).await;
        (table, first)
    }));
    if table.faults().left() > 0 && !matches!(hit, Hit::Outage(_)) {
        return Err("the fault did not strike".to_owned());
    }
    table.faults().reset();
    table.time().stop();
    let (table, next_process) = if matches!(first, First::Died) {
        drop(first_process);
        (table.reborn(), process())
    } else {
        (table, first_process)
    };
    next_process.block_on(Box::pin(async {
        judge(row, normal, hit, &first, &table).await?;
        retry(row, normal, &table).await
    }))
}

async fn ask(row: &Row, table: &ServedTable, hit: Hit, n: usize) -> First {
    match hit {
        Hit::Once(fault) => table.faults().at_call(n, fault),
        Hit::Outage(fault) => {
            table.time().let_pass();
            table.faults().from_call(n, fault);
        }
        Hit::Death(point) => return die(row, table, n, point).await,
    }
    let answer = table.ask(&row.ask).await;
    if answer.is_failure() { First::Failed(answer) } else { First::Answered(answer) }
}

async fn die(row: &Row, table: &ServedTable, n: usize, point: Point) -> First {
    let mut stop = table.faults().stop_at_call(n, point);
    tokio::select! {
        // Of concurrent reads one may be enough for the answer.
        answer = table.ask(&row.ask) => First::Answered(answer),
        () = stop.reached() => First::Died,
    }
}

/// Whether the first request was answered as its fault allows.
async fn judge(row: &Row, normal: &Undisturbed, hit: Hit, first: &First, table: &ServedTable) -> Result<(), String> {
    let contents = table.contents().await;
    match first {
        First::Answered(answer) if !normal.is_answer(row, answer, &contents) => {
            Err(format!("answered {answer:?}, not {:?}", normal.answer))
        }
        First::Answered(answer) if hit.is_of_all_calls() => Err(format!("answered {answer:?} without a table")),
        First::Answered(_) => contents.difference(&normal.after).map_or(Ok(()), Err),
        First::Failed(answer) if hit.passes() => Err(format!("one fault was too many: {answer:?}")),
        First::Failed(answer) if !answer.body.contains(TABLE) => {
            Err(format!("did not say that it was the table: {answer:?}"))
        }
        First::Failed(_) | First::Died => Ok(()),
    }
}

/// The client repeats the request and gets the right answer. The table is as without a fault.
async fn retry(row: &Row, normal: &Undisturbed, table: &ServedTable) -> Result<(), String> {
    let nothing_done = table.contents().await.difference(&normal.before).is_none();
    let answer = table.ask(&row.ask).await;
    let contents = table.contents().await;
    let is_done_already = !nothing_done && answer.is_one_of(&row.again);
    if !is_done_already && !normal.is_answer(row, &answer, &contents) {
        return Err(format!("asked again: {answer:?}, not {:?}", normal.answer));
    }
    settle(row, table).await;
    if let Some(difference) = table.contents().await.difference(&normal.settled) {
        return Err(format!("in the end {difference}"));
    }
    table.audit().await
}
