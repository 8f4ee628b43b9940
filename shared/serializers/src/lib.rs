//! Serializers for Kafka records in Confluent's wire format (`docs/guides/serializers.md`).
//!
//! A [`Registry`] is the connection to any Confluent-compatible registry. Each format has a serializer and a
//! deserializer, behind the features `avro`, `protobuf` and `json`. They cache schemas, so keep them for all records,
//! and share them between tasks. This example writes an Avro record and reads it back, with a registry inside the
//! process from `registrar-local`:
//!
//! ```
//! use apache_avro::AvroSchema;
//! use registrar_local::LocalRegistry;
//! use registrar_serializers::avro::{AvroDeserializer, AvroSerializer};
//! use registrar_serializers::{Error, Options, Registry};
//!
//! #[derive(AvroSchema, serde::Serialize, serde::Deserialize)]
//! struct Order {
//!     id: i64,
//! }
//!
//! #[tokio::main]
//! async fn main() -> Result<(), Error> {
//!     let registry = Registry::new(LocalRegistry::in_memory().expect("the registry starts"));
//!
//!     let serializer = AvroSerializer::<Order>::new(&registry, Options::default())?;
//!     let value = serializer.serialize("orders", &Order { id: 21 }).await?;
//!     // The magic byte, the schema id 1, and 21 in Avro's encoding.
//!     assert_eq!(value.bytes, [0, 0, 0, 0, 1, 42]);
//!
//!     let deserializer = AvroDeserializer::<Order>::new(&registry)?;
//!     assert_eq!(deserializer.deserialize(&value.bytes, None).await?.id, 21);
//!     Ok(())
//! }
//! ```
//!
//! A producer that connects to a registry by its URL:
//!
//! ```no_run
#![doc = include_str!("../example/src/bin/producer.rs")]
//! ```
//!
//! A consumer:
//!
//! ```no_run
#![doc = include_str!("../example/src/bin/consumer.rs")]
//! ```
//!
//! A Lambda function for Kafka events:
//!
//! ```no_run
#![doc = include_str!("../example/src/bin/function.rs")]
//! ```
//!
//! Avro and JSON messages are held to [the codecs' limits](registrar_codecs::limits). A panic in a library becomes an
//! error, so do not build with `panic = "abort"`.

#[cfg(feature = "avro")]
pub mod avro;
#[cfg(feature = "protobuf")]
mod descriptors;
mod error;
#[cfg(feature = "json")]
pub mod json;
mod options;
mod producer;
#[cfg(feature = "protobuf")]
pub mod protobuf;
mod registry;

pub use error::Error;
pub use options::{Framing, NameStrategy, Options, Role, VersionChoice};
pub use producer::Serialized;
pub use registrar_client::{self as client, Credentials};
pub use registrar_model::{Reference, SchemaId};
pub use registrar_net as net;
pub use registry::Registry;
