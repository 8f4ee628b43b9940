//! What several features share: the schema in a request, and schemas in responses and errors.

pub(crate) mod answers;
pub(crate) mod metadata;
pub(crate) mod pending;
pub(crate) mod pending_response;
pub(crate) mod rule_set;
pub(crate) mod schema_request;
pub(crate) mod tags;
pub(crate) mod timeout;
