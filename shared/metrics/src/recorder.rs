//! Passes each measurement of a metric to the `Recorder` that the process has installed, such as the one for
//! Prometheus.

use crate::Metric;
use std::fmt;
use std::sync::{Arc, OnceLock};

static RECORDER: OnceLock<Arc<dyn Recorder>> = OnceLock::new();

/// The receiver of a process's measurements, which keeps them for a format such as Prometheus. It is called while
/// requests run, so it must do no input or output.
pub trait Recorder: Send + Sync {
    /// Records one measured `value` for a metric with its label values.
    fn record(&self, series: Series, value: f64);
}

/// Makes a recorder the receiver of all later measurements. Fails if the process has one already.
pub fn install(recorder: Arc<dyn Recorder>) -> Result<(), String> {
    RECORDER.set(recorder).map_err(|_| "the process has a recorder of metrics already".to_owned())
}

/// Whether the process has installed a recorder of metrics. Without one, measurements are dropped.
#[inline]
pub fn is_recording() -> bool {
    RECORDER.get().is_some()
}

/// The value of a metric's label.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Label {
    /// A text that is fixed at compile time, such as the name of a compatibility level.
    Name(&'static str),
    /// A status of HTTP, or an error code.
    Status(u16),
}

impl fmt::Display for Label {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Name(name) => name.fmt(f),
            Self::Status(status) => status.fmt(f),
        }
    }
}

/// A metric with values for its labels.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Series {
    /// The metric that this series belongs to.
    pub metric: Metric,
    /// The values of the metric's labels, in the order of `Definition::labels`. Unused places are `None`.
    pub values: [Option<Label>; 2],
}

impl Series {
    /// Returns the names and values of the labels.
    pub fn labels(self) -> Vec<(&'static str, String)> {
        let values = self.values.iter().flatten().map(Label::to_string);
        self.metric.definition().labels.iter().copied().zip(values).collect()
    }
}

impl Metric {
    /// Records a measurement, with a value for each label of the definition.
    #[inline]
    pub fn record(self, labels: &[Label], value: f64) {
        debug_assert_eq!(labels.len(), self.definition().labels.len(), "{self:?}");
        if let Some(recorder) = RECORDER.get() {
            recorder.record(Series { metric: self, values: [0, 1].map(|at| labels.get(at).copied()) }, value);
        }
    }

    /// Records a measurement that is an integer, such as a size in bytes.
    #[inline]
    #[expect(clippy::cast_precision_loss, reason = "exact up to 2^53")]
    pub fn record_whole(self, labels: &[Label], value: u64) {
        self.record(labels, value as f64);
    }

    /// Adds one to a counter.
    #[inline]
    pub fn count(self, labels: &[Label]) {
        self.record(labels, 1.0);
    }
}
