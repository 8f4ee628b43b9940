//! When versions were last fetched: a call of our own (`docs/guides/usage.md`).

pub(crate) mod routes;
