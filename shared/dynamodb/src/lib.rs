//! The table in DynamoDB, through the AWS SDK. Each call of [`Table`] is one request; the store makes all retries.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod connect;
mod create;
mod expression;
mod fault;
mod headers;
mod item;
mod pool;
mod protect;
mod proxy_fallback;
mod read;
mod tls;
mod units;
mod write;

pub use connect::{Connection, default_region};
pub use fault::{is_bad_certificate, is_denied, is_missing_table};
pub use item::from_sdk;
pub use pool::ConnectionPool;
pub use registrar_net::AwsEndpoint;
pub use tls::CaCertificates;

use aws_sdk_dynamodb::Client;
use registrar_store::table::{
    Consistency, Item, Page, PrimaryKey, Range, ReadOutcome, ScanPage, Table, TableCall, Transaction,
    TransactionOutcome, Write,
};
use std::sync::Arc;

/// A DynamoDB table. It caches no items, because other processes write to the table too.
#[derive(Clone, Debug)]
pub struct DynamoDb {
    client: Client,
    table: String,
    pool: ConnectionPool,
}

impl Table for DynamoDb {
    fn read<'a>(&'a self, addresses: &'a [PrimaryKey], consistency: Consistency) -> TableCall<'a, Vec<ReadOutcome>> {
        match addresses {
            [only] => Box::pin(self.get_item(only, consistency)),
            several => Box::pin(self.get_batch(several, consistency)),
        }
    }

    fn range<'a>(&'a self, range: &'a Range, consistency: Consistency) -> TableCall<'a, Page> {
        Box::pin(self.query(range, consistency))
    }

    fn scan<'a>(&'a self, after: Option<&'a PrimaryKey>, limit: usize) -> TableCall<'a, ScanPage> {
        Box::pin(self.scan_page(after, limit))
    }

    fn commit<'a>(&'a self, transaction: &'a Arc<Transaction>) -> TableCall<'a, TransactionOutcome> {
        Box::pin(self.transact(transaction))
    }

    fn update<'a>(&'a self, write: &'a Arc<Write>) -> TableCall<'a, Option<Item>> {
        Box::pin(self.write_item(write))
    }

    fn reconnect(&self) {
        self.pool.reconnect();
    }

    fn create(&self) -> TableCall<'_, ()> {
        Box::pin(self.create_table())
    }

    fn ready(&self) -> TableCall<'_, ()> {
        Box::pin(self.check_active())
    }
}
