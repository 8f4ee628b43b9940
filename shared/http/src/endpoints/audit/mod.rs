//! The route that reads the audit log, and its parameters.

pub(crate) mod parameters;
pub(crate) mod routes;
