//! Tests that an error response is still right if another process commits between two reads of an operation: the result
//! must be that of some serial order of the two operations.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use registrar_harness::schemas::{
    associate, association, number, own_subject, record, referring, register, request, subject,
};
use registrar_harness::{InMemory, Point, TestTable, instant_runtime};
use registrar_model::VersionSpec;
use registrar_registry::{
    InvalidSchema, ReferenceRequest, RegisterOptions, Registry, RegistryError, SchemaRequest, Settings, TagRequest,
    VersionOptions,
};
use registrar_store::table::Operation;
use registrar_store::{ProtocolGuard, ProtocolStep};

/// The registry of another process.
fn process(at: &InMemory) -> Registry {
    at.registry_with(Settings::default())
}

/// Runs `slow` up to its `n`th call of `operation`, then all of `fast`, then the rest of `slow`.
async fn between<S>(
    at: &InMemory,
    (operation, n): (Operation, usize),
    slow: impl Future<Output = S>,
    fast: impl Future<Output = ()>,
) -> S {
    let mut stop = at.faults.stop_at_nth(operation, n, Point::Before);
    let fast = async {
        stop.reached().await;
        fast.await;
        stop.release();
    };
    let (answer, ()) = tokio::join!(Box::pin(slow), Box::pin(fast));
    assert_eq!(at.faults.left(), 0, "the schedule did not take place");
    answer
}

async fn no_latest_version_of_a_subject_that_was_not_there(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let (s, options) = (subject("s"), VersionOptions::default());
    let slow = at.registry.version(&s, VersionSpec::Latest, &options);
    let answer = between(&at, (Operation::Range, 1), slow, async {
        register(&process(&at), "s", record(1)).await.unwrap();
    })
    .await;
    assert!(matches!(answer, Ok(_) | Err(RegistryError::SubjectNotFound(_))), "{answer:?}");
}

async fn no_version_of_a_subject_that_another_writer_deleted(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let s = subject("s");
    register(&at.registry, "s", record(1)).await.unwrap();
    at.registry.delete_subject(&s, false).await.unwrap();
    let slow = at.registry.delete_version(&s, number(1), true);
    let answer = between(&at, (Operation::Get, 1), slow, async {
        process(&at).delete_subject(&s, true).await.unwrap();
    })
    .await;
    assert!(matches!(answer, Err(RegistryError::SubjectNotFound(_))), "{answer:?}");
}

async fn no_latest_version_to_refer_to(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    register(&at.registry, "t", record(1)).await.unwrap();
    let latest =
        ReferenceRequest { name: Some("Reading".to_owned()), subject: Some("t".to_owned()), version: Some(-1) };
    let text = r#"{"type":"record","name":"Holder","fields":[{"name":"reading","type":"Reading"}]}"#;
    let (h, options) = (subject("h"), RegisterOptions::default());
    let slow = at.registry.register(&h, SchemaRequest { references: vec![latest], ..request(text) }, &options);
    let answer = between(&at, (Operation::Batch, 1), slow, async {
        process(&at).delete_subject(&subject("t"), false).await.unwrap();
    })
    .await;
    let Err(RegistryError::InvalidSchema(InvalidSchema::Unparsable { details, .. })) = answer else {
        panic!("{answer:?}")
    };
    assert_eq!(details, "No schema reference found for subject \"t\" and version -1");
}

/// A subject was deleted permanently, and its process died before the sweep. Its references still count at their
/// target.
async fn no_reference_of_a_deleted_subject(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let (holder, target) = (subject("holder"), own_subject("topic"));
    register(&at.registry, &target, record(1)).await.unwrap();
    at.registry.register(&holder, referring(&target), &RegisterOptions::default()).await.unwrap();
    at.registry.delete_subject(&holder, false).await.unwrap();
    let mut stop = at.faults.stop_at_nth(Operation::Commit, 2, Point::Before);
    tokio::select! {
        deleted = at.registry.delete_subject(&holder, true) => panic!("{deleted:?}"),
        () = stop.reached() => {}
    }
    let strong = association("topic", "value", None, Some(record(1)));
    associate(&process(&at), &strong).await.unwrap();
}

/// Each copy of a version is a version of its own. A copy that finds another copy, newer than the head it read, starts
/// again. Two steps notice it: the other copy is newer, and there are more rows than the head counts.
async fn two_copies_at_once_are_two_versions(table: TestTable) {
    let all = vec![ProtocolGuard::Step(ProtocolStep::RowRevision), ProtocolGuard::Step(ProtocolStep::RowCount)];
    let (with, without) = (slow_copies(table, Vec::new()).await, slow_copies(table, all).await);
    assert_eq!(with, [5, 5, 5]);
    assert!(without.contains(&4), "{without:?}");
}

/// Returns the version of a copy during which another copy commits before its first, second or third query.
async fn slow_copies(table: TestTable, dropped: Vec<ProtocolGuard>) -> Vec<u32> {
    let mut versions = Vec::new();
    for query in 1..=3 {
        let at = table.registry(instant_runtime(1)).await;
        let slow = Registry::new(at.store.clone().without(dropped.clone()), Settings::default());
        let s = subject("s");
        register(&at.registry, "s", record(1)).await.unwrap();
        for _ in 0..2 {
            at.registry.tag_version(&s, number(1), TagRequest::default()).await.unwrap();
        }
        let answer =
            between(&at, (Operation::Range, query), slow.tag_version(&s, number(1), TagRequest::default()), async {
                at.registry.tag_version(&s, number(1), TagRequest::default()).await.unwrap();
            })
            .await;
        versions.push(answer.unwrap().version.get());
    }
    versions
}

registrar_harness::over_every_table!(
    no_latest_version_of_a_subject_that_was_not_there,
    no_version_of_a_subject_that_another_writer_deleted,
    no_latest_version_to_refer_to,
    no_reference_of_a_deleted_subject,
    two_copies_at_once_are_two_versions
);
