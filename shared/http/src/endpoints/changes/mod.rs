//! The feed of changes and its webhooks: calls of our own (`docs/guides/changes.md`).

pub(crate) mod errors;
pub(crate) mod feed;
pub(crate) mod webhooks;
