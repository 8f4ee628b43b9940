//! The routes for drafts, which are schemas that wait for approval.

pub(crate) mod bodies;
pub(crate) mod errors;
pub(crate) mod routes;
