//! Confluent's calls for exporters (`docs/guides/exporters.md`).

mod bodies;
pub(crate) mod errors;
pub(crate) mod routes;
