//! Reports metrics under the Prometheus names that the JMX exporter gives those of Confluent Schema Registry, so that
//! existing dashboards keep working.

use registrar_metrics::{DURATION_BOUNDS, Label, Metric, Recorder, Series};
use registrar_model::SchemaType;
use registrar_store::{Gauge, TableCounts};
use std::fmt::{self, Display, Write};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

const PREFIX: &str = "kafka_schema_registry_";
/// The shortest time between two samples of the request counts. Confluent computes rates and percentiles in the server,
/// over one to two samples of this length.
const SAMPLE_TIME: Duration = Duration::from_secs(30);

/// Counts the server's successful and failed requests and their durations, for all operations together. The metrics
/// under Confluent's names are computed from these counts.
#[derive(Default)]
pub(super) struct Traffic {
    successes: AtomicU64,
    failures: AtomicU64,
    /// The number of requests in each bucket of `DURATION_BOUNDS`. The last bucket has all longer requests, too.
    durations: [AtomicU64; DURATION_BOUNDS.len()],
}

impl Recorder for Traffic {
    fn record(&self, series: Series, value: f64) {
        let counter = match (series.metric, series.values[0]) {
            (Metric::Requests, Some(Label::Status(..400))) => &self.successes,
            (Metric::Requests, _) => &self.failures,
            (Metric::RequestDuration, _) => {
                &self.durations[DURATION_BOUNDS.partition_point(|&bound| bound < value).min(DURATION_BOUNDS.len() - 1)]
            }
            _ => return,
        };
        counter.fetch_add(1, Relaxed);
    }
}

/// A snapshot of the request counts, taken at the moment `at`.
#[derive(Clone, Copy)]
pub(super) struct TrafficSample {
    at: Instant,
    successes: u64,
    failures: u64,
    durations: [u64; DURATION_BOUNDS.len()],
}

impl Traffic {
    pub(super) fn read(&self) -> TrafficSample {
        let durations = self.durations.each_ref().map(|count| count.load(Relaxed));
        TrafficSample {
            at: Instant::now(),
            successes: self.successes.load(Relaxed),
            failures: self.failures.load(Relaxed),
            durations,
        }
    }
}

/// Two earlier snapshots of the request counts. The reported rates and percentiles cover the time since the older one.
pub(super) struct TrafficWindow {
    older: TrafficSample,
    newer: TrafficSample,
}

impl TrafficWindow {
    pub(super) fn new(first: TrafficSample) -> Self {
        Self { older: first, newer: first }
    }

    /// Writes the request counts, rates and latencies under Confluent's names, in the text format of Prometheus. Rates
    /// and latencies cover the time from the window's older sample to `now`. If the newer sample is at least
    /// `SAMPLE_TIME` old, it first becomes the older one, and `now` the newer.
    pub(super) fn write(&mut self, out: &mut String, now: TrafficSample) -> fmt::Result {
        if now.at.duration_since(self.newer.at) >= SAMPLE_TIME {
            *self = Self { older: self.newer, newer: now };
        }

        let seconds = now.at.duration_since(self.older.at).as_secs_f64().max(1.0);
        #[expect(clippy::cast_precision_loss, reason = "exact up to 2^53")]
        let rate = |count: u64| count as f64 / seconds;
        let failures = now.failures - self.older.failures;

        gauge(out, "api_success_count", "Requests with a status below 400.", now.successes)?;
        gauge(out, "api_failure_count", "Requests with a status of 400 or more.", now.failures)?;
        gauge(
            out,
            "jersey_metrics_request_rate",
            "Recent requests a second.",
            rate(now.successes - self.older.successes + failures),
        )?;
        gauge(out, "jersey_metrics_request_error_rate", "Recent failed requests a second.", rate(failures))?;

        let durations: Vec<u64> =
            now.durations.iter().zip(self.older.durations).map(|(now, then)| now - then).collect();
        gauge(
            out,
            "jersey_metrics_request_latency_95",
            "The 95th percentile of recent requests, in milliseconds.",
            percentile(&durations, 95),
        )?;
        gauge(
            out,
            "jersey_metrics_request_latency_99",
            "The 99th percentile of recent requests, in milliseconds.",
            percentile(&durations, 99),
        )
    }
}

/// Estimates a percentile of the request durations in milliseconds, as the upper bound of the histogram bucket that
/// contains it. Returns 0 if there were no requests.
fn percentile(buckets: &[u64], percent: u64) -> f64 {
    let mut left = (buckets.iter().sum::<u64>() * percent).div_ceil(100);
    for (&count, bound) in buckets.iter().zip(DURATION_BOUNDS) {
        if count > 0 && count >= left {
            return bound * 1_000.0;
        }
        left -= count;
    }
    0.0
}

/// Writes Confluent's gauges for the role, the number of nodes and the open connections. There is no leader, and a
/// server knows of no others, so each server that may write reports itself as the leader of one node.
pub(super) fn write_node(out: &mut String, may_write: bool, connections: usize) -> fmt::Result {
    gauge(out, "master_slave_role", "1 if this server may write.", u8::from(may_write))?;
    gauge(out, "node_count", "Always 1.", 1)?;
    gauge(out, "jetty_metrics_connections_active", "Open connections.", connections)
}

/// Writes Confluent's gauges for the numbers of versions and schemas. Dashboards take their average over all nodes, so
/// they count the whole table, not the work of this server.
pub(super) fn write_counts(out: &mut String, table_counts: &TableCounts) -> fmt::Result {
    gauge(
        out,
        "registered_count",
        "Versions, with the soft-deleted ones.",
        table_counts.get(Gauge::Versions) + table_counts.get(Gauge::DeletedVersions),
    )?;
    gauge(out, "deleted_count", "Soft-deleted versions.", table_counts.get(Gauge::DeletedVersions))?;
    write_by_type(out, "schemas_created", "Stored schemas.", |of| table_counts.get(Gauge::of(of)))
}

pub(super) fn write_by_type<T: Display>(
    out: &mut String,
    name: &str,
    help: &str,
    value: impl Fn(SchemaType) -> T,
) -> fmt::Result {
    writeln!(out, "# HELP {PREFIX}{name} {help}\n# TYPE {PREFIX}{name} gauge")?;
    for &of in SchemaType::ALL {
        writeln!(out, "{PREFIX}{name}{{schema_type=\"{}\"}} {}", of.name().to_lowercase(), value(of))?;
    }
    Ok(())
}

fn gauge(out: &mut String, name: &str, help: &str, value: impl Display) -> fmt::Result {
    writeln!(out, "# HELP {PREFIX}{name} {help}\n# TYPE {PREFIX}{name} gauge\n{PREFIX}{name} {value}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rates_and_percentiles_forget_old_requests() {
        let traffic = Traffic::default();
        let start = Traffic::default().read();
        let mut window = TrafficWindow::new(start);
        for (second, requests, took, rate, slowest) in
            [(10, 10, 99.0, 1, 30_000), (30, 2_990, 0.01, 100, 10), (60, 0, 0.0, 0, 0)]
        {
            for metric in [Metric::Requests, Metric::RequestDuration].repeat(requests) {
                traffic.record(Series { metric, values: [Some(Label::Status(200)), None] }, took);
            }
            let mut out = String::new();
            window
                .write(&mut out, TrafficSample { at: start.at + Duration::from_secs(second), ..traffic.read() })
                .unwrap();
            assert!(out.contains(&format!("request_rate {rate}\n")), "{out}");
            assert!(out.contains(&format!("latency_99 {slowest}\n")), "{out}");
        }
    }
}
