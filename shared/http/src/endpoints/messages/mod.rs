//! The routes that encode and decode Kafka messages, and infer schemas.

pub(crate) mod bodies;
pub(crate) mod routes;
