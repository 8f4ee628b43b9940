//! Tests of the batching of concurrent table reads. Even if other reads in its batch fail or hang, a read gets its own
//! current items, and waits for one slow batch at most.

use super::*;
use futures_util::future::join_all;
use registrar_store::table::AttemptError;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use tokio::time::Instant;

const LATENCY: Duration = Duration::from_millis(5);
const HANG: Duration = Duration::from_secs(5);

/// A fake table whose items name their partition and the number of the call that has read them. Reads of the partitions
/// `hanging`, `failing` and `throttled` misbehave as their names say.
#[derive(Debug, Default)]
struct NumberedCalls(AtomicUsize);

impl Table for NumberedCalls {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], _: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        Box::pin(async move {
            let call = self.0.fetch_add(1, Relaxed);
            let has = |pk| addresses.iter().any(|address| address.pk == pk);
            sleep(if has("hanging") { HANG } else { LATENCY }).await;

            let distinct = addresses.iter().collect::<BTreeSet<_>>().len();
            if has("failing") || distinct < addresses.len() || distinct > limits::MAX_READS {
                return Err(AttemptError::Lost("refused".to_owned()));
            }
            let outcome = |address: &PrimaryKey| match address.pk.as_str() {
                "throttled" => ReadOutcome::Unread,
                pk => ReadOutcome::Item(Item::new(&format!("{pk} {call}"), [])),
            };
            Ok(addresses.iter().map(outcome).collect())
        })
    }

    fn range<'a>(&'a self, _: &'a Range, _: Consistency) -> TableCall<'a, Page> {
        unreachable!()
    }

    fn commit<'a>(&'a self, _: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        unreachable!()
    }

    fn update<'a>(&'a self, _: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        unreachable!()
    }
}

fn address(pk: &str) -> PrimaryKey {
    PrimaryKey { pk: pk.to_owned(), sk: "item".to_owned() }
}

/// Makes a random read at a random moment, and checks it. Now and then it reads the `bad` partition instead.
async fn client(table: &BatchingTable, calls: &NumberedCalls, bad: Option<&str>, seed: u64) {
    let mut rng = fastrand::Rng::with_seed(seed);
    sleep(Duration::from_millis(rng.u64(..20))).await;
    if let Some(pk) = bad
        && rng.u8(..20) == 0
    {
        let outcome = table.read(&[address(pk)], Consistency::Strong).await;
        assert_eq!(outcome.is_err(), pk == "failing", "seed {seed}");
        return;
    }

    let first = rng.usize(..500);
    let addresses: Vec<_> = (0..=rng.usize(..MAX_KEYS_PER_READ)).map(|at| address(&(first + at).to_string())).collect();
    let (began, earlier_calls) = (Instant::now(), calls.0.load(Relaxed));
    let read = table.read(&addresses, Consistency::Strong);
    if rng.u8(..10) == 0 {
        assert!(timeout(LATENCY / 2, read).await.is_err(), "this read is cancelled");
        return;
    }

    let found = read.await.unwrap();
    assert!(began.elapsed() <= LATENCY + bad.map_or(Duration::ZERO, |_| BATCH_TIMEOUT), "seed {seed}");
    assert_eq!(found.len(), addresses.len());
    for (address, outcome) in addresses.iter().zip(found) {
        let item = outcome.into_item().unwrap();
        let (pk, call) = item.sort_key().split_once(' ').unwrap();
        assert!(pk == address.pk && call.parse::<usize>().unwrap() >= earlier_calls, "seed {seed}");
    }
}

#[tokio::test(start_paused = true)]
async fn reads_share_calls_but_no_fault() {
    let calls = Arc::new(NumberedCalls::default());
    let table = BatchingTable::new(calls.clone());
    let mut seeds = 0..;
    let mut calls_of_fleet = async |bad| {
        let before = calls.0.load(Relaxed);
        join_all(seeds.by_ref().take(1_000).map(|seed| client(&table, &calls, bad, seed))).await;
        calls.0.load(Relaxed) - before
    };

    for bad in ["hanging", "failing", "throttled"] {
        assert!(calls_of_fleet(None).await < 150, "before {bad}");
        assert!(calls_of_fleet(Some(bad)).await < 1_150, "{bad}");
        assert_eq!(calls_of_fleet(None).await, 1_000, "no batch is made just after {bad}");
        assert_eq!(table.state().reads_in_flight, 0);
        sleep(PAUSE).await;
    }
}
