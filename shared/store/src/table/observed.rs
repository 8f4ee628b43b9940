//! Wraps a table so that an observer runs around each call, for example to trace or count it, or to inject a fault in a
//! test.

use super::{
    Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, ScanPage, Table, TableCall, Transaction,
    TransactionOutcome, Write,
};
use crate::WriteClock;
use std::fmt;
use std::sync::Arc;

/// The kinds of calls of a [`Table`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Operation {
    /// A read of one item by its key, with [`Table::read`].
    Get,
    /// A read of several items by their keys, with [`Table::read`].
    Batch,
    /// A read of one page, by [`Table::range`] or [`Table::scan`].
    Range,
    /// A transaction, by [`Table::commit`].
    Commit,
    /// A write of a single item, by [`Table::update`].
    Update,
    /// The creation of the table, by [`Table::create`].
    Create,
    /// The check that the table can be used, by [`Table::ready`].
    Ready,
}

impl Operation {
    /// Whether this kind of call reads items, by their keys or as a page.
    pub const fn is_read(self) -> bool {
        matches!(self, Self::Get | Self::Batch | Self::Range)
    }

    /// Returns the kind of the call that reads these keys: `Get` for one key, and otherwise `Batch`.
    pub const fn reading(addresses: &[PrimaryKey]) -> Self {
        if addresses.len() == 1 { Self::Get } else { Self::Batch }
    }
}

/// Wraps each call to a table, for example to trace it, count it or inject a fault.
pub trait Observer: Send + Sync + fmt::Debug {
    /// Wraps `call`, one call to the table of the kind `operation`. The call begins only when it is polled.
    fn around<'a, T: Send + 'a>(&'a self, operation: Operation, call: TableCall<'a, T>) -> TableCall<'a, T>;
}

/// A table that passes each call through an `Observer`, for example to count it.
#[derive(Debug)]
pub struct ObservedTable<O> {
    /// The wrapped table, which serves the calls.
    pub table: Arc<dyn Table>,
    /// Wraps each call to the table, for example to count it.
    pub observer: O,
}

impl<O: Observer> Table for ObservedTable<O> {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        self.observer.around(Operation::reading(addresses), self.table.read(addresses, consistency))
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        self.observer.around(Operation::Range, self.table.range(range, consistency))
    }

    fn scan<'a>(&'a self, after: Option<&'a PrimaryKey>, limit: usize) -> TableCall<'a, ScanPage> {
        self.observer.around(Operation::Range, self.table.scan(after, limit))
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        self.observer.around(Operation::Commit, self.table.commit(transaction))
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        self.observer.around(Operation::Update, self.table.update(write))
    }

    fn write_clock(&self) -> Option<&WriteClock> {
        self.table.write_clock()
    }

    fn reconnect(&self) {
        self.table.reconnect();
    }

    fn create(&self) -> TableCall<'_, ()> {
        self.observer.around(Operation::Create, self.table.create())
    }

    fn ready(&self) -> TableCall<'_, ()> {
        self.observer.around(Operation::Ready, self.table.ready())
    }
}
