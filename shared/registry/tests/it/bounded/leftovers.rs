//! Tests that the items which a registration writes in advance are reused or removed if it loses a race or its process
//! dies.

use registrar_harness::schemas::{number, record, record_of, referring, register, subject};
use registrar_harness::{Fault, InMemory, Point, TestTable, instant_runtime};
use registrar_model::{ConfigUpdate, Level, Update};
use registrar_registry::{Registry, RegistryError, SchemaRequest, Settings};
use registrar_store::table::Operation;
use registrar_store::{Runtime, Store};

use crate::bounded::{assert_in_order, post, violations};

async fn with_target(table: TestTable) -> InMemory {
    let at = table.registry(instant_runtime(1)).await;
    at.registry
        .set_config(None, ConfigUpdate { level: Update::Set(Level::None), ..ConfigUpdate::default() })
        .await
        .unwrap();
    register(&at.registry, "t", record(0)).await.unwrap();
    at.faults.reset();
    at
}

/// Has a pin and two chunks.
fn large_referrer() -> SchemaRequest {
    SchemaRequest { schema: Some(record_of(600_000, 1).replace("Reading", "Large")), ..referring("t") }
}

/// Registers the large referrer under `s`, and lets another process register before its commit. Returns its id, and its
/// calls after that.
async fn overtaken_by(at: &InMemory, name: &str, other: SchemaRequest) -> (u32, Vec<Operation>) {
    let mut stop = at.faults.stop_at_nth(Operation::Commit, 1, Point::Before);
    let faster = async {
        stop.reached().await;
        post(&at.registry_with(Settings::default()), name, other).await.unwrap();
        at.faults.reset();
        stop.release();
    };
    let (slower, ()) = tokio::join!(post(&at.registry, "s", large_referrer()), faster);
    (slower.unwrap().id.get(), at.faults.reset())
}

async fn a_loser_keeps_its_id_its_pins_and_its_chunks(table: TestTable) {
    let at = with_target(table).await;
    let (id, mut calls) = overtaken_by(&at, "s", referring("t")).await;
    calls.retain(|call| !call.is_read());
    // Only the search hint is written again.
    assert_eq!((id, calls), (2, vec![Operation::Update, Operation::Commit]));
    assert_in_order(&at).await;
    // Its pin expects version 1, which is the winner's.
    at.registry.delete_version(&subject("s"), number(1), false).await.unwrap();
    assert!(matches!(at.registry.delete_subject(&subject("t"), false).await, Err(RegistryError::Referenced(..))));
}

async fn a_loser_removes_what_it_no_longer_needs(table: TestTable) {
    for winner in ["s", "other"] {
        let at = with_target(table).await;
        assert_eq!(overtaken_by(&at, winner, large_referrer()).await.0, 3);
        assert_in_order(&at).await;
    }
}

async fn a_later_registration_clears_what_a_dead_one_has_left(table: TestTable) {
    let at = with_target(table).await;
    let stop = at.faults.stop_at_nth(Operation::Commit, 1, Point::Before);
    assert!(stop.kills(post(&at.registry, "s", large_referrer())).await.is_none());
    post(&at.registry, "s", referring("t")).await.unwrap();
    assert_eq!(violations(&at).await.len(), 4, "a young intent stays, with its pin and its chunks");
    let found = Box::pin(at.store.verify()).await.unwrap();
    assert_eq!((found.violations, found.unfinished.len()), (Vec::new(), 1), "that is no damage");
    // The clock of the others is in 2024. `S` has the same partition of intents as `s`.
    let today = Runtime { clock: Runtime::system().clock, ..instant_runtime(2) };
    post(&Registry::new(Store::new(at.table(), today), Settings::default()), "S", referring("t")).await.unwrap();
    assert_in_order(&at).await;
}

/// A late copy of the call that opened an intent may arrive after the commit.
async fn an_intent_that_comes_back_takes_nothing_away(table: TestTable) {
    let at = with_target(table).await;
    let mut stop = at.faults.stop_at_nth(Operation::Commit, 1, Point::Before);
    let copy = async {
        stop.reached().await;
        let items = at.audit.items().await;
        stop.release();
        items.into_iter().find(|((pk, _), _)| pk.starts_with("INT/")).unwrap()
    };
    let (registered, ((pk, _), intent)) = tokio::join!(post(&at.registry, "s", large_referrer()), copy);
    assert!(registered.is_ok() && at.put_item(&pk, &intent).await);
    at.audit.clear_intents().await;
    assert_in_order(&at).await;
}

async fn a_permanent_delete_goes_on_in_each_request(table: TestTable) {
    let (at, s) = (with_target(table).await, subject("s"));
    for n in 1..=260 {
        register(&at.registry, "s", record(n)).await.unwrap();
    }
    let mut versions = at.registry.delete_subject(&s, false).await.unwrap();
    at.registry.delete_version(&s, number(7), true).await.unwrap();
    versions.remove(6);
    let mut answers = Vec::new();
    while answers.last().is_none_or(Option::is_none) && answers.len() < 100 {
        let stop = at.faults.stop_at_nth(Operation::Commit, 4, Point::Before);
        answers.push(stop.kills(at.registry.delete_subject(&s, true)).await);
        at.faults.reset();
        assert!(matches!(at.registry.delete_subject(&s, false).await, Err(RegistryError::SubjectNotFound(_))));
    }
    assert!(answers.len() > 5);
    assert_eq!(answers.pop().flatten().unwrap().unwrap(), versions);
    assert!(matches!(at.registry.delete_subject(&s, true).await, Err(RegistryError::SubjectNotFound(_))));
    assert_in_order(&at).await;
}

async fn a_conflict_on_the_head_is_read_unless_a_send_is_undecided(table: TestTable) {
    use Operation::{Batch, Commit, Update};
    for (faults, expected) in [
        (&[Fault::Conflict][..], &[Commit, Batch, Batch, Update, Commit][..]),
        (&[Fault::CancelledForLoad], &[Commit, Commit]),
        (&[Fault::TimeoutAfter, Fault::Conflict], &[Commit, Commit, Commit]),
    ] {
        let at = with_target(table).await;
        for fault in faults {
            at.faults.at_next(Commit, *fault);
        }
        assert_eq!(register(&at.registry, "s", record(1)).await.unwrap().id.get(), 2);
        assert_eq!(at.faults.reset()[4..], *expected, "{faults:?}");
    }
}

registrar_harness::over_every_table!(
    a_loser_keeps_its_id_its_pins_and_its_chunks,
    a_loser_removes_what_it_no_longer_needs,
    a_later_registration_clears_what_a_dead_one_has_left,
    an_intent_that_comes_back_takes_nothing_away,
    a_permanent_delete_goes_on_in_each_request
);
registrar_harness::over_table!(conflicts, DynamoDb: a_conflict_on_the_head_is_read_unless_a_send_is_undecided);
