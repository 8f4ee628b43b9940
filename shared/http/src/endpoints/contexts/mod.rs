//! The routes for contexts, which are namespaces of subjects.

pub(crate) mod bodies;
pub(crate) mod parameters;
pub(crate) mod routes;
