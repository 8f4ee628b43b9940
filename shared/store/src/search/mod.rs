//! Search hints (`docs/internals/storage.md`, "Search hints").

pub(crate) mod coverage;
pub(crate) mod hints;
pub(crate) mod key;
pub(crate) mod list;
