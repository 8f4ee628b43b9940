//! What a request leaves for operators: metrics, a line in the log and a span (`docs/operate/monitoring.md`).

mod otel_settings;
mod trace_context;
mod traces;
mod watch;

pub use traces::Traces;
pub(crate) use watch::Watch;

use std::sync::Arc;

const REQUEST_LOG: &str = "REGISTRAR_REQUEST_LOG";

/// The settings of the log of requests and of traces. By default both are off.
#[derive(Clone, Debug, Default)]
pub struct Telemetry {
    /// Whether each request leaves a line in the log.
    pub logs_requests: bool,
    /// `None` without traces. The entry point exports them.
    pub traces: Option<Arc<Traces>>,
}

impl Telemetry {
    /// Reads `REGISTRAR_REQUEST_LOG` and the variables of OpenTelemetry. An error names the variable.
    pub fn from_environment(lookup: &dyn Fn(&str) -> Option<String>) -> Result<Self, String> {
        let lookup = |name: &str| lookup(name).filter(|value| !value.is_empty());
        let flag = |value: String| value.parse().map_err(|_| format!("{REQUEST_LOG}: '{value}' is not true or false"));
        Ok(Self {
            logs_requests: lookup(REQUEST_LOG).map_or(Ok(false), flag)?,
            traces: otel_settings::read(&lookup)?.map(Traces::new).map(Arc::new),
        })
    }
}
