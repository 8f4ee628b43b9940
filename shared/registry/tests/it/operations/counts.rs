//! Tests the stored counts of subjects and schemas under concurrent writers, writes by earlier releases, and crashes.
//! The consistency check of every other test verifies the counts too.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use registrar_harness::schemas::{record, register, subject};
use registrar_harness::{InMemory, Point, TestTable, instant_runtime, over_every_table};
use registrar_store::table::{Item, Operation, Value};
use registrar_store::{Gauge, Key};

over_every_table!(
    a_death_leaves_the_numbers_exact,
    a_permanent_delete_that_is_cut_off_is_known_and_finished,
    a_save_of_an_earlier_release_asks_for_a_recount,
    a_recount_starts_again_after_a_commit_during_its_scan,
    writers_of_many_subjects_share_no_item
);

/// Subjects, Avro schemas, and whether a recount is needed.
async fn numbers(at: &InMemory) -> (u64, u64, bool) {
    let table_counts = at.audit.store().table_counts().await.unwrap();
    (table_counts.get(Gauge::Subjects), table_counts.get(Gauge::AvroSchemas), table_counts.is_doubtful())
}

async fn save_as_an_earlier_release(at: &InMemory) {
    let key = Key::OldCounts(2);
    assert!(
        at.put_item(&key.pk(), &Item::new(&key.sk(), [("subjects", Value::Number(5)), ("ts", Value::Number(1))])).await
    );
}

async fn a_death_leaves_the_numbers_exact(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    for (point, expected) in [(Point::Before, (0, 0, false)), (Point::After, (1, 1, false))] {
        let stop = at.faults.stop_at_nth(Operation::Commit, 1, point);
        assert!(stop.kills(register(&at.registry, "s", record(0))).await.is_none());
        at.faults.reset();
        assert_eq!(numbers(&at).await, expected);
    }
}

async fn a_permanent_delete_that_is_cut_off_is_known_and_finished(table: TestTable) {
    // Its commits are the delete, the sweep of the rows, and the end of the sweep.
    for (commits, ids_left) in [(1, 1), (2, 0)] {
        let (at, name) = (table.registry(instant_runtime(1)).await, subject("s"));
        register(&at.registry, "s", record(0)).await.unwrap();
        at.registry.delete_subject(&name, false).await.unwrap();
        let stop = at.faults.stop_at_nth(Operation::Commit, commits, Point::After);
        assert!(stop.kills(at.registry.delete_subject(&name, true)).await.is_none());
        at.faults.reset();
        assert_eq!(numbers(&at).await, (0, ids_left, true));
        at.registry.finish_sweeps().await.unwrap();
        assert_eq!(numbers(&at).await, (0, 0, false));
        assert_eq!(at.audit.violations(&[name]).await, [""; 0]);
    }
}

async fn a_save_of_an_earlier_release_asks_for_a_recount(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    register(&at.registry, "s", record(0)).await.unwrap();
    save_as_an_earlier_release(&at).await;
    assert_eq!(numbers(&at).await, (6, 1, true));
    for _ in 0..2 {
        at.store.recount().await.unwrap();
        assert_eq!(numbers(&at).await, (1, 1, false));
    }
    for permanent in [false, true] {
        at.registry.delete_subject(&subject("s"), permanent).await.unwrap();
    }
    assert_eq!(numbers(&at).await, (0, 0, false));
}

async fn a_recount_starts_again_after_a_commit_during_its_scan(table: TestTable) {
    // The scan follows the reads of the four partitions.
    for (operation, nth, point) in [
        (Operation::Range, 5, Point::Before),
        (Operation::Range, 5, Point::After),
        (Operation::Commit, 1, Point::Before),
    ] {
        let at = table.registry(instant_runtime(1)).await;
        register(&at.registry, "s", record(0)).await.unwrap();
        save_as_an_earlier_release(&at).await;
        let mut stop = at.faults.stop_at_nth(operation, nth, point);
        let writer = async {
            stop.reached().await;
            register(&at.registry, "t", record(1)).await.unwrap();
            stop.release();
        };
        tokio::join!(Box::pin(at.store.recount()), Box::pin(writer)).0.unwrap();
        assert_eq!(numbers(&at).await, (2, 2, false), "{operation:?} {point:?}");
    }
}

async fn writers_of_many_subjects_share_no_item(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    for n in 0..40 {
        register(&at.registry, &format!("s{n}"), record(n)).await.unwrap();
    }
    let counters = at.audit.items().await.into_keys().filter(|(pk, sk)| pk.starts_with("CNT/") && sk.starts_with("C#"));
    assert!(counters.count() > 30);
}
