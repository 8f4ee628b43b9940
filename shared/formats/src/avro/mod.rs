//! Avro: text, validity, normalizing and compatibility as in Avro for Java 1.12 and Confluent's registry.
//!
//! The `apache-avro` crate is not used: it panics on some bad names, and its texts and verdicts differ from Java's.

pub(crate) mod advice;
pub(crate) mod comparing;
mod essentials;
pub(crate) mod field_graph;
mod finite_value;
pub(crate) mod links;
mod logical;
mod memory;
mod model;
pub(crate) mod name;
pub(crate) mod name_tree;
mod outline;
mod parsing;
mod primitive;
mod printing;
mod removals;
mod schema;
mod tags;
mod walk;

pub use comparing::compat::MAX_PAIRS;
#[doc(hidden)]
pub use essentials::essentials;
#[doc(hidden)]
pub use logical::LOGICAL_TYPES;
pub use parsing::defaults::MAX_STEPS;
pub use parsing::parse::MAX_NAME_BYTES;
pub use schema::AvroSchema;
