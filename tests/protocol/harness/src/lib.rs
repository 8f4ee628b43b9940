//! Building blocks for tests.
//!
//! [`Meter`] counts the cost of an operation, [`Faults`] makes calls fail on purpose. Both stand at the interface of the
//! table, for both kinds. What only the SDK has (capacity, lost and partial answers) they hand down to its connector.
//! [`instant_runtime`] is a clock without waiting.
//!
//! The feature `dynamodb` adds that kind of table. Without it the AWS SDK, which takes minutes, is not compiled, and tests run over
//! the embedded table alone. A test of the whole workspace has the feature, and so has `tests/run`.

#![expect(
    clippy::unwrap_used,
    clippy::missing_panics_doc,
    reason = "only tests depend on this crate, and they fail by panicking"
)]

mod audit;
mod database;
#[cfg(feature = "dynamodb")]
mod dynamodb;
mod faults;
pub mod imports;
mod in_memory;
mod keys;
mod meter;
mod runtime;
pub mod schemas;
mod scripted_server;
pub mod service_api;
mod table;

pub use audit::{Audit, comes_of_imports};
pub use database::Items;
#[cfg(feature = "dynamodb")]
pub use dynamodb::stand_in;
pub use faults::{Fault, Faults, Point, Stop};
pub use in_memory::InMemory;
pub use keys::TestKey;
pub use meter::{Meter, Usage};
pub use runtime::{Clock, instant_runtime, runtime_ahead};
pub use scripted_server::scripted_server;
pub use table::TestTable;

/// Whether `REGISTRAR_LONG=1` asks for every simulation at its full size. Otherwise each runs a sample.
pub fn is_long_run() -> bool {
    std::env::var_os("REGISTRAR_LONG").is_some_and(|value| value == "1")
}
