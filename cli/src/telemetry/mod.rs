//! What `serve` tells its operators: the log, metrics and traces (`docs/operate/monitoring.md`).

mod background;
mod confluent;
mod endpoint;
mod prometheus;

pub(crate) use background::Background;

use crate::arguments::{Arguments, address};
use clap::Args;
use endpoint::MetricsEndpoint;

pub(crate) const VARIABLES_HELP: &str = "  REGISTRAR_REQUEST_LOG: whether each request leaves a line in the log; default false
  OTEL_EXPORTER_OTLP_ENDPOINT: URL of a collector that gets a span for each request; docs/operate/monitoring.md has further variables
";

#[derive(Debug, Args)]
pub(crate) struct TelemetryFlags {
    /// Address for Prometheus, where /metrics needs no credentials [default: no metrics]
    #[arg(long, value_name = "HOST:PORT", env = "REGISTRAR_METRICS_LISTEN", value_parser = address_or_empty)]
    metrics_listen: Option<String>,
    /// Form of the log: text or json [default: text]
    #[arg(long, value_name = "FORM", env = "REGISTRAR_LOG_FORMAT", value_parser = ["text", "json", ""])]
    #[arg(hide_possible_values = true)]
    log_format: Option<String>,
}

/// Environments are often filled from templates, which leave empty values.
fn address_or_empty(value: &str) -> Result<String, String> {
    if value.is_empty() { Ok(String::new()) } else { address(value) }
}

impl TelemetryFlags {
    /// Begins to record metrics, if they have an address. Call it before the table is opened.
    pub(crate) async fn listen(&self) -> Result<Option<MetricsEndpoint>, String> {
        let Some(address) = self.metrics_listen.as_deref().filter(|address| !address.is_empty()) else {
            return Ok(None);
        };
        MetricsEndpoint::bind(address).await.map(Some)
    }
}

/// Starts the log. It goes to stderr, because stdout has the ready line.
pub(crate) fn start_log(arguments: &Arguments) {
    let lines = tracing_subscriber::fmt::layer().with_writer(std::io::stderr);
    if matches!(arguments, Arguments::Serve(serve) if serve.telemetry.log_format.as_deref() == Some("json")) {
        registrar_http::start_log(lines.json().with_span_list(false));
    } else {
        registrar_http::start_log(lines);
    }
}
