//! The search in schemas.

pub(crate) mod bodies;
pub(crate) mod routes;
