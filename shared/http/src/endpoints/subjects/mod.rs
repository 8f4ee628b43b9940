//! The routes for subjects and their versions.

pub(crate) mod parameters;
pub(crate) mod routes;
pub(crate) mod versions;
