//! Encoding and decoding of messages, and inference of schemas.

pub(crate) mod bodies;
pub(crate) mod routes;
