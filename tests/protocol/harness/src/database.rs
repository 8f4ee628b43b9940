//! What is behind the table of a test: the embedded table, or DynamoDB in the process or at an endpoint.

use std::sync::Arc;

#[cfg(feature = "dynamodb")]
use registrar_dynamodb::DynamoDb;
use registrar_embedded::{CacheRule, CachedTable, ItemCache, MemoryTable};
use registrar_store::Runtime;
use registrar_store::table::Table;

use crate::TestTable;

/// Endpoints of another DynamoDB, separated by commas; tables use them in turn.
pub(crate) const ENDPOINTS: &str = "REGISTRAR_TEST_ENDPOINTS";

/// The size of the cache in front of an embedded table.
const CACHE_BYTES: usize = 4 << 20;

pub use registrar_store::Items;

/// A database with one user.
#[derive(Clone, Debug)]
pub(crate) enum Database {
    Embedded(Arc<MemoryTable>, Arc<ItemCache>),
    #[cfg(feature = "dynamodb")]
    DynamoDb(Arc<DynamoDb>),
}

/// Whether DynamoDB is at an endpoint.
pub(crate) fn is_elsewhere() -> bool {
    std::env::var_os(ENDPOINTS).is_some()
}

impl Database {
    #[cfg_attr(not(feature = "dynamodb"), expect(unused_variables, reason = "only DynamoDB needs the runtime"))]
    pub(crate) fn new(kind: TestTable, runtime: &Runtime, dropped: Option<CacheRule>) -> Self {
        match kind {
            TestTable::Embedded => Self::Embedded(
                Arc::new(MemoryTable::new().unwrap()),
                Arc::new(ItemCache::new(CACHE_BYTES).without(dropped)),
            ),
            #[cfg(feature = "dynamodb")]
            TestTable::DynamoDb => Self::DynamoDb(Arc::new(crate::dynamodb::connect(runtime))),
            #[cfg(not(feature = "dynamodb"))]
            TestTable::DynamoDb => panic!("this test needs `--features registrar-harness/dynamodb`"),
        }
    }

    /// The table as a process has it. `below_cache` wraps an embedded table behind its cache.
    pub(crate) fn table(&self, below_cache: impl FnOnce(Arc<dyn Table>) -> Arc<dyn Table>) -> Arc<dyn Table> {
        match self.clone() {
            Self::Embedded(table, cache) => Arc::new(CachedTable { table: below_cache(table), cache }),
            #[cfg(feature = "dynamodb")]
            Self::DynamoDb(table) => table,
        }
    }

    /// Every item, past any cache.
    #[cfg_attr(not(feature = "dynamodb"), expect(clippy::unused_async, reason = "only DynamoDB is waited for"))]
    pub(crate) async fn items(&self) -> Items {
        let items = match self {
            Self::Embedded(table, _) => table.items().unwrap(),
            #[cfg(feature = "dynamodb")]
            Self::DynamoDb(table) => crate::dynamodb::items(table).await,
        };
        items.into_iter().map(|(address, item)| ((address.pk, address.sk), item)).collect()
    }
}
