//! The names of all metrics, and the recorder of a process (`docs/operate/monitoring.md`).
//!
//! Every layer records here. The entry point installs the [`Recorder`] that knows the format: Prometheus in `serve`,
//! the embedded format of CloudWatch in the functions. Without a recorder, a measurement is one atomic load.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod metric;
mod recorder;

pub use metric::{DURATION_BOUNDS, Definition, Metric, MetricKind};
pub use recorder::{Label, Recorder, Series, install, is_recording};
