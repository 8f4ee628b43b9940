//! What several features share: the schema in a request, and schemas in responses and errors.

pub(crate) mod answers;
pub(crate) mod pending;
pub(crate) mod pending_response;
pub(crate) mod schema_request;
pub(crate) mod tags;
pub(crate) mod timeout;

pub(crate) use registrar_bodies::{metadata, rule_set};
