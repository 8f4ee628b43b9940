//! Stores drafts: schemas that are proposed for a subject, and become versions when they are approved
//! (`docs/guides/versions.md`).

pub(crate) mod codec;
pub(crate) mod index;
mod invariants;
pub(crate) mod items;
pub(crate) mod key;
pub(crate) mod plans;
