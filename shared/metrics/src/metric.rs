//! Every metric with its name and labels. No label has a value that a client chooses, so the number of series is
//! bounded.

use MetricKind::{Counter, Gauge, Histogram};
use strum::VariantArray;

/// The upper bounds of the histogram buckets for durations, in seconds. They reach from a cached read to the deadline
/// of a request.
pub const DURATION_BOUNDS: [f64; 14] =
    [0.0001, 0.0003, 0.001, 0.003, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 3.0, 10.0, 30.0];
const SIZE_BOUNDS: [f64; 9] = [3e2, 1e3, 3e3, 1e4, 3e4, 1e5, 3e5, 1e6, 1e7];

/// A metric that the registry records. `Metric::definition` gives its name, labels and meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, VariantArray)]
#[allow(missing_docs, reason = "the definition has the meaning")]
pub enum Metric {
    Requests,
    RequestDuration,
    Errors,
    Verdicts,
    ContentRuleOutcomes,
    DataLossWarnings,
    StateChanges,
    Registrations,
    SchemaSize,
    RemovedSchemas,
    TableCalls,
    TableUnits,
    Retries,
    Conflicts,
    Deadlines,
    TableUnavailable,
    StaleResponses,
    Subjects,
    Versions,
    Schemas,
    CountsAsOf,
    CountsNeedRecount,
}

/// How the measurements of a metric combine.
#[derive(Clone, Copy, Debug)]
pub enum MetricKind {
    /// The measurements are added up.
    Counter,
    /// Each measurement replaces the previous one.
    Gauge,
    /// The measurements are counted in buckets with these upper bounds.
    Histogram(&'static [f64]),
}

/// The description of a metric, which is the same in every format.
#[derive(Clone, Copy, Debug)]
pub struct Definition {
    /// The metric's name, such as `registrar_requests_total`. The name of a duration or a size ends with its unit.
    pub name: &'static str,
    /// Whether the metric is a counter, a gauge or a histogram.
    pub kind: MetricKind,
    /// The names of the metric's labels, of which there are at most two.
    pub labels: &'static [&'static str],
    /// The help text that says what the metric measures, without a full stop.
    pub help: &'static str,
}

impl Metric {
    /// All metrics, in the order of their discriminants.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Returns the metric's name, kind, labels and help text.
    pub fn definition(self) -> Definition {
        let (name, kind, labels, help): (_, _, &[&str], _) = match self {
            Self::Requests => ("registrar_requests_total", Counter, &["status", "operation"], "Completed requests"),
            Self::RequestDuration => (
                "registrar_request_duration_seconds",
                Histogram(&DURATION_BOUNDS),
                &["operation"],
                "Time from a complete request to its response",
            ),
            Self::Verdicts => (
                "registrar_verdicts_total",
                Counter,
                &["verdict", "level"],
                "Verdicts of compatibility checks and registrations",
            ),
            Self::Errors => ("registrar_errors_total", Counter, &["code"], "Error responses, by their `error_code`"),
            Self::DataLossWarnings => (
                "registrar_data_loss_warnings_total",
                Counter,
                &["outcome"],
                "New versions that are compatible but have a `loss` of data, or are `unchecked` for their size",
            ),
            Self::ContentRuleOutcomes => (
                "registrar_content_rule_outcomes_total",
                Counter,
                &["outcome"],
                "Schemas that content rules have `passed`, `warned` of or `refused`, also in checks and dry runs",
            ),
            Self::StateChanges => {
                ("registrar_state_changes_total", Counter, &["state"], "Versions that got this state")
            }
            Self::Registrations => ("registrar_registrations_total", Counter, &["type"], "New versions"),
            Self::SchemaSize => (
                "registrar_schema_size_bytes",
                Histogram(&SIZE_BOUNDS),
                &["type"],
                "Length of the schema text of new versions",
            ),
            Self::RemovedSchemas => {
                ("registrar_removed_schemas_total", Counter, &["type"], "Schema ids that permanent deletes removed")
            }
            Self::TableCalls => {
                ("registrar_table_calls_total", Counter, &["call"], "Requests to the table, counting each attempt")
            }
            Self::TableUnits => (
                "registrar_table_units_total",
                Counter,
                &["kind"],
                "Capacity units that DynamoDB reports for successful requests",
            ),
            Self::Retries => (
                "registrar_retries_total",
                Counter,
                &[],
                "Requests to the table that were retried after a transient failure",
            ),
            Self::Conflicts => {
                ("registrar_conflicts_total", Counter, &[], "Operations that conflicted with a concurrent write")
            }
            Self::TableUnavailable => (
                "registrar_table_unavailable_total",
                Counter,
                &[],
                "Table requests that were given up because of an outage",
            ),
            Self::StaleResponses => (
                "registrar_stale_responses_total",
                Counter,
                &[],
                "Cached responses that were sent unconfirmed during an outage of the table",
            ),
            Self::Deadlines => (
                "registrar_deadlines_total",
                Counter,
                &[],
                "Table requests and operations that ran out of time or attempts",
            ),
            Self::Subjects => (
                "registrar_subjects",
                Gauge,
                &["state"],
                "Subjects with a live version, and with only soft-deleted ones",
            ),
            Self::Versions => ("registrar_versions", Gauge, &["state"], "Live and soft-deleted versions"),
            Self::Schemas => ("registrar_schemas", Gauge, &["type"], "Schema ids"),
            Self::CountsAsOf => (
                "registrar_census_as_of_seconds",
                Gauge,
                &[],
                "Time of the last change that the gauges include, since 1970",
            ),
            Self::CountsNeedRecount => (
                "registrar_census_needs_recount",
                Gauge,
                &[],
                "1 if the gauges may be wrong until `registrar upgrade` runs",
            ),
        };
        Definition { name, kind, labels, help }
    }
}
