//! Stores the search index. Each entry (a hint) summarizes the words of one schema, so that a search can skip the
//! schemas that cannot match (`docs/internals/storage.md`, "Search hints").

pub(crate) mod coverage;
pub(crate) mod hints;
pub(crate) mod key;
pub(crate) mod list;
