//! Contexts.

pub(crate) mod bodies;
pub(crate) mod parameters;
pub(crate) mod routes;
