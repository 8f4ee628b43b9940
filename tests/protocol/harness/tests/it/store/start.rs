//! The start of a process: the table is created if asked for, and its layout is checked or written. Each call of the
//! start fails in every way. Then the start fails or goes on, the next start succeeds, and the table is as after any
//! start.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::BTreeMap;

use registrar_harness::schemas::{record, register};
use std::sync::atomic::{AtomicU64, Ordering};

use registrar_harness::{Fault, Faults, InMemory, Point, TestTable, instant_runtime};
use registrar_store::table::Operation;
use registrar_store::{Store, StoreError};

static SEED: AtomicU64 = AtomicU64::new(2);

/// Whether the table exists before the start.
const BEFORE: [bool; 2] = [false, true];

/// The position of the scan among the calls of a first start.
const SCAN: usize = 5;

fn with_faults(at: &InMemory) -> (Faults, Store) {
    let faults = Faults::around(at.table());
    // Each process has tokens of its own.
    let store = Store::new(faults.table(), instant_runtime(SEED.fetch_add(1, Ordering::Relaxed)));
    (faults, store)
}

async fn start(store: &Store) -> Result<(), StoreError> {
    store.create_table().await?;
    store.check_layout(true).await
}

/// A table that does not exist, or on which a process has started before.
async fn prepared(table: TestTable, there: bool) -> InMemory {
    let at = table.not_made(instant_runtime(1));
    if there {
        start(&at.store).await.unwrap();
    }
    at
}

async fn calls(table: TestTable, there: bool) -> Vec<Operation> {
    let at = prepared(table, there).await;
    let (faults, store) = with_faults(&at);
    start(&store).await.unwrap();
    faults.reset()
}

/// Checks that a start succeeds and that the registry works afterwards.
async fn check(at: &InMemory, what: &str) {
    let (_, store) = with_faults(at);
    start(&store).await.unwrap_or_else(|error| panic!("{what}: {error}"));
    let items: BTreeMap<_, _> = at.audit.items().await;
    // The layout, the base of the counts, the guard items and the epochs.
    assert_eq!(items.len(), 2 + 2 * usize::from(registrar_store::COPIES), "{what}");
    register(&at.registry, "s", record(0)).await.unwrap();
}

async fn each_call_of_a_start_may_fail(table: TestTable) {
    let first = calls(table, false).await;
    assert_eq!(
        first,
        [
            Operation::Create,
            Operation::Ready,
            Operation::Get,
            Operation::Range,
            Operation::Range,
            Operation::Range,
            Operation::Commit
        ]
    );
    assert_eq!(calls(table, true).await, [Operation::Create, Operation::Ready, Operation::Get]);
    for there in BEFORE {
        for (number, call) in calls(table, there).await.iter().enumerate() {
            for fault in Fault::all().filter(|fault| fault.can_hit(*call) && fault.can_happen_to(table)) {
                let what = format!("{fault:?} at {call:?}, table there: {there}");
                let at = prepared(table, there).await;
                let (faults, store) = with_faults(&at);
                faults.at_call(number + 1, fault);
                let started = start(&store).await;
                assert_eq!(faults.left(), 0, "{what}");
                // A role of an earlier release may lack the permission to scan.
                let is_denied_scan = number == SCAN && fault == Fault::Refused;
                assert_eq!(started.is_ok(), !fault.is_final() || is_denied_scan, "{what}: {started:?}");
                check(&at, &what).await;
            }
        }
    }
}

async fn a_process_may_die_in_each_call_of_its_start(table: TestTable) {
    for there in BEFORE {
        for (number, call) in calls(table, there).await.iter().enumerate() {
            for point in [Point::Before, Point::After] {
                let at = prepared(table, there).await;
                let (faults, store) = with_faults(&at);
                let mut stop = faults.stop_at_call(number + 1, point);
                tokio::select! {
                    started = start(&store) => panic!("{started:?}"),
                    () = stop.reached() => {}
                }
                check(&at, &format!("death {point:?} {call:?}, table there: {there}")).await;
            }
        }
    }
}

async fn a_start_without_a_database_ends_with_the_budget(table: TestTable) {
    for there in BEFORE {
        for number in 1..=calls(table, there).await.len() {
            let at = prepared(table, there).await;
            let (faults, store) = with_faults(&at);
            faults.from_call(number, Fault::Busy);
            let started = start(&store).await;
            assert!(matches!(started, Err(StoreError::Exhausted(_))), "from call {number}: {started:?}");
            check(&at, &format!("after failures from call {number}")).await;
        }
    }
}

async fn two_processes_may_start_at_once(table: TestTable) {
    for there in BEFORE {
        for (number, _) in calls(table, there).await.iter().enumerate() {
            let at = prepared(table, there).await;
            let (faults, store) = with_faults(&at);
            let mut stop = faults.stop_at_call(number + 1, Point::Before);
            let mut first = Box::pin(start(&store));
            tokio::select! {
                started = &mut first => panic!("{started:?}"),
                () = stop.reached() => {}
            }
            start(&at.store).await.unwrap();
            stop.release();
            first.await.unwrap();
            check(&at, &format!("another start before call {}", number + 1)).await;
        }
    }
}

registrar_harness::over_every_table!(
    each_call_of_a_start_may_fail,
    a_process_may_die_in_each_call_of_its_start,
    a_start_without_a_database_ends_with_the_budget,
    two_processes_may_start_at_once
);
