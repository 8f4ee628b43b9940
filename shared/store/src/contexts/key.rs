//! The partition of the records of contexts.

pub(crate) const CONTEXTS_PK: &str = "CTX";
