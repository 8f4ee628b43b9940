//! What the cache saves, and that it stays true. The explorer of races shows that each of its rules is needed.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};

use futures_util::FutureExt;
use registrar_embedded::{CachedTable, FolderTable, ItemCache, MemoryTable};
use registrar_store::table::{Consistency, ObservedTable, Observer, Operation, Range, Table, TableCall};
use tokio::sync::Semaphore;

use crate::support::{count_up, counts, scratch};

/// Counts reads, and lets a write wait for a permit.
#[derive(Clone, Debug)]
struct Below {
    reads: Arc<AtomicU64>,
    writes: Arc<Semaphore>,
}

impl Observer for Below {
    fn around<'a, T: Send + 'a>(&'a self, operation: Operation, call: TableCall<'a, T>) -> TableCall<'a, T> {
        self.reads.fetch_add(operation.is_read().into(), SeqCst);
        if operation.is_read() { call } else { Box::pin(self.writes.acquire().then(|_| call)) }
    }
}

fn cached(table: impl Table + 'static) -> CachedTable {
    CachedTable { table: Arc::new(table), cache: Arc::new(ItemCache::new(1 << 20)) }
}

/// Reads two items and the last of a range three times. Returns how many calls the table got.
async fn calls(table: &CachedTable, below: &Below, expected: u64) -> u64 {
    for _ in 0..3 {
        assert_eq!(counts(table, "a").await, [expected; 2]);
        let last = table.range(&Range::last("a".into(), "V#"), Consistency::Strong).await.unwrap();
        assert_eq!(last.items.is_empty(), expected == 0);
    }
    below.reads.swap(0, SeqCst)
}

#[tokio::test]
async fn reads_go_to_the_table_only_while_a_write_is_under_way_also_if_its_request_is_gone() {
    let below = Below { reads: Arc::default(), writes: Arc::new(Semaphore::new(0)) };
    let table = cached(ObservedTable { table: Arc::new(MemoryTable::new().unwrap()), observer: below.clone() });
    assert_eq!(calls(&table, &below, 0).await, 2, "absences are kept");
    assert!(table.commit(&count_up("a", 0)).now_or_never().is_none());
    assert_eq!(calls(&table, &below, 0).await, 6, "barred");
    below.writes.add_permits(1);
    tokio::task::yield_now().await;
    assert_eq!(calls(&table, &below, 1).await, 2, "allowed again");
    table.commit(&count_up("a", 7)).await.unwrap();
    assert_eq!(calls(&table, &below, 1).await, 2, "allowed again after a refusal");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn no_thread_reads_less_than_was_acknowledged_or_read_before() {
    const WRITES: u64 = 300;
    let (table, known) = (cached(FolderTable::open(&scratch("threads")).unwrap()), Arc::new(AtomicU64::new(0)));
    let readers = [(); 3].map(|()| {
        let (table, known) = (table.clone(), Arc::clone(&known));
        tokio::spawn(async move {
            while let least @ ..WRITES = known.load(SeqCst) {
                for count in counts(&table, "a").await {
                    assert!(count >= least, "{count} after {least}");
                    known.fetch_max(count, SeqCst);
                }
            }
        })
    });
    for count in 0..WRITES {
        table.commit(&count_up("a", count)).await.unwrap();
        known.fetch_max(count + 1, SeqCst);
    }
    for reader in readers {
        reader.await.unwrap();
    }
}

#[tokio::test]
async fn a_request_of_many_reads_lets_others_run() {
    let folder = FolderTable::open(&scratch("fair")).unwrap();
    for table in [&cached(MemoryTable::new().unwrap()) as &dyn Table, &MemoryTable::new().unwrap(), &folder] {
        let other = tokio::spawn(async {});
        for _ in 0..300 {
            counts(table, "a").await;
        }
        assert!(other.is_finished(), "{table:?}");
    }
}
