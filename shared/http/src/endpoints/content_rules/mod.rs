//! Content rules, and the dry run of a registration.

pub(crate) mod bodies;
pub(crate) mod errors;
pub(crate) mod routes;
pub(crate) mod validation;
