//! The kinds of table that the tests of `store` and `registry` run over.

use registrar_embedded::CacheRule;
use registrar_store::Runtime;

use crate::InMemory;
use crate::database::Database;

/// A kind of table. A test takes it as its parameter, and [`over_every_table`](crate::over_every_table) runs the test
/// with each kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TestTable {
    /// The embedded table in memory, behind its cache.
    Embedded,
    /// DynamoDB through the SDK: a stand-in in the process, or an endpoint that the environment names (`docs/internals/verification.md`).
    DynamoDb,
}

impl TestTable {
    /// Every kind.
    #[cfg(feature = "dynamodb")]
    pub const ALL: [Self; 2] = [Self::Embedded, Self::DynamoDb];
    /// Every kind that is compiled.
    #[cfg(not(feature = "dynamodb"))]
    pub const ALL: [Self; 1] = [Self::Embedded];

    /// A registry with the default settings over an empty table of this kind.
    pub async fn registry(self, runtime: Runtime) -> InMemory {
        self.registry_without(None, runtime).await
    }

    /// The same without a rule of the cache.
    pub async fn registry_without(self, rule: Option<CacheRule>, runtime: Runtime) -> InMemory {
        InMemory::over(Database::new(self, &runtime, rule), runtime).started().await
    }

    /// A registry before the first start: the table does not exist, or has no layout.
    pub fn not_made(self, runtime: Runtime) -> InMemory {
        InMemory::over(Database::new(self, &runtime, None), runtime)
    }
}

/// Makes a test of each function for each kind of table, named after both: `embedded::NAME`. The functions after
/// `parallel` run on four threads. A function that is not listed is dead code, which the lints refuse.
///
/// This is a macro because an attribute marks a test. A new kind of table needs a module here and a variant of
/// [`TestTable`].
#[macro_export]
macro_rules! over_every_table {
    ($($conditions:tt)*) => {
        $crate::over_table!(embedded, Embedded: $($conditions)*);
        $crate::over_table!(dynamodb, DynamoDb: $($conditions)*);
    };
}

/// The same for one kind of table, in a module of the given name.
#[macro_export]
macro_rules! over_table {
    ($module:ident, DynamoDb: $($conditions:tt)*) => {
        $crate::dynamodb_tests!($module: $($conditions)*);
    };
    ($($conditions:tt)*) => {
        $crate::table_tests!($($conditions)*);
    };
}

#[cfg(feature = "dynamodb")]
#[doc(hidden)]
#[macro_export]
macro_rules! dynamodb_tests {
    ($module:ident: $($conditions:tt)*) => {
        $crate::table_tests!($module, DynamoDb: $($conditions)*);
    };
}

/// Makes no test, and only keeps the functions from being dead code.
#[cfg(not(feature = "dynamodb"))]
#[doc(hidden)]
#[macro_export]
macro_rules! dynamodb_tests {
    ($module:ident: $($name:ident),* $(; parallel $($parallel:ident),+)?) => {
        const _: () = {
            $(let _ = $name;)*
            $($(let _ = $parallel;)+)?
        };
    };
}

#[doc(hidden)]
#[macro_export]
macro_rules! table_tests {
    ($module:ident, $kind:ident: $($name:ident),* $(; parallel $($parallel:ident),+)?) => {
        mod $module {
            use $crate::TestTable::$kind as TABLE;

            $(#[tokio::test]
            async fn $name() {
                super::$name(TABLE).await;
            })*
            $($(#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
            async fn $parallel() {
                super::$parallel(TABLE).await;
            })+)?
        }
    };
}
