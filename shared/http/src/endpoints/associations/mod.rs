//! The routes for associations, which link Kafka topics to subjects.

pub(crate) mod batch;
pub(crate) mod bodies;
pub(crate) mod parameters;
pub(crate) mod routes;
