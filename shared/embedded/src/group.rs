//! Group commit: applies several of the store's transactions in one `SQLite` transaction, so that they share one disk
//! sync. Each still succeeds or fails by its own conditions.
//!
//! The tracing events with a `step` field mark the moments at which `tests/durability` kills the process or fills the
//! disk.

use crate::disk::failure;
use crate::sql;
use crate::stamp::WriterId;
use registrar_store::StoreError;
use registrar_store::table::{Change, Item, TransactionOutcome, Write};
use rusqlite::Connection;

/// The outcome of writes that succeed or fail together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum WriteOutcome {
    /// All writes were made. The value is the new state of the item that was written last. It is `None` if that item
    /// was deleted, or if the writes only checked conditions.
    Written(Option<Item>),
    /// The condition of one of the writes did not hold, so none of them was made.
    Refused,
}

impl WriteOutcome {
    pub(crate) fn outcome(self) -> TransactionOutcome {
        if self == Self::Refused { TransactionOutcome::Conflict } else { TransactionOutcome::Committed }
    }

    pub(crate) fn item(self) -> Option<Item> {
        if let Self::Written(item) = self { item } else { None }
    }
}

pub(crate) type WriteResult = Result<WriteOutcome, StoreError>;

/// Applies several plans in order, in one database transaction, and returns their outcomes once they are durable. A
/// plan is a set of writes that succeed or fail together.
///
/// If that transaction fails, every plan gets its error, even one whose condition failed, since that may have been
/// caused by an earlier plan. A database in memory has no `writer`, so its commits are not numbered.
pub(crate) fn commit(db: &Connection, plans: &[&[Write]], writer: Option<WriterId>) -> Vec<WriteResult> {
    try_commit(db, plans, writer).unwrap_or_else(|error| {
        if !db.is_autocommit()
            && let Err(error) = sql::run(db, "ROLLBACK")
        {
            // The next group then fails to begin, and rolls back again.
            tracing::error!(%error, "a failed group of writes could not be rolled back");
        }
        vec![Err(error); plans.len()]
    })
}

fn try_commit(db: &Connection, plans: &[&[Write]], writer: Option<WriterId>) -> Result<Vec<WriteResult>, StoreError> {
    let run = |statement| sql::run(db, statement).map_err(failure);
    run("BEGIN IMMEDIATE")?;
    tracing::trace!(step = "group begun", plans = plans.len());
    let changes_before = db.total_changes();
    // A savepoint copies every page that its plan changes. Errors are rare, so only a second pass pays for that.
    let verdicts = match decide_together(db, plans) {
        Ok(verdicts) => verdicts,
        Err(error) if db.is_autocommit() => return Err(error),
        Err(_) => {
            run("ROLLBACK")?;
            run("BEGIN IMMEDIATE")?;
            decide_under_savepoints(db, plans)?
        }
    };
    // A group that changes nothing needs no sync, and succeeds on a full disk.
    if let Some(writer) = writer
        && db.total_changes() != changes_before
    {
        writer.stamp(db).map_err(failure)?;
    }
    run("COMMIT")?;
    tracing::trace!(step = "group committed");
    Ok(verdicts)
}

/// Applies several sets of writes in order, without savepoints. It stops at the first error, which may leave a set half
/// written.
fn decide_together(db: &Connection, plans: &[&[Write]]) -> Result<Vec<WriteResult>, StoreError> {
    let mut items = sql::ItemStatements::of(db).map_err(failure)?;
    let mut verdicts = Vec::with_capacity(plans.len());
    for writes in plans {
        verdicts.push(Ok(decide(&mut items, writes)?));
        tracing::trace!(step = "plan decided");
    }
    Ok(verdicts)
}

/// Applies each set of writes under a savepoint, so that one which fails is undone and the next can go on.
fn decide_under_savepoints(db: &Connection, plans: &[&[Write]]) -> Result<Vec<WriteResult>, StoreError> {
    let run = |statement| sql::run(db, statement).map_err(failure);
    let mut items = sql::ItemStatements::of(db).map_err(failure)?;
    let mut verdicts = Vec::with_capacity(plans.len());
    for writes in plans {
        run("SAVEPOINT plan")?;
        let decided = decide(&mut items, writes);
        match decided {
            // After some errors `SQLite` has rolled back the whole transaction. Later plans would commit one by one.
            Err(error) if db.is_autocommit() => return Err(error),
            Err(_) => run("ROLLBACK TO plan")?,
            Ok(_) => {}
        }
        run("RELEASE plan")?;
        verdicts.push(decided);
        tracing::trace!(step = "plan decided");
    }
    Ok(verdicts)
}

/// Checks the conditions of writes that succeed or fail together, and makes the writes if all conditions hold.
fn decide(items: &mut sql::ItemStatements<'_>, writes: &[Write]) -> WriteResult {
    let mut before = Vec::with_capacity(writes.len());
    for write in writes {
        let is_blind = write.conditions.is_empty() && !matches!(write.change, Change::Update(_));
        let item = if is_blind { None } else { items.get(&write.address).map_err(failure)? };
        if !write.conditions.iter().all(|test| test.holds(item.as_ref())) {
            return Ok(WriteOutcome::Refused);
        }
        before.push(item);
    }
    let mut after = None;
    for (write, before) in writes.iter().zip(before).filter(|(write, _)| !matches!(write.change, Change::Check)) {
        after = write.applied_to(before.as_ref())?;
        items.set(&write.address, after.as_ref()).map_err(failure)?;
    }
    Ok(WriteOutcome::Written(after))
}

#[cfg(test)]
mod tests {
    use super::*;
    use registrar_store::table::{Condition, PrimaryKey, Value};

    fn put(sk: &str, bytes: usize) -> Write {
        let change = Change::Put(vec![("bd", Value::Binary(vec![0; bytes].into()))]);
        Write { address: PrimaryKey { pk: "p".into(), sk: sk.into() }, change, conditions: vec![Condition::Absent] }
    }

    /// Commits four sets of writes as one group, and returns their outcomes and the sort keys that are stored. The
    /// second set conflicts with the first. The SQL in `trouble` runs first, and may make the third set fail halfway.
    fn group_with(trouble: &str) -> (Vec<Option<TransactionOutcome>>, String) {
        let db = Connection::open_in_memory().unwrap();
        sql::create(&db).unwrap();
        db.execute_batch(trouble).unwrap();
        let plans =
            [&[put("a", 1)][..], &[put("b", 1), put("a", 1)], &[put("c", 1), put("d", 300_000)], &[put("e", 1)]];
        let outcomes =
            commit(&db, &plans, None).into_iter().map(|decided| decided.ok().map(WriteOutcome::outcome)).collect();
        assert!(commit(&db, &[&[put("z", 1)]], None)[0].is_ok(), "the next group is committed");
        (outcomes, sql::all(&db).unwrap().into_iter().map(|(address, _)| address.sk).collect())
    }

    fn raise(how: &str) -> String {
        format!("CREATE TRIGGER t BEFORE INSERT ON items WHEN new.sk = 'd' BEGIN SELECT RAISE({how}, 'no'); END")
    }

    #[test]
    fn each_plan_has_its_own_verdict() {
        let yes = Some(TransactionOutcome::Committed);
        let no = Some(TransactionOutcome::Conflict);
        assert_eq!(group_with(""), (vec![yes, no, yes, yes], "acdez".into()));
        assert_eq!(group_with(&raise("ABORT")), (vec![yes, no, None, yes], "aez".into()));
    }

    #[test]
    fn an_error_that_ends_the_transaction_fails_every_plan() {
        for trouble in [&raise("ROLLBACK"), "PRAGMA max_page_count = 20"] {
            assert_eq!(group_with(trouble), (vec![None; 4], "z".into()), "{trouble}");
        }
    }
}
