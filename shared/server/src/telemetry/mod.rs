//! What `serve` tells its operators: the log, metrics and traces (`docs/operate/monitoring.md`).

mod background;
mod confluent;
mod endpoint;
mod prometheus;

pub(crate) use background::Background;

use endpoint::MetricsEndpoint;
use registrar_settings::{Values, declared};

/// If `REGISTRAR_METRICS_LISTEN` is set, binds that address and starts recording metrics. Call it before the table is
/// opened.
pub(crate) async fn listen(values: &Values) -> Result<Option<MetricsEndpoint>, String> {
    let Some(address) = values.get(&declared::REGISTRAR_METRICS_LISTEN) else { return Ok(None) };
    MetricsEndpoint::bind(&address, values).await.map(Some)
}

/// Sets up logging, with the levels of `RUST_LOG` and the format of `REGISTRAR_LOG_FORMAT`. The log goes to stderr,
/// because scripts read stdout for the line which says that the server is listening.
pub fn start_log(values: &Values) {
    let lines = tracing_subscriber::fmt::layer().with_writer(|| registrar_text::PrintableLog(std::io::stderr()));
    let mut levels = values.get(&declared::RUST_LOG);
    // The SDK describes the profile at each renewal of the credentials, and complains that it cannot close our client's
    // connections.
    if levels == declared::RUST_LOG.kind.default {
        levels.push_str(",aws_config=warn,aws_smithy_runtime::client::http::connection_poisoning=off");
        // These dump the structure of an error whose cause we print in a sentence.
        levels.push_str(",aws_config::profile::credentials=error,aws_config::meta::credentials=error");
    }

    if values.get(&declared::REGISTRAR_LOG_FORMAT) == "json" {
        registrar_http::start_log(lines.json().with_span_list(false), Some(&levels));
    } else {
        registrar_http::start_log(lines, Some(&levels));
    }
}
