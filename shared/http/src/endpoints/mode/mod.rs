//! Modes of the registry, of contexts and of subjects.

pub(crate) mod bodies;
pub(crate) mod parameters;
pub(crate) mod routes;
