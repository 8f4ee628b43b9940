//! The server itself: its metadata, probes and counts.

pub(crate) mod bodies;
pub(crate) mod health;
pub(crate) mod routes;
pub(crate) mod stats;
