//! A pool with dead or slow connections. Each call uses a dead one up, and only `Table::reconnect` drops the others.

use super::*;
use registrar_store::table::{
    Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, Transaction, TransactionOutcome, Write,
};

#[derive(Debug)]
pub(super) struct PooledTable {
    pub(super) table: Arc<dyn Table>,
    /// For each dead connection, how long a call on it takes to fail.
    pub(super) dead: Mutex<Vec<Duration>>,
    pub(super) slowness: Mutex<Slowness>,
    pub(super) usage: Mutex<Usage>,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Slowness {
    pub(super) call: Duration,
    pub(super) new_connection: Duration,
    /// The processor time of a call. The process works on one call at a time.
    pub(super) process: Duration,
}

#[derive(Debug, Default)]
pub(super) struct Usage {
    pub(super) opened_connections: usize,
    idle_connections: usize,
    busy_until: Option<Instant>,
}

impl PooledTable {
    pub(super) fn new(table: Arc<dyn Table>) -> Self {
        Self { table, dead: Mutex::default(), slowness: Mutex::default(), usage: Mutex::default() }
    }

    /// Takes or opens a connection, and returns how long the call is delayed.
    fn connect(&self) -> Duration {
        let slowness = *self.slowness.lock().unwrap();
        let mut usage = self.usage.lock().unwrap();
        let done = usage.busy_until.max(Some(Instant::now())).unwrap() + slowness.process;
        usage.busy_until = Some(done);

        let delay = done - Instant::now() + slowness.call;
        if usage.idle_connections > 0 {
            usage.idle_connections -= 1;
            return delay;
        }
        usage.opened_connections += 1;
        delay + slowness.new_connection
    }

    fn send<'a, T: Send + 'a>(&'a self, call: TableCall<'a, T>) -> TableCall<'a, T> {
        Box::pin(async move {
            let dead = self.dead.lock().unwrap().pop();
            if let Some(time) = dead {
                sleep(time).await;
                return Err(AttemptError::Lost("dead connection".to_owned()));
            }

            let delay = self.connect();
            if !delay.is_zero() {
                sleep(delay).await;
            }
            let result = call.await;
            self.usage.lock().unwrap().idle_connections += 1;
            result
        })
    }
}

impl Table for PooledTable {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        self.send(self.table.read(addresses, consistency))
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        self.send(self.table.range(range, consistency))
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        self.send(self.table.commit(transaction))
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        self.send(self.table.update(write))
    }

    fn reconnect(&self) {
        self.dead.lock().unwrap().clear();
        self.usage.lock().unwrap().idle_connections = 0;
    }
}
