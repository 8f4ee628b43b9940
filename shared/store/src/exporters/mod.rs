//! Stores exporters, which copy subjects to another registry: the definition of each, its progress, and checksums of
//! what it has copied.
//!
//! API requests write only the definition, and the process that copies writes only the rest, so the two never conflict.

mod item;
pub(crate) mod key;
mod marks;
mod progress;

pub use item::{ExporterItem, ExporterSecret, ExporterValue, remove_exporter, set_exporter};
pub use marks::ExportMarks;
pub use progress::{ExporterProgress, ExporterScan, ExporterState};
