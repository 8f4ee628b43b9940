//! The key of the table partition that lists all schema contexts.

pub(crate) const CONTEXTS_PK: &str = "CTX";
