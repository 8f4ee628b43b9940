//! The routes for the change feed and its webhooks. They are not in Confluent's API (`docs/guides/changes.md`).

pub(crate) mod errors;
pub(crate) mod feed;
pub(crate) mod webhooks;
