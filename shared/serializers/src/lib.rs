//! Serializers for Kafka records in Confluent's wire format (`docs/guides/serializers.md`).
//!
//! A [`Registry`] is the connection to any Confluent-compatible registry. Each format has a serializer and a
//! deserializer, behind the features `avro`, `protobuf` and `json`. They cache schemas, so keep them for all records,
//! and share them between tasks. A producer:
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
