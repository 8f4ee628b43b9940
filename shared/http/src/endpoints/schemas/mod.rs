//! The routes that fetch a schema by id or guid, and list all schemas.

pub(crate) mod parameters;
pub(crate) mod routes;
