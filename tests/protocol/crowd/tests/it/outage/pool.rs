//! A pool with dead connections. Each call uses one up, and only `Table::reconnect` drops the others.

use super::*;
use registrar_store::table::{Address, Consistency, Found, Item, Outcome, Page, Range, Transaction, Write};

#[derive(Debug)]
pub(super) struct PooledTable {
    pub(super) table: Arc<dyn Table>,
    /// For each dead connection, how long a call on it takes to fail.
    pub(super) dead: Mutex<Vec<Duration>>,
}

impl PooledTable {
    fn send<'a, T: Send + 'a>(&'a self, call: Call<'a, T>) -> Call<'a, T> {
        Box::pin(async move {
            let dead = self.dead.lock().unwrap().pop();
            let Some(time) = dead else { return call.await };
            sleep(time).await;
            Err(Fault::Lost("dead connection".to_owned()))
        })
    }
}

impl Table for PooledTable {
    fn read<'a>(&'a self, addresses: &'a [Address], consistency: Consistency) -> Call<'a, Vec<Found>> {
        self.send(self.table.read(addresses, consistency))
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> Call<'a, Page> {
        self.send(self.table.range(range, consistency))
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> Call<'a, Outcome> {
        self.send(self.table.commit(transaction))
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> Call<'a, Option<Item>> {
        self.send(self.table.update(write))
    }

    fn reconnect(&self) {
        self.dead.lock().unwrap().clear();
    }
}
