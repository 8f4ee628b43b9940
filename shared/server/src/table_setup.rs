//! Creates and looks up the DynamoDB table for a deployment that does not use the stack's `template.yaml`.

use crate::dynamodb;
use crate::trace::traced;
use futures_util::future::LocalBoxFuture;
use registrar_dynamodb::{DynamoDb, is_missing_table};
use registrar_store::table::AttemptError;
use registrar_store::{Runtime, Store, StoreError};
use std::sync::Arc;
use std::time::Duration;

const PAUSE: Duration = Duration::from_secs(2);
/// How many times a call that sets up the table is retried, after a pause, while DynamoDB says that it is busy.
const BUSY_PAUSES: u32 = 300;
/// How many times a call that sets up the table is retried, after a pause, while DynamoDB does not answer. The same
/// limit applies to `ListTables` while DynamoDB says that it is busy.
const LOST_PAUSES: u32 = 3;
/// How many times `CreateTable` is retried, after a pause, while DynamoDB says that it is busy. The limit is low,
/// because the call only has to wait for a new KMS key, which takes seconds.
const CREATION_PAUSES: u32 = 20;

/// A client that creates or looks up one DynamoDB table, which need not exist yet. Each error is one line.
pub struct TableSetup {
    name: String,
    table: DynamoDb,
}

impl TableSetup {
    /// Returns a client for the table `name`. The credentials, and a region or endpoint that is not given, come from
    /// the AWS configuration.
    pub async fn connect(name: &str, endpoint: Option<String>, region: Option<String>) -> Result<Self, String> {
        Ok(Self { name: name.to_owned(), table: dynamodb::connect(name, endpoint, region).await?.table })
    }

    /// Returns the ARN of the table.
    pub async fn arn(&self) -> Result<String, String> {
        repeated(async || self.table.arn().await).await.map_err(|error| self.worded(&error))
    }

    /// Lists the other tables in the region whose names begin with `prefix`.
    pub fn list_others<'a>(&'a self, prefix: &'a str) -> LocalBoxFuture<'a, Result<Vec<String>, String>> {
        Box::pin(async move {
            let names = retry_while_busy(LOST_PAUSES, async || self.table.list_tables(prefix).await).await;
            let mut names = names.map_err(|error| error.to_string())?;
            names.retain(|name| *name != self.name);
            Ok(names)
        })
    }

    /// Creates the DynamoDB table with the settings that the stack's `template.yaml` gives it, and returns whether it
    /// was missing. A table that exists gets the protections that it lacks, so an interrupted run can be repeated. A
    /// table that holds only another program's items is refused.
    pub fn create(&self) -> LocalBoxFuture<'_, Result<bool, String>> {
        Box::pin(async move { self.try_create().await.map_err(|error| self.worded(&error)) })
    }

    async fn try_create(&self) -> Result<bool, StoreError> {
        let is_new = match repeated(async || self.table.arn().await).await {
            Err(error) if is_missing_table(&error) => true,
            found => found.map(|_| false)?,
        };
        if is_new {
            retry_while_busy(CREATION_PAUSES, async || self.table.create_protected().await).await?;
        }
        // This waits while the table is being created.
        dynamodb::create_if_missing(&self.table).await?;
        // Expiry could delete the items of another program.
        let store = Store::new(Arc::new(self.table.clone()), Runtime::system());
        if !repeated(async || self.table.is_empty().await).await? && !store.has_layout().await? {
            if store.layout_of_remains().await?.is_some() {
                return Err(StoreError::lost_layout());
            }
            return Err(StoreError::refused(
                "it has items that registrar has not written; choose another name".to_owned(),
            ));
        }
        repeated(async || self.table.protect().await).await?;
        Ok(is_new)
    }

    fn worded(&self, error: &StoreError) -> String {
        match error {
            StoreError::Refused(_, why) if is_missing_table(error) => {
                format!("table {0}: {why}; pass --region, or run `registrar table create --table {0}`", self.name)
            }
            StoreError::Refused(_, why) => format!("table {}: {why}", self.name),
            _ => format!("table {}: {error}", self.name),
        }
    }
}

/// Creates a missing table for `serve --create-table`, with the protections of [`TableSetup::create`]. A table that is
/// in use needs only the permission to read it. An empty one is protected, since an earlier start may have stopped.
pub(crate) async fn create_to_serve(table: &DynamoDb) -> Result<(), StoreError> {
    let store = Store::new(traced(Arc::new(table.clone())), Runtime::system());
    match store.has_layout().await {
        Ok(true) => return Ok(()),
        Ok(false) => {}
        Err(error) if is_missing_table(&error) => {
            retry_while_busy(CREATION_PAUSES, async || table.create_protected().await).await?;
            dynamodb::create_if_missing(table).await?;
        }
        Err(error) => return Err(error),
    }

    // Expiry could delete the items of another program.
    if !store.has_layout().await? && !repeated(async || table.is_empty().await).await? {
        return Ok(());
    }
    match repeated(async || table.protect().await).await {
        // An emulator lacks these calls, and DynamoDB refuses one that another server has just made.
        Err(error @ StoreError::Broken(_)) => {
            tracing::warn!(%error, "the table may lack expiry or recovery; `registrar table create` turns them on");
            Ok(())
        }
        protected => protected,
    }
}

async fn repeated<T>(attempt: impl AsyncFn() -> Result<T, AttemptError>) -> Result<T, StoreError> {
    retry_while_busy(BUSY_PAUSES, attempt).await
}

async fn retry_while_busy<T>(
    busy_pauses: u32,
    attempt: impl AsyncFn() -> Result<T, AttemptError>,
) -> Result<T, StoreError> {
    let mut pauses = 0;
    loop {
        let (why, limit) = match attempt().await {
            Ok(value) => return Ok(value),
            Err(AttemptError::Permanent(error)) => return Err(error),
            Err(AttemptError::Lost(why)) => (why, LOST_PAUSES),
            Err(AttemptError::Busy(why)) => (why, busy_pauses),
            Err(AttemptError::Conflict(_)) => ("other writers are at work".to_owned(), busy_pauses),
        };
        if pauses >= limit {
            return Err(StoreError::Exhausted(why));
        }
        tracing::info!("waiting for the table: {why}");
        tokio::time::sleep(PAUSE).await;
        pauses += 1;
    }
}
