//! Reads JSON request bodies as leniently as Confluent's server does. The server reads its requests with this crate, an
//! import computes the guid that a server would give a schema, and `apply` finds the values that a server would refuse.
//!
//! This crate is internal to registrar, and its interface may change in any release.

pub mod config;
pub mod content;
pub mod metadata;
pub mod read;
pub mod rule_set;
pub mod shape;
