//! The routes that check a schema's compatibility, and their parameters.

pub(crate) mod parameters;
pub(crate) mod routes;
