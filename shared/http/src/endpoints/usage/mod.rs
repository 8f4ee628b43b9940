//! When versions were last fetched, and which requests were refused: calls of our own
//! (`docs/guides/version-states.md`).

pub(crate) mod refusals;
pub(crate) mod routes;
