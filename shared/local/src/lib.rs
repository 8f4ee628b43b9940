//! A schema registry inside a Rust program or test, with the behaviour of `registrar serve`.
//!
//! [`LocalRegistry`] has threads of its own, so it starts from synchronous and asynchronous code alike, and a blocking
//! serializer can call its URL from any thread. It reads no environment variable, and it ends when it is dropped.
//!
//! ```
#![doc = include_str!("../example/src/main.rs")]
//! ```

mod client;
mod registry;
mod threads;

pub use registrar_api as api;
pub use registrar_client::{Call, ErrorKind, Exit, Failure, RegistryClient, Transport, calls};
pub use registry::LocalRegistry;
pub use serde_json::json;
