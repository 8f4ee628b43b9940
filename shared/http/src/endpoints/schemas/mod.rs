//! Schemas by id and guid, and the list of all schemas.

pub(crate) mod parameters;
pub(crate) mod routes;
