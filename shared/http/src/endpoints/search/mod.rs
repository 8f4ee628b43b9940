//! The route that searches the registered schemas, and its responses.

pub(crate) mod bodies;
pub(crate) mod routes;
