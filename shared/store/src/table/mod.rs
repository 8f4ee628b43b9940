//! `Table`, the interface of the key-value table that holds all data. `registrar-dynamodb` and `registrar-embedded`
//! implement it.
//!
//! A call is one attempt. Retries, deadlines and the [`limits`] of DynamoDB are above the interface, in
//! [`Store`](crate::Store), so they are the same for every kind of table.

pub(crate) mod attributes;
mod counted;
mod item;
pub mod limits;
mod observed;
mod range;
mod write;

pub use counted::counted;
pub(crate) use item::find;
pub use item::{Item, PrimaryKey, Value};
pub use observed::{ObservedTable, Observer, Operation};
pub use range::{Page, Range, ScanPage};
pub use write::{Change, Condition, Edit, Transaction, TransactionOutcome, Write};

use crate::{RefusalCause, StoreError, WriteClock};
use futures_util::future::BoxFuture;
use std::fmt;
use std::sync::Arc;

/// The future of one attempt at a call to the table, which begins when it is first polled. A write that has begun may
/// take effect even if the future is dropped.
pub type TableCall<'a, T> = BoxFuture<'a, Result<T, AttemptError>>;

/// The interface of a table, such as DynamoDB or the embedded one: items by partition key and sort key, with
/// conditional writes and transactions. Each call is one attempt, and `Store` does the retries.
pub trait Table: Send + Sync + fmt::Debug {
    /// Reads 1 to [`limits::MAX_READS`] different items, and returns the results in the order of `addresses`. They are
    /// no snapshot: each item may be from another moment.
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>>;

    /// Reads the first page of the items in `range`, like a query of DynamoDB.
    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page>;

    /// Makes all writes of the transaction, or none of them if one of its conditions does not hold.
    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome>;

    /// Puts or updates one item, and returns it as it is afterwards. Returns `None` if a condition of the write does
    /// not hold.
    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>>;

    /// Reads up to `limit` items of the whole table after an address, strongly consistent, in an order of its own. Only
    /// work on the whole table does this, such as the first start, an upgrade, a verification, a repair or the
    /// inventory of an export.
    fn scan<'a>(&'a self, _after: Option<&'a PrimaryKey>, _limit: usize) -> TableCall<'a, ScanPage> {
        Box::pin(async {
            Err(StoreError::Refused(RefusalCause::Denied, "this table cannot be scanned".to_owned()).into())
        })
    }

    /// Returns the clock that tracks all writes to the table. A table that other processes can write to has none.
    fn write_clock(&self) -> Option<&WriteClock> {
        None
    }

    /// Makes later calls use new connections, if the table is behind a network. It sends nothing itself.
    fn reconnect(&self) {}

    /// Starts to create the table, unless it exists. An embedded table exists once it is open.
    fn create(&self) -> TableCall<'_, ()> {
        Box::pin(async { Ok(()) })
    }

    /// Succeeds if the table can be used. Fails with [`AttemptError::Busy`] while it is being created.
    fn ready(&self) -> TableCall<'_, ()> {
        Box::pin(async { Ok(()) })
    }
}

/// How current a read has to be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Consistency {
    /// The read sees every write that was acknowledged before it began.
    Strong,
    /// The read may see an older state.
    Eventual,
}

/// The result of reading one item by its key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReadOutcome {
    /// The item exists, and this is its content.
    Item(Item),
    /// There is no such item.
    Absent,
    /// The table has skipped this key, for example because it is overloaded. The key has to be read again.
    Unread,
}

impl ReadOutcome {
    /// The item, if one was found.
    pub fn into_item(self) -> Option<Item> {
        if let Self::Item(item) = self { Some(item) } else { None }
    }
}

impl From<Option<Item>> for ReadOutcome {
    fn from(item: Option<Item>) -> Self {
        item.map_or(Self::Absent, Self::Item)
    }
}

/// Why one attempt at a call failed, and whether it is worth another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AttemptError {
    /// The call has failed for a transient reason, such as throttling. It had no effect, and can be sent again.
    Busy(String),
    /// The transaction had no effect, because concurrent ones were using some of its items. The numbers are the indexes
    /// of the writes of those items.
    Conflict(Vec<usize>),
    /// The call got a server error or no usable response, so it may have had its effect. The same call is sent again.
    Lost(String),
    /// The call has failed for a reason that a retry would not change, such as denied access.
    Permanent(StoreError),
}

impl From<StoreError> for AttemptError {
    fn from(error: StoreError) -> Self {
        Self::Permanent(error)
    }
}
