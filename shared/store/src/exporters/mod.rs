//! Stores exporters, which copy subjects to another registry: the definition of each, its progress, and checksums of
//! what it has copied.
//!
//! API requests write only the definition, and the process that copies writes only the rest, so the two never conflict.
//!
//! An exporter does not replay the feed, but only learns from it which subject to look at. It compares that subject in
//! both registries, saves checksums of the copies that it is about to write (its *marks*), writes what differs, and
//! saves its position in the feed. It can safely repeat any of these steps.
//!
//! An exporter changes a version at the destination only if that version matches a mark, which means that the exporter
//! has written it, or found it equal to the source's. If the feed reports a permanent delete of the original, or an
//! import over it, the mark gets the flag `ended`, which allows the exporter to delete or replace a copy that it wrote.

mod item;
pub(crate) mod key;
mod marks;
mod progress;

pub use item::{ExporterItem, ExporterSecret, ExporterValue, remove_exporter, set_exporter};
pub use marks::ExportMarks;
pub use progress::{ExporterProgress, ExporterScan, ExporterState};
