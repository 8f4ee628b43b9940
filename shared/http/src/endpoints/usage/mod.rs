//! The routes that report when versions were last fetched, and which requests were refused. They are not in Confluent's
//! API (`docs/guides/versions.md`).

pub(crate) mod principal;
pub(crate) mod refusals;
pub(crate) mod routes;
