//! `CachedTable`, which wraps a table and answers reads from an [`ItemCache`] where it can.

use crate::cache::{CacheQuery, ItemCache};
use crate::fairness::yield_if_over_budget;
use registrar_store::WriteClock;
use registrar_store::table::{
    AttemptError, Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, ScanPage, Table, TableCall, Transaction,
    TransactionOutcome, Write,
};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use tokio::runtime::Handle;

/// A table with a cache in front of it. Reads are answered from the cache where possible, and are never stale, provided
/// that every write to the table goes through this cache.
#[derive(Clone, Debug)]
pub struct CachedTable {
    /// The table behind the cache, which gets all writes and the reads that the cache cannot answer.
    pub table: Arc<dyn Table>,
    /// The cache of the table's items.
    pub cache: Arc<ItemCache>,
}

impl CachedTable {
    async fn items(&self, addresses: &[PrimaryKey]) -> Result<Vec<ReadOutcome>, AttemptError> {
        let mut found = Vec::with_capacity(addresses.len());
        let mut missed = Vec::new();
        for (at, address) in addresses.iter().enumerate() {
            let kept =
                self.cache.get(CacheQuery::item(address)).inspect_err(|&generation| missed.push((at, generation)));
            found.push(kept.map_or(ReadOutcome::Unread, ReadOutcome::from));
        }
        if missed.is_empty() {
            return Ok(yield_if_over_budget(found).await);
        }
        let rest: Vec<PrimaryKey> = missed.iter().map(|&(at, _)| addresses[at].clone()).collect();
        let read = self.table.read(&rest, Consistency::Strong).await?;
        for ((at, generation), read) in missed.into_iter().zip(read).filter(|(_, read)| *read != ReadOutcome::Unread) {
            self.cache.fill(CacheQuery::item(&addresses[at]), generation, read.clone().into_item());
            found[at] = read;
        }
        Ok(found)
    }

    async fn page(&self, range: &Range) -> Result<Page, AttemptError> {
        let read = || self.table.range(range, Consistency::Strong);
        let Some(query) = CacheQuery::first_of(range) else { return read().await };
        let generation = match self.cache.get(query) {
            Ok(None) => return Ok(Page::default()),
            Ok(Some(first)) => return Ok(Page { next: Some(first.sort_key().to_owned()), items: vec![first] }),
            Err(generation) => generation,
        };
        let page = read().await?;
        if !page.items.is_empty() || page.next.is_none() {
            self.cache.fill(query, generation, page.items.first().cloned());
        }
        Ok(page)
    }

    async fn barred<T>(&self, writes: &[Write], call: TableCall<'_, T>) -> Result<T, AttemptError> {
        let running = self.cache.clock.begin(writes);
        self.cache.bar(writes);
        let verdict = call.await;
        self.cache.allow(writes);
        self.cache.clock.end(running);
        verdict
    }
}

impl Table for CachedTable {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], _: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        Box::pin(self.items(addresses))
    }

    fn range<'a>(&'a self, range: &'a Range, _: Consistency) -> TableCall<'a, Page> {
        Box::pin(self.page(range))
    }

    fn scan<'a>(&'a self, after: Option<&'a PrimaryKey>, limit: usize) -> TableCall<'a, ScanPage> {
        self.table.scan(after, limit)
    }

    fn write_clock(&self) -> Option<&WriteClock> {
        Some(&self.cache.clock)
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        let this = self.clone();
        let transaction = Arc::clone(transaction);
        to_its_end(async move { this.barred(&transaction.writes, this.table.commit(&transaction)).await })
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        let this = self.clone();
        let write = Arc::clone(write);
        to_its_end(async move { this.barred(std::slice::from_ref(&write), this.table.update(&write)).await })
    }
}

/// Wraps a write so that, once begun, it finishes as a task of its own if its future is dropped.
///
/// A request is dropped when its client leaves or its time is over, but the writer thread still commits the write. The
/// written partitions must not be cached until then. Without a runtime they are never cached again, which is safe.
fn to_its_end<T: Send + 'static>(
    write: impl Future<Output = Result<T, AttemptError>> + Send + 'static,
) -> TableCall<'static, T> {
    Box::pin(async { StartedWrite(Some(Box::pin(write))).await })
}

struct StartedWrite<T: Send + 'static>(Option<TableCall<'static, T>>);

impl<T: Send> Future for StartedWrite<T> {
    type Output = Result<T, AttemptError>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let Some(write) = &mut self.0 else { return Poll::Pending };
        let verdict = ready!(write.as_mut().poll(context));
        self.0 = None;
        Poll::Ready(verdict)
    }
}

impl<T: Send> Drop for StartedWrite<T> {
    fn drop(&mut self) {
        if let Some(write) = self.0.take()
            && let Ok(runtime) = Handle::try_current()
        {
            runtime.spawn(write);
        }
    }
}
