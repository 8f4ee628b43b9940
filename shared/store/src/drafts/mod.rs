//! Drafts of versions (`docs/guides/drafts.md`).

mod codec;
mod invariants;
pub(crate) mod items;
pub(crate) mod key;
pub(crate) mod plans;
