//! Opening the data: an embedded table or one in DynamoDB.

use crate::arguments::DataPlace;
use crate::trace::traced;
use aws_config::{BehaviorVersion, Region};
use aws_smithy_http_client::tls::Provider;
use aws_smithy_http_client::tls::rustls_provider::CryptoMode;
use registrar_dynamodb::{Connection, DynamoDb};
use registrar_embedded::{Cached, Folder, ItemCache, Memory};
use registrar_store::table::Table;
use registrar_store::{Runtime, Store, StoreError};
use std::fmt;
use std::sync::Arc;

/// A store that is ready for use. A folder stays locked until the last clone of its store is dropped.
pub(crate) struct Opened {
    pub(crate) store: Store,
    pub(crate) is_read_only: bool,
}

impl fmt::Display for DataPlace {
    /// The name of the data in the ready line.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Folder(folder) => folder.display().fmt(f),
            Self::Memory => f.write_str("in memory"),
            Self::Table { name, .. } => write!(f, "table {name}"),
        }
    }
}

impl DataPlace {
    /// Opens the data, with a cache of `cache_bytes` if no other process can write to it. An error is one line.
    pub(crate) async fn open(&self, cache_bytes: usize) -> Result<Opened, String> {
        let (table, is_read_only): (Arc<dyn Table>, bool) = match self {
            Self::Folder(folder) => {
                let folder = Folder::open(folder).map_err(|error| error.to_string())?;
                let is_read_only = folder.is_read_only();
                (cached(Arc::new(folder), cache_bytes), is_read_only)
            }
            Self::Memory => (cached(Arc::new(Memory::new().map_err(|error| error.to_string())?), cache_bytes), false),
            Self::Table { name, endpoint, region, .. } => {
                let connection = connection(name, endpoint.clone(), region.clone()).await;
                (Arc::new(DynamoDb::connect(connection, &Runtime::system())), false)
            }
        };
        let store = Store::new(traced(table), Runtime::system());
        let create = matches!(self, Self::Table { create: true, .. });
        prepare(&store, create).await.map_err(|error| format!("{self}: {error}"))?;
        Ok(Opened { store, is_read_only })
    }
}

fn cached(table: Arc<dyn Table>, bytes: usize) -> Arc<dyn Table> {
    if bytes == 0 { table } else { Arc::new(Cached { table, cache: Arc::new(ItemCache::new(bytes)) }) }
}

async fn prepare(store: &Store, create: bool) -> Result<(), StoreError> {
    if create {
        // A table that can be read is there, and the process then needs no right to create one.
        match store.check_layout(false).await {
            Err(StoreError::Refused(_)) => store.create_table().await?,
            read => read?,
        }
    }
    store.check_layout(true).await
}

/// Credentials and region from the sources that the AWS command line uses.
async fn connection(table: &str, endpoint: Option<String>, region: Option<String>) -> Connection {
    let http_client =
        aws_smithy_http_client::Builder::new().tls_provider(Provider::Rustls(CryptoMode::Ring)).build_https();
    let mut loader = aws_config::defaults(BehaviorVersion::latest()).http_client(http_client.clone());
    if let Some(region) = region {
        loader = loader.region(Region::new(region));
    }
    let config = loader.load().await;
    Connection {
        table: table.to_owned(),
        endpoint,
        region: config.region().map(ToString::to_string),
        credentials: config.credentials_provider(),
        http_client: Some(http_client),
    }
}
