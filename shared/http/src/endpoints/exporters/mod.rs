//! Confluent's API for exporters, which copy subjects to another registry (`docs/guides/exporters.md`).

mod bodies;
pub(crate) mod errors;
pub(crate) mod routes;
