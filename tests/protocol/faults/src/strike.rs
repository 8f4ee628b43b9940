//! One fault at one call of one operation, and the rules that must hold afterwards.

use registrar_harness::{Point, TestTable};
use registrar_store::table::Operation;

use tokio::runtime::{Builder, Runtime};

use crate::caller::Caller;
use crate::contents::{Contents, without_secrets};
use crate::events::Events;
use crate::hit::Hit;
use crate::row::Row;
use crate::served_table::{Answer, ServedTable};

/// The beginnings of the codes that report a failure of the table: 50001, or 50002 if the operation has it
/// (`docs/reference/errors.md`).
pub const TABLE: &str = "\"error_code\":5000";

/// The run of an operation without faults.
pub(crate) struct Undisturbed {
    /// Its calls of the table, in order.
    pub(crate) calls: Vec<Operation>,
    kind: TestTable,
    before: Contents,
    after: Contents,
    settled: Contents,
    /// The events after a repetition. A setting that is set twice has two.
    repeated: Events,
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
            let table = ServedTable::empty(kind, row.caller).await;
            for ask in &row.before {
                let answer = table.ask(ask).await;
                if answer.status >= 300 {
                    return Err(format!("{}, before: {ask:?}: {answer:?}", row.name));
                }
            }
            if let Some(ask) = &row.abandoned
                && let Some(answer) =
                    table.faults().stop_at_nth(Operation::Commit, 1, Point::Before).kills(table.ask(ask)).await
            {
                return Err(format!("{}, abandoned: {answer:?}", row.name));
            }
            let before = table.contents().await;
            // A new process, as in each strike: the old one knows large configurations.
            let table = ServedTable::with(kind, row.caller, &before).await;
            let answer = table.ask(&row.ask).await;
            let calls = table.faults().reset();
            if answer.status != row.status {
                return Err(format!("{}: {answer:?}, not {}", row.name, row.status));
            }
            let after = table.contents().await;
            settle(row, &table).await;
            table.audit().await.map_err(|why| format!("{}: {why}", row.name))?;
            let settled = table.contents().await;
            if after.difference(&before).is_some()
                && row.status < 300
                && after.events().total() == before.events().total()
            {
                return Err(format!("{}: a change without an event", row.name));
            }
            table.ask(&row.ask).await;
            let repeated = table.contents().await.events();
            Ok(Self { calls, kind, before, after, settled, repeated, answer })
        }))
    }

    /// Checks the events of the first request: all if its change is complete, none if nothing has changed, and never one twice.
    fn check_events(&self, first: &First, left: &Contents) -> Result<(), String> {
        let is_answered = matches!(first, First::Answered(_));
        let (least, most) = match (is_answered, left.difference(&self.before), left.difference(&self.after)) {
            (true, ..) | (_, Some(_), None) => (&self.after, &self.after),
            (_, None, Some(_)) => (&self.before, &self.before),
            _ => (&self.before, &self.after),
        };
        left.events().check_between(&least.events(), &most.events())
    }

    /// The expected answer, with ids renamed.
    fn is_answer(&self, row: &Row, answer: &Answer, contents: &Contents) -> bool {
        let renamed = |answer: &Answer, contents: &Contents| {
            if row.draws { without_secrets(&answer.body) } else { contents.rename(&row.context, &answer.body) }
        };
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
    table.clear_intents().await;
}

/// Sends the request with a fault at the `n`th call, then sends it once more.
pub(crate) fn strike(row: &Row, normal: &Undisturbed, hit: Hit, n: usize) -> Result<(), String> {
    let first_process = process();
    let (table, first) = first_process.block_on(Box::pin(async {
        let table = ServedTable::with(normal.kind, row.caller, &normal.before).await;
        let first = ask(row, &table, hit, n).await;
        (table, first)
    }));
    if table.faults().left() > 0 && !matches!(hit, Hit::Outage(_)) {
        return Err("the fault did not strike".to_owned());
    }
    table.faults().reset();
    table.time().stop();
    let (table, next_process) = if matches!(first, First::Died) || row.probes {
        drop(first_process);
        (table.reborn(), process())
    } else {
        (table, first_process)
    };
    next_process.block_on(Box::pin(async {
        judge(row, normal, hit, n, &first, &table).await?;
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
    // Of concurrent reads one may be enough for the answer.
    table.faults().stop_at_call(n, point).kills(table.ask(&row.ask)).await.map_or(First::Died, First::Answered)
}

/// Whether the first request was answered as its fault allows.
async fn judge(
    row: &Row,
    normal: &Undisturbed,
    hit: Hit,
    n: usize,
    first: &First,
    table: &ServedTable,
) -> Result<(), String> {
    // A change is answered although the pins that it gave back could not be removed. Later registrations do that.
    if row.clears && matches!(first, First::Answered(_)) && !hit.passes() {
        table.clear_intents().await;
    }
    let contents = table.contents().await;
    normal.check_events(first, &contents)?;
    // The last call for a new caller notes the use of the key.
    let is_dispensable = row.clears || (row.caller == Caller::New && n == normal.calls.len());
    match first {
        First::Answered(answer) if !normal.is_answer(row, answer, &contents) => {
            Err(format!("answered {answer:?}, not {:?}", normal.answer))
        }
        First::Answered(answer) if hit.is_of_all_calls() && !is_dispensable => {
            Err(format!("answered {answer:?} without a table"))
        }
        First::Answered(_) => contents.difference(&normal.after).map_or(Ok(()), Err),
        First::Failed(answer) if hit.passes() => Err(format!("one fault was too many: {answer:?}")),
        First::Failed(answer) if row.probes && answer.status == 503 => Ok(()),
        First::Failed(answer) if !answer.body.contains(TABLE) => {
            Err(format!("did not say that it was the table: {answer:?}"))
        }
        First::Failed(_) | First::Died => Ok(()),
    }
}

/// The client repeats the request and gets the right answer. The table is as without a fault.
async fn retry(row: &Row, normal: &Undisturbed, table: &ServedTable) -> Result<(), String> {
    let left = table.contents().await;
    if row.draws && left.difference(&normal.after).is_none() {
        return table.audit().await;
    }
    let is_unfinished = left.difference(&normal.before).is_none() || left.is_purging();
    let answer = table.ask(&row.ask).await;
    let contents = table.contents().await;
    let is_done_already = !is_unfinished && answer.is_one_of(&row.again);
    if !is_done_already && !normal.is_answer(row, &answer, &contents) {
        return Err(format!("asked again: {answer:?}, not {:?}", normal.answer));
    }
    settle(row, table).await;
    let (end, once) = (table.contents().await, normal.settled.events());
    if let Some(difference) = end.difference(&normal.settled) {
        return Err(format!("in the end {difference}"));
    }
    let had_effect = left.events().total() > normal.before.events().total();
    end.events().check_between(&once, if had_effect { &normal.repeated } else { &once })?;
    table.audit().await
}
