//! Tests that the chunks of a large schema are read with eventual consistency first, and with strong consistency if
//! that does not give the right content.

use std::sync::Arc;

use registrar_harness::schemas::{record_of, register};
use registrar_harness::{TestTable, instant_runtime};
use registrar_registry::{IdQuery, Registry, Settings};
use registrar_store::Store;
use registrar_store::table::{
    Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, Table, TableCall, Transaction, TransactionOutcome, Write,
};

/// A table whose eventual reads have a given answer.
#[derive(Debug)]
struct Replica {
    table: Arc<dyn Table>,
    eventual: Vec<ReadOutcome>,
}

impl Table for Replica {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        if consistency == Consistency::Strong {
            self.table.read(addresses, consistency)
        } else {
            Box::pin(async { Ok(self.eventual.clone()) })
        }
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        self.table.range(range, consistency)
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        self.table.commit(transaction)
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        self.table.update(write)
    }
}

async fn an_eventual_read_counts_only_with_the_exact_hash(table: TestTable) {
    let at = table.registry(instant_runtime(1)).await;
    let mut stored = Vec::new();
    for n in 0..2 {
        let registered = register(&at.registry, "s", record_of(600_000, n)).await.unwrap();
        let start = format!("C/{}", registrar_formats::content_hash(&registered.content));
        let chunks = at.audit.items().await.into_iter().filter(|((pk, _), _)| pk.starts_with(&start));
        stored.push((registered, chunks.map(|(_, item)| ReadOutcome::Item(item)).collect::<Vec<_>>()));
    }
    let ((wanted, right), (_, other)) = (&stored[0], &stored[1]);
    for (eventual, strong_reads) in [
        (right.clone(), 0),
        (vec![right[0].clone(), ReadOutcome::Absent], 1),
        (vec![right[0].clone(), other[1].clone()], 1),
        (other.clone(), 1),
    ] {
        let store = Store::new(Arc::new(Replica { table: at.faults.table(), eventual }), instant_runtime(2));
        at.faults.reset();
        let text = Registry::new(store, Settings::default()).text_by_id(wanted.id, &IdQuery::default()).await.unwrap();
        assert!(text.0 == wanted.content.text);
        assert_eq!(at.faults.reset().len(), 2 + strong_reads);
    }
}

registrar_harness::over_every_table!(an_eventual_read_counts_only_with_the_exact_hash);
