//! The audit log.

pub(crate) mod parameters;
pub(crate) mod routes;
