//! Metrics as lines of the log, in the embedded metric format of CloudWatch (`docs/operate/monitoring.md`).

use registrar_metrics::{Metric, MetricKind, Recorder, Series};
use registrar_settings::{Values, declared};
use serde_json::{Value, json};
use std::io::Write;
use std::sync::{Arc, Mutex, PoisonError};

/// The CloudWatch dimension that holds the table's name, and so tells the registries of one AWS account apart.
const TABLE: &str = "table";

/// Collects the measurements of a Lambda invocation, to print them in CloudWatch's embedded metric format.
pub(crate) struct EmbeddedMetrics {
    table: String,
    /// Whether all labels of a metric become CloudWatch dimensions. CloudWatch charges for each combination of their
    /// values.
    is_detailed: bool,
    measured: Mutex<Vec<(Series, f64)>>,
}

impl Recorder for EmbeddedMetrics {
    fn record(&self, series: Series, value: f64) {
        let mut measured = self.measured.lock().unwrap_or_else(PoisonError::into_inner);
        match (series.metric.definition().kind, measured.iter_mut().find(|(known, _)| *known == series)) {
            (MetricKind::Counter, Some((_, sum))) => *sum += value,
            _ => measured.push((series, value)),
        }
    }
}

impl EmbeddedMetrics {
    /// Creates the recorder of metrics, and installs it for this process. Returns `None` if `REGISTRAR_METRICS` is
    /// `off`.
    pub(crate) fn install(table: &str, values: &Values) -> Result<Option<Arc<Self>>, String> {
        let is_detailed = match values.get(&declared::REGISTRAR_METRICS) {
            "off" => return Ok(None),
            word => word == "detailed",
        };
        let metrics = Arc::new(Self { table: table.to_owned(), is_detailed, measured: Mutex::default() });
        registrar_metrics::install(metrics.clone())?;
        Ok(Some(metrics))
    }

    /// Prints and forgets the measurements. They bypass the logger, whose level and envelope would hide them from
    /// CloudWatch.
    pub(crate) fn print(&self, now_millis: u64) {
        let mut measured = self.measured.lock().unwrap_or_else(PoisonError::into_inner);
        let lines: String =
            measured.drain(..).map(|(series, value)| self.line(series, value, now_millis).to_string() + "\n").collect();
        if let Err(error) = std::io::stdout().write_all(lines.as_bytes()) {
            tracing::warn!(%error, "metrics are lost");
        }
    }

    fn line(&self, series: Series, value: f64, now_millis: u64) -> Value {
        let name = series.metric.definition().name;
        let labels = series.metric.definition().labels;
        let basic = &labels[..basic_labels(series.metric)];
        let sets = [Some(basic), (self.is_detailed && labels != basic).then_some(labels)];
        let dimensions: Value = sets.into_iter().flatten().map(|set| [&[TABLE], set].concat()).collect();
        let metric = json!({ "Name": name, "Unit": unit(name) });
        let directive = json!({ "Namespace": "registrar", "Dimensions": dimensions, "Metrics": [metric] });
        let metadata = json!({ "Timestamp": now_millis, "CloudWatchMetrics": [directive] });
        let mut line = json!({ "_aws": metadata, TABLE: self.table, name: value });
        for (label, value) in series.labels() {
            line[label] = value.into();
        }
        line
    }
}

/// Returns how many of a metric's labels, from the first, are CloudWatch dimensions even without detailed metrics.
/// These are the labels over whose values a sum would mean little.
fn basic_labels(metric: Metric) -> usize {
    use Metric::{DataLossWarnings, Requests, Schemas, Subjects, TableUnits, Verdicts, Versions};
    matches!(metric, Requests | Verdicts | DataLossWarnings | TableUnits | Subjects | Versions | Schemas).into()
}

fn unit(name: &str) -> &'static str {
    match name.rsplit('_').next() {
        Some("seconds") => "Seconds",
        Some("bytes") => "Bytes",
        _ => "Count",
    }
}
