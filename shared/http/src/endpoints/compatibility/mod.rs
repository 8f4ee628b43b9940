//! Compatibility checks.

pub(crate) mod parameters;
pub(crate) mod routes;
