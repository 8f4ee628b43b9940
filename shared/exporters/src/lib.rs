//! Runs the exporters, which copy subjects to other registries (`docs/guides/exporters.md`). Together they are one
//! consumer of the feed of changes.
//!
//! An exporter reads each changed subject here and at the destination, and lets the code of `registrar import` write
//! the difference. So a change that is repeated, late or lost in a crash does no harm. The first copy takes the same
//! steps, for the subjects of a list.
//!
//! The `supervisor` starts a `worker` for each exporter that has something to do, and the worker makes one `step` after
//! another.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod clients;
mod marks;
mod naming;
mod step;
mod supervisor;
mod worker;

pub use supervisor::Exporters;
