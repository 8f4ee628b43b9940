//! The work of exporters (`docs/guides/exporters.md`), as one consumer of the feed of changes.
//!
//! A change only names a subject. The exporter reads that subject here and at the destination, and lets the import's
//! engine write the difference. So a change that is repeated, late or lost in a crash does no harm, and the first copy
//! is the same step for the subjects of a list.
//!
//! `supervisor` starts a `worker` for each exporter that has something to do, and that makes one `step` after another.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod clients;
mod marks;
mod naming;
mod step;
mod supervisor;
mod worker;

pub use supervisor::Exporters;
