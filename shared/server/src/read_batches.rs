//! A busy process sends the small reads that are ready together as one call
//! (`docs/internals/storage.md#calls-of-the-table`).
//!
//! A batch is closed before it is sent, so each read still sees every write that ended before it began. A batch shares
//! only success: a read that it does not serve soon is sent by itself, and no request gets another's error.
//!
//! A call to DynamoDB costs far more CPU time than one more key within a call. The queue, the retries and the circuit
//! breaker still treat the reads of a batch as separate calls. A slow batch is not cancelled, and has at least two
//! reads, so there can briefly be half as many calls again as the queue has slots.

use registrar_store::table::{
    Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, ScanPage, Table, TableCall, Transaction,
    TransactionOutcome, Write, limits,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::{sleep, timeout};

/// While at most this many small reads of the table are in flight, each is sent at once and not in a batch, since it
/// would seldom find another read to share a call with.
const QUIET_READS: usize = 4;
const MAX_KEYS_PER_READ: usize = 6;
const MAX_READS_PER_BATCH: usize = limits::MAX_READS / MAX_KEYS_PER_READ;
/// How long a batch of table reads may take before they are sent singly. It is less than the time without a response
/// after which the store suspects an outage and probes the table.
const BATCH_TIMEOUT: Duration = Duration::from_millis(500);
/// For how long table reads are sent singly, not in batches, after a batch that failed or was slow has ended.
const PAUSE: Duration = Duration::from_secs(2);

#[derive(Clone, Debug)]
pub(crate) struct BatchingTable {
    table: Arc<dyn Table>,
    state: Arc<Mutex<BatchState>>,
}

#[derive(Debug, Default)]
struct BatchState {
    reads_in_flight: usize,
    /// How many batches have recently failed or been slow. Reads are sent singly until the pause after each has ended.
    failed_batches: usize,
    waiting: Vec<WaitingRead>,
}

/// A read that waits to be sent in a batch. If it is dropped, its caller sends the read by itself.
#[derive(Debug)]
struct WaitingRead {
    addresses: Vec<PrimaryKey>,
    response: oneshot::Sender<Vec<ReadOutcome>>,
}

/// A guard for one read of the table, which counts as in flight until the guard is dropped at its end or cancellation.
struct ReadInFlight<'a>(&'a BatchingTable);

impl Drop for ReadInFlight<'_> {
    fn drop(&mut self) {
        self.0.state().reads_in_flight -= 1;
    }
}

impl BatchingTable {
    pub(crate) fn new(table: Arc<dyn Table>) -> Self {
        Self { table, state: Arc::default() }
    }

    fn state(&self) -> MutexGuard<'_, BatchState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn count_read(&self) -> ReadInFlight<'_> {
        self.state().reads_in_flight += 1;
        ReadInFlight(self)
    }

    fn join_batch(&self, addresses: &[PrimaryKey]) -> Option<oneshot::Receiver<Vec<ReadOutcome>>> {
        let mut state = self.state();
        if state.reads_in_flight <= QUIET_READS || state.failed_batches > 0 {
            return None;
        }

        if state.waiting.is_empty() {
            tokio::spawn(self.clone().send_waiting());
        }
        let (response, receiver) = oneshot::channel();
        state.waiting.push(WaitingRead { addresses: addresses.to_vec(), response });
        Some(receiver)
    }

    async fn send_waiting(self) {
        // This waits for no timer, only for the tasks that can run now.
        tokio::task::yield_now().await;

        let mut waiting = std::mem::take(&mut self.state().waiting);
        while waiting.len() > 1 {
            let batch = waiting.drain(..waiting.len().min(MAX_READS_PER_BATCH)).collect();
            tokio::spawn(self.clone().send_batch(batch));
        }
    }

    async fn send_batch(self, batch: Vec<WaitingRead>) {
        let distinct: BTreeSet<_> = batch.iter().flat_map(|read| &read.addresses).collect();
        let addresses: Vec<_> = distinct.into_iter().cloned().collect();
        let mut call = self.table.read(&addresses, Consistency::Strong);

        let outcome = timeout(BATCH_TIMEOUT, &mut call).await;
        if let Ok(Ok(found)) = &outcome
            && !found.contains(&ReadOutcome::Unread)
        {
            return respond(batch, &addresses.iter().zip(found).collect());
        }

        self.state().failed_batches += 1;
        drop(batch);

        // Cancelling a slow call would close its connection, and hide its silence from the pool.
        let outcome = if let Ok(ended) = outcome { ended } else { call.await };
        tracing::debug!(error = ?outcome.err(), "a batch was slow or has failed, so its reads were sent singly");
        sleep(PAUSE).await;
        self.state().failed_batches -= 1;
    }
}

fn respond(batch: Vec<WaitingRead>, found: &BTreeMap<&PrimaryKey, &ReadOutcome>) {
    for read in batch {
        let outcomes = read.addresses.iter().map(|address| found.get(address).copied().cloned());
        if let Some(outcomes) = outcomes.collect() {
            // The request may have ended meanwhile.
            let _ = read.response.send(outcomes);
        }
    }
}

impl Table for BatchingTable {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        if consistency != Consistency::Strong || addresses.len() > MAX_KEYS_PER_READ {
            return self.table.read(addresses, consistency);
        }

        Box::pin(async move {
            let _in_flight = self.count_read();
            if let Some(response) = self.join_batch(addresses)
                && let Ok(found) = response.await
            {
                return Ok(found);
            }
            self.table.read(addresses, consistency).await
        })
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        self.table.range(range, consistency)
    }

    fn scan<'a>(&'a self, after: Option<&'a PrimaryKey>, limit: usize) -> TableCall<'a, ScanPage> {
        self.table.scan(after, limit)
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        self.table.commit(transaction)
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        self.table.update(write)
    }

    fn reconnect(&self) {
        self.table.reconnect();
    }

    fn create(&self) -> TableCall<'_, ()> {
        self.table.create()
    }

    fn ready(&self) -> TableCall<'_, ()> {
        self.table.ready()
    }
}

#[cfg(test)]
mod tests;
