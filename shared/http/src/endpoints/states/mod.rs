//! The routes that enable, deprecate, disable and undelete versions, and summarize a subject.

pub(crate) mod bodies;
pub(crate) mod errors;
pub(crate) mod routes;
