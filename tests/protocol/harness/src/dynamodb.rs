//! All that needs the AWS SDK: DynamoDB in the process or at an endpoint, with the meter and the faults below the SDK.

mod connector;
mod parts;
mod request;
mod stand_in;
mod units;

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use std::{env, process};

use aws_sdk_dynamodb::config::{Credentials, SharedCredentialsProvider};
use registrar_dynamodb::{AwsEndpoint, Connection, DynamoDb, from_sdk};
use registrar_net::aws::sdk_client;
use registrar_net::{ClientOptions, Trust};
use registrar_store::Runtime;
use registrar_store::table::{Item, PrimaryKey};

use crate::database::ENDPOINTS;
pub use stand_in::stand_in;

const TABLE: &str = "registrar";

/// The client of a new database.
pub(crate) fn connect(runtime: &Runtime) -> DynamoDb {
    DynamoDb::connect(connection(), runtime)
}

/// Every item of the table.
pub(crate) async fn items(table: &DynamoDb) -> Vec<(PrimaryKey, Item)> {
    let scan = table.client().scan().table_name(TABLE).consistent_read(true).into_paginator().items();
    scan.send().try_collect().await.unwrap().iter().map(|item| from_sdk(item).unwrap()).collect()
}

/// A server at an endpoint takes any region's name, and each region is a database of its own.
fn connection() -> Connection {
    static MADE: AtomicUsize = AtomicUsize::new(0);
    let number = MADE.fetch_add(1, Ordering::Relaxed);
    let (endpoint, http_client) = match env::var(ENDPOINTS) {
        Ok(endpoints) => (
            endpoints.split(',').cycle().nth(number).map(str::to_owned),
            sdk_client(ClientOptions::new(Trust::System, Duration::MAX)),
        ),
        // No name server resolves this; calls never leave the process.
        Err(_) => (Some("http://stand-in.invalid".to_owned()), stand_in()),
    };
    Connection {
        table: TABLE.to_owned(),
        endpoint: AwsEndpoint::default().unless(endpoint),
        region: Some(format!("test-{}-{number}", process::id())),
        credentials: Some(SharedCredentialsProvider::new(Credentials::new("test", "test", None, None, "test"))),
        http_client: Some(units::counting_units(connector::failing(http_client))),
        ..Connection::default()
    }
}
