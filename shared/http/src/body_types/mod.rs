//! The JSON objects in requests, as data: the members of each with their meanings.
//!
//! A reader in `dto` sees only the members that the type has here, and the OpenAPI document is made from the same types.

pub(crate) mod access;
pub(crate) mod association;
pub(crate) mod content_rules;
pub(crate) mod key_registry;
pub(crate) mod messages;
pub(crate) mod schema;
pub(crate) mod server;
mod shape;
pub(crate) mod states;

pub(crate) use shape::{Member, Presence, Shape, Type};
