//! Code that several groups of routes share: reading a schema from a request, and writing schemas into responses and
//! errors.

pub(crate) mod answers;
pub(crate) mod pending;
pub(crate) mod pending_response;
pub(crate) mod schema_request;
pub(crate) mod tags;
pub(crate) mod timeout;

pub(crate) use registrar_bodies::{metadata, rule_set};
