//! The states of versions, undelete, and the summary of a subject.

pub(crate) mod bodies;
pub(crate) mod errors;
pub(crate) mod routes;
