//! The routes for content rules, which are the operator's checks of new schemas, and for the dry run of a registration.

pub(crate) mod bodies;
pub(crate) mod errors;
pub(crate) mod routes;
pub(crate) mod validation;
