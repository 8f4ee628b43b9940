//! A pool with dead connections. Each call uses one up, and only `Table::reconnect` drops the others.

use super::*;
use registrar_store::table::{
    Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, Transaction, TransactionOutcome, Write,
};

#[derive(Debug)]
pub(super) struct PooledTable {
    pub(super) table: Arc<dyn Table>,
    /// For each dead connection, how long a call on it takes to fail.
    pub(super) dead: Mutex<Vec<Duration>>,
}

impl PooledTable {
    fn send<'a, T: Send + 'a>(&'a self, call: TableCall<'a, T>) -> TableCall<'a, T> {
        Box::pin(async move {
            let dead = self.dead.lock().unwrap().pop();
            let Some(time) = dead else { return call.await };
            sleep(time).await;
            Err(AttemptError::Lost("dead connection".to_owned()))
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
    }
}
