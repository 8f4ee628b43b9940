//! Tests that a transaction whose response is lost is sent again with the same token, and that the operation does not
//! mistake its own write for another writer's.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use registrar_harness::schemas::{number, record, register, subject};
use registrar_harness::{Fault, InMemory, TestTable, instant_runtime};
use registrar_model::Version;
use registrar_store::table::Operation;

const LOST: [Fault; 2] = [Fault::TimeoutAfter, Fault::InternalErrorAfter];

/// A subject with two versions; the answer to its next transaction will be lost.
async fn losing(table: TestTable, fault: Fault) -> InMemory {
    let at = table.registry(instant_runtime(1)).await;
    for i in 0..2 {
        register(&at.registry, "s", record(i)).await.unwrap();
    }
    at.faults.at_next(Operation::Commit, fault);
    at
}

async fn check(at: &InMemory) {
    assert_eq!(at.faults.left(), 0);
    assert_eq!(at.audit.violations(&[subject("s")]).await, [""; 0]);
}

async fn of_a_registration(table: TestTable) {
    for fault in LOST {
        let at = losing(table, fault).await;
        let registered = register(&at.registry, "s", record(2)).await.unwrap();
        assert_eq!(registered.version.get(), 3);
        check(&at).await;
    }
}

async fn of_a_version_that_is_deleted(table: TestTable) {
    for fault in LOST {
        let at = losing(table, fault).await;
        let deleted = at.registry.delete_version(&subject("s"), number(1), false).await.unwrap();
        assert_eq!(deleted, Version::FIRST);
        check(&at).await;
    }
}

async fn of_a_subject_that_is_deleted(table: TestTable) {
    for fault in LOST {
        let at = losing(table, fault).await;
        let deleted = at.registry.delete_subject(&subject("s"), false).await.unwrap();
        assert_eq!(deleted.len(), 2);
        check(&at).await;
    }
}

// The embedded table loses no answers.
registrar_harness::over_table!(dynamodb, DynamoDb: of_a_registration, of_a_version_that_is_deleted, of_a_subject_that_is_deleted);
