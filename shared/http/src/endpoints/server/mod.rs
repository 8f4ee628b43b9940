//! The routes about the server itself: its metadata, health probes and statistics.

pub(crate) mod bodies;
pub(crate) mod health;
pub(crate) mod routes;
pub(crate) mod stats;
