//! Avro: text, validity, normalizing and compatibility as in Avro for Java 1.12 and Confluent's registry.
//!
//! The `apache-avro` crate is not used: it panics on some bad names, and its texts and verdicts differ from Java's.

mod candidates;
pub(crate) mod causes;
mod compat;
mod defaults;
pub(crate) mod difference_kind;
mod equality;
mod errors;
pub(crate) mod field_graph;
mod findings;
pub(crate) mod harms;
pub(crate) mod links;
mod logical;
mod lost_items;
mod meaning;
mod model;
pub(crate) mod name;
pub(crate) mod name_tree;
mod normalize;
mod outline;
mod parse;
mod parsing_form;
mod primitive;
mod resolve;
mod schema;
mod stored_number;
mod tags;
mod text;
mod typed_default;
mod unreadable_default;
mod walk;
mod writer;

pub use compat::MAX_PAIRS;
pub use defaults::MAX_STEPS;
pub use parse::MAX_NAME_BYTES;
pub use schema::AvroSchema;
