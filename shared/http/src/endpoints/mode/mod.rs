//! The routes for the mode, such as READONLY, of the registry, of contexts and of subjects.

pub(crate) mod bodies;
pub(crate) mod parameters;
pub(crate) mod routes;
