//! Stores drafts: schemas that are proposed for a subject, and become versions when they are approved
//! (`docs/guides/versions.md`).
//!
//! To list the drafts of all subjects without a scan, one partition has a *drafted* item for each subject with drafts.
//! Every transaction that changes drafts updates it. The list takes only the subjects' names from this index, so it
//! never shows a draft that is gone.
//!
//! `upgrade`, `verify --reindex`, a repair and the first start over a data folder build the index from a scan. Other
//! writers may run meanwhile, because each entry is written on condition that its subject's drafts are unchanged.

pub(crate) mod codec;
pub(crate) mod index;
mod invariants;
pub(crate) mod items;
pub(crate) mod key;
pub(crate) mod plans;
