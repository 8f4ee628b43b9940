//! The routes for the configuration of the registry, of contexts and of subjects.

pub(crate) mod bodies;
pub(crate) mod routes;
