//! Drafts and their approval.

pub(crate) mod bodies;
pub(crate) mod errors;
pub(crate) mod routes;
