//! Confluent's compatibility check for Avro.

mod candidates;
pub(super) mod compat;
pub(crate) mod difference_kind;
pub(super) mod differences;
