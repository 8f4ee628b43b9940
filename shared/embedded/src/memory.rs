//! `MemoryTable`, which holds the registry's data in an in-memory `SQLite` database.

use crate::disk::failure;
use crate::fairness::yield_if_over_budget;
use crate::group::{self, WriteResult};
use crate::{OpenError, lock, sql};
use registrar_store::StoreError;
use registrar_store::table::{
    Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, ScanPage, Table, TableCall, Transaction,
    TransactionOutcome, Write, limits,
};
use rusqlite::Connection;
use std::sync::{Arc, Mutex};

/// A table in memory, whose data is lost when it is dropped. It behaves like a [`crate::FolderTable`]. There is no
/// sync to wait for, so each call runs on the thread that makes it, one at a time.
#[derive(Debug)]
pub struct MemoryTable(Mutex<Connection>);

impl MemoryTable {
    /// Creates an empty table in an in-memory `SQLite` database.
    pub fn new() -> Result<Self, OpenError> {
        let failed = |error| OpenError::sqlite(None, &error);
        let db = Connection::open_in_memory().map_err(failed)?;
        sql::create(&db).map_err(failed)?;
        Ok(Self(Mutex::new(db)))
    }

    /// Reads all items of the table, ordered by partition key and then by sort key.
    pub fn items(&self) -> Result<Vec<(PrimaryKey, Item)>, StoreError> {
        sql::all(&lock(&self.0)).map_err(failure)
    }

    fn decide(&self, writes: &[Write]) -> WriteResult {
        group::commit(&lock(&self.0), &[writes], None).remove(0)
    }
}

impl Table for MemoryTable {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], _: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        Box::pin(async {
            let found = sql::read(&lock(&self.0), addresses).map_err(failure)?;
            Ok(yield_if_over_budget(found).await)
        })
    }

    fn range<'a>(&'a self, range: &'a Range, _: Consistency) -> TableCall<'a, Page> {
        Box::pin(async { Ok(sql::page(&lock(&self.0), range, limits::PAGE_BYTES).map_err(failure)?) })
    }

    fn scan<'a>(&'a self, after: Option<&'a PrimaryKey>, limit: usize) -> TableCall<'a, ScanPage> {
        Box::pin(async move { Ok(sql::scan(&lock(&self.0), after, limit).map_err(failure)?) })
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        Box::pin(async { Ok(self.decide(&transaction.writes)?.outcome()) })
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        Box::pin(async { Ok(self.decide(std::slice::from_ref(write))?.item()) })
    }
}
