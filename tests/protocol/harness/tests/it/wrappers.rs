//! Tests of the meter and the faults.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::BTreeMap;
use std::sync::Arc;

use registrar_harness::schemas::subject;
use registrar_harness::{Fault, InMemory, Point, TestTable, Usage, instant_runtime};
use registrar_model::{ContextName, SchemaId};
use registrar_store::table::{self, Change, Edit, Operation, Transaction, Write};
use registrar_store::{Key, StoreError};

fn one_more() -> Write {
    let address = Key::Counter(ContextName::default_context(), SchemaId::FIRST).address();
    Write { address, change: Change::Update(vec![Edit::Add("n", 1)]), conditions: Vec::new() }
}

/// One attempt, without the retries of the store.
async fn count(at: &InMemory) -> Result<(), table::AttemptError> {
    at.faults.table().update(&Arc::new(one_more())).await.map(drop)
}

async fn counted(at: &InMemory) -> u32 {
    at.audit.store().last_id(&ContextName::default_context()).await.unwrap().map_or(0, SchemaId::get)
}

async fn read(at: &InMemory) {
    at.store.head(&subject("s")).await.unwrap();
}

async fn the_meter_counts_calls_rounds_and_units(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    tokio::join!(read(&at), read(&at), read(&at));
    at.store.next_id(&ContextName::default_context()).await.unwrap();
    let calls = BTreeMap::from([(Operation::Get, 3), (Operation::Update, 1)]);
    let unit = f64::from(table == TestTable::DynamoDb);
    assert_eq!(at.meter.take(), Usage { calls, rounds: 2, read_units: 3.0 * unit, write_units: unit });
    assert_eq!(at.meter.take(), Usage::default());
}

async fn a_chain_beside_another_call_is_still_a_chain(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let mut stop = at.faults.stop_at_call(1, Point::Before);
    let chain = async {
        stop.reached().await;
        read(&at).await;
        read(&at).await;
        stop.release();
    };
    tokio::join!(read(&at), chain);
    assert_eq!((at.meter.take().rounds, at.faults.left()), (2, 0));
}

async fn each_fault_fails_once_and_has_its_effect_or_not(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let mut expected = 0;
    for operation in [Operation::Update, Operation::Commit] {
        for (fault, token) in
            Fault::all().filter(|fault| fault.can_hit(operation) && fault.can_happen_to(table)).zip(0..)
        {
            at.faults.at_next(operation, fault);
            let error = match operation {
                Operation::Update => count(&at).await.unwrap_err(),
                _ => at
                    .faults
                    .table()
                    .commit(&Arc::new(Transaction { writes: vec![one_more()], token }))
                    .await
                    .unwrap_err(),
            };
            let is_told = match fault {
                Fault::Failed => matches!(error, table::AttemptError::Permanent(StoreError::Disk(_))),
                Fault::Refused => matches!(error, table::AttemptError::Permanent(StoreError::Refused(..))),
                Fault::Busy | Fault::Throttled | Fault::Conflict | Fault::CancelledForLoad => {
                    matches!(error, table::AttemptError::Busy(_) | table::AttemptError::Conflict(_))
                }
                _ => matches!(error, table::AttemptError::Lost(_)),
            };
            assert!(is_told, "{fault:?}: {error:?}");
            expected += u32::from(fault.takes_effect());
            assert_eq!((counted(&at).await, at.faults.left()), (expected, 0), "{fault:?}");
        }
    }
    count(&at).await.unwrap();
}

async fn faults_strike_the_call_they_are_meant_for(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    at.faults.at_call(3, Fault::Busy);
    for succeeds in [true, true, false, true] {
        assert_eq!(count(&at).await.is_ok(), succeeds);
    }
    at.faults.at_call(1, Fault::Busy);
    assert_eq!(at.faults.reset(), [Operation::Update; 4]);
    count(&at).await.unwrap();
    assert_eq!(counted(&at).await, 4);
}

async fn a_call_dropped_at_a_stop_has_happened_or_not(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    for (point, expected) in [(Point::Before, 0), (Point::After, 1)] {
        let mut stop = at.faults.stop_at_nth(Operation::Update, 1, point);
        tokio::select! {
            _ = count(&at) => panic!("went past the stop"),
            () = stop.reached() => {}
        }
        assert_eq!(counted(&at).await, expected);
    }
}

registrar_harness::over_every_table!(
    the_meter_counts_calls_rounds_and_units,
    a_chain_beside_another_call_is_still_a_chain,
    each_fault_fails_once_and_has_its_effect_or_not,
    faults_strike_the_call_they_are_meant_for,
    a_call_dropped_at_a_stop_has_happened_or_not
);

#[test]
fn a_seed_gives_the_same_numbers_again() {
    let numbers = |seed| {
        let entropy = instant_runtime(seed).entropy;
        (0..4).map(|_| entropy.next()).collect::<Vec<_>>()
    };
    assert_eq!(numbers(7), numbers(7));
    assert_ne!(numbers(7), numbers(8));
    // The generator's published first value for this seed.
    assert_eq!(numbers(1_234_567)[0], 6_457_827_717_110_365_317);
}
