//! Exporters: what an administrator has asked for, how far each has come, and what it has written.
//!
//! Requests write only the first, and the process that copies writes only the others, so they never conflict.

mod item;
pub(crate) mod key;
mod marks;
mod progress;

pub use item::{ExporterItem, ExporterSecret, ExporterValue, remove_exporter, set_exporter};
pub use marks::ExportMarks;
pub use progress::{ExporterProgress, ExporterScan, ExporterState};
