//! The model of DynamoDB does what `docs/internals/verification.md#contention` says.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use registrar_crowd::{Assumptions, Crowd, ModelTable};
use registrar_harness::{TestTable, instant_runtime};
use registrar_store::table::Consistency::{Eventual, Strong};
use registrar_store::table::TransactionOutcome::{Committed, Conflict};
use registrar_store::table::{
    AttemptError, Change, Condition, Edit, Item, PrimaryKey, Range, ReadOutcome, Table, Transaction,
    TransactionOutcome, Value, Write,
};
use tokio::join;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

fn table_with(assumptions: Assumptions) -> ModelTable {
    ModelTable::new(TestTable::Embedded.not_made(instant_runtime(1)).table(), 1, assumptions)
}

fn table() -> ModelTable {
    table_with(Assumptions::default())
}

fn address(pk: &str) -> PrimaryKey {
    PrimaryKey { pk: pk.to_owned(), sk: "#".to_owned() }
}

fn check(pk: &str) -> Write {
    Write { address: address(pk), change: Change::Check, conditions: Vec::new() }
}

fn add(pk: &str) -> Write {
    Write { change: Change::Update(vec![Edit::Add("n", 1)]), ..check(pk) }
}

/// Returns the write of an item of just under 100 KB: 100 write units, or 25 read units.
fn large(pk: &str) -> Write {
    Write { change: Change::Put(vec![("b", Value::Binary(vec![0; 102_000].into()))]), ..check(pk) }
}

async fn commit(table: &ModelTable, writes: impl Into<Vec<Write>>) -> Result<TransactionOutcome, AttemptError> {
    table.commit(&Arc::new(Transaction { writes: writes.into(), token: 0 })).await
}

async fn update(table: ModelTable, write: Write) -> Result<Option<Item>, AttemptError> {
    table.update(&Arc::new(write)).await
}

async fn get(table: ModelTable, pk: &str) -> Option<Item> {
    table.read(&[address(pk)], Strong).await.unwrap().remove(0).into_item()
}

#[tokio::test(start_paused = true)]
async fn a_call_takes_5_to_20_ms() {
    let (table, mut times) = (table(), BTreeSet::new());
    for number in 0..300 {
        let began = Instant::now();
        match number % 3 {
            0 => drop(get(table.clone(), "A").await),
            1 => drop(commit(&table, [add("A")]).await),
            _ => drop(commit(&table, [Write { conditions: vec![Condition::Absent], ..check("A") }]).await),
        }
        times.insert(began.elapsed().as_millis());
    }
    assert_eq!(times, (5..=20).collect());
}

#[tokio::test(start_paused = true)]
async fn a_check_cancels_transactions_on_its_item_and_they_are_charged() {
    let table = table();
    let (first, second, apart) =
        join!(commit(&table, [check("A")]), commit(&table, [add("B"), check("A")]), commit(&table, [add("C")]));
    assert_eq!((first, apart), (Ok(Committed), Ok(Committed)));
    assert!(second.is_err());
    assert_eq!(get(table.clone(), "B").await, None);
    let counts = table.counts().await;
    assert_eq!((counts.transactions, counts.cancelled, counts.write_units, counts.conflicts["A #"]), (3, 1, 8.0, 1));
    assert_eq!(commit(&table, [check("A")]).await, Ok(Committed));
}

#[tokio::test(start_paused = true)]
async fn a_failed_condition_counts_before_a_conflict() {
    let (table, failing) = (table(), Write { conditions: vec![Condition::Counts("n", 7)], ..add("B") });
    let outcomes = join!(commit(&table, [add("A")]), commit(&table, [add("A"), failing]));
    assert_eq!(outcomes, (Ok(Committed), Ok(Conflict)));
}

#[tokio::test(start_paused = true)]
async fn a_cancelled_transaction_holds_items_only_if_that_is_assumed() {
    for cancelled_hold in [false, true] {
        let table = table_with(Assumptions { cancelled_hold, ..Assumptions::default() });
        let (_, _, third) =
            join!(commit(&table, [add("A")]), commit(&table, [add("A"), add("B")]), commit(&table, [add("B")]));
        assert_eq!(third.is_err(), cancelled_hold);
        assert_eq!(commit(&table, [add("A"), add("B")]).await, Ok(Committed));
    }
}

#[tokio::test(start_paused = true)]
async fn single_writes_conflict_with_transactions_only() {
    let table = table();
    let crowd = || (0..100).map(|_| update(table.clone(), add("A"))).collect::<JoinSet<_>>().join_all();
    assert!(crowd().await.iter().all(Result::is_ok));
    let (outcome, answers) = join!(commit(&table, [check("A")]), crowd());
    let succeeded = answers.iter().flatten().count();
    assert!(outcome == Ok(Committed) && succeeded < 100);
    assert_eq!(get(table, "A").await.unwrap().get("n"), Some(Value::Number(100 + succeeded as i128)));
}

#[tokio::test(start_paused = true)]
async fn a_transaction_ends_although_its_sender_stops_waiting() {
    let table = table();
    timeout(Duration::from_millis(1), commit(&table, [add("A")])).await.unwrap_err();
    sleep(Duration::from_millis(20)).await;
    assert_eq!(update(table, add("A")).await.unwrap().unwrap().get("n"), Some(Value::Number(2)));
}

#[tokio::test(start_paused = true)]
async fn a_partition_takes_1000_write_units_a_second_after_its_burst() {
    let (table, began, mut units) = (table(), Instant::now(), 0);
    while began.elapsed() < Duration::from_secs(3) {
        units += commit(&table, [large("A")]).await.map_or(0, |_| 200);
        update(table.clone(), add("B")).await.unwrap();
    }
    assert!((4_000..=4_200).contains(&units), "{units}");
}

#[tokio::test(start_paused = true)]
async fn a_partition_gives_3000_read_units_a_second_after_its_burst() {
    for (consistency, expected) in [(Strong, 239..=242), (Eventual, 478..=484)] {
        let (table, mut readers) = (table(), JoinSet::new());
        update(table.clone(), large("A")).await.unwrap();
        for _ in 0..1_000 {
            let table = table.clone();
            readers.spawn(async move { table.read(&[address("A"), address("B")], consistency).await.unwrap() });
            sleep(Duration::from_millis(1)).await;
        }
        let served = readers.join_all().await.iter().filter(|found| found[0] != ReadOutcome::Unread).count();
        assert!(expected.contains(&served), "{served}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_page_is_charged_by_its_bytes() {
    let table = table();
    update(table.clone(), large("A")).await.unwrap();
    table.range(&Range::all("A".to_owned(), ""), Strong).await.unwrap();
    let counts = table.counts().await;
    assert_eq!((counts.calls, counts.read_units, counts.write_units), (2, 25.0, 100.0));
}

#[tokio::test(start_paused = true)]
async fn the_seed_decides_the_figures() {
    let figures = async |seed| {
        let (crowd, began) = (Crowd::new(seed, Assumptions::default()).await, Instant::now());
        let answers = crowd.at_rate(1_000, "s-", || began.elapsed() < Duration::from_millis(30)).await;
        crowd.report("run", answers).await.to_string()
    };
    let first = figures(1).await;
    assert_eq!(first, figures(1).await);
    assert_ne!(first, figures(2).await);
}
