//! Associations of topics and subjects.

pub(crate) mod batch;
pub(crate) mod bodies;
pub(crate) mod parameters;
pub(crate) mod routes;
