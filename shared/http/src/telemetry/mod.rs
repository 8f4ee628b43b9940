//! The telemetry of requests: metrics, a log line and a trace span for each (`docs/operate/monitoring.md`).

mod collector;
mod otel_settings;
mod request_span;
mod trace_context;
mod traces;

pub(crate) use request_span::RequestSpan;
pub use traces::Traces;

use registrar_settings::{Values, declared};
use std::sync::Arc;

/// The settings of the log of requests and of traces. By default both are off.
#[derive(Clone, Debug, Default)]
pub struct Telemetry {
    /// Whether each request leaves a line in the log.
    pub logs_requests: bool,
    /// The queue of finished spans, or `None` if tracing is off. The program's entry point has to export them.
    pub traces: Option<Arc<Traces>>,
    /// What is wrong with the `OTEL_*` environment variables, if traces are off because of them.
    why_no_traces: Option<String>,
}

impl Telemetry {
    /// Reads `REGISTRAR_REQUEST_LOG` and the variables of OpenTelemetry.
    ///
    /// The variables of OpenTelemetry are often set for all programs of a host or a cluster, so one that cannot be
    /// followed is no error. It switches traces off, and [`Self::log_warning`] names it.
    pub(crate) fn read(values: &Values) -> Self {
        let otel = otel_settings::read(&|name| values.text(name));
        Self {
            logs_requests: values.get(&declared::REGISTRAR_REQUEST_LOG),
            why_no_traces: otel.as_ref().err().cloned(),
            traces: otel.ok().flatten().map(Traces::new).map(Arc::new),
        }
    }

    /// Logs a warning if traces are off because an `OTEL_*` variable is invalid or unsupported. It is a separate step,
    /// because the settings may be read before logging has started.
    pub fn log_warning(&self) {
        if let Some(why) = &self.why_no_traces {
            tracing::warn!("traces are off: {why}");
        }
    }
}
