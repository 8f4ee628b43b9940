//! Readers of request bodies (rest-api.md §1.4) and the answers of `registrar-api` for the results of the registry.
//!
//! Requests are read by hand from a lossless tree, because the rules are a Java mapper's: scalars turn into one
//! another, the text of a number counts, absent and null differ.

pub(crate) mod access;
pub(crate) mod associations;
pub(crate) mod audit;
pub(crate) mod config;
pub(crate) mod content_rules;
pub(crate) mod context;
pub(crate) mod drafts;
pub(crate) mod key_registry;
pub(crate) mod messages;
pub(crate) mod metadata;
pub(crate) mod mode;
pub(crate) mod read;
pub(crate) mod rule_set;
pub(crate) mod schema;
pub(crate) mod schema_request;
pub(crate) mod search;
pub(crate) mod server;
pub(crate) mod states;
pub(crate) mod stats;
pub(crate) mod tags;
pub(crate) mod validation;
