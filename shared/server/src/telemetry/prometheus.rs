//! Records the metrics of `serve`, and writes them in the text format of Prometheus.

use super::confluent::Traffic;
use prometheus_client::encoding::{EncodeLabelSet, LabelSetEncoder, text};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::{Family, MetricConstructor};
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::metrics::histogram::Histogram;
use prometheus_client::registry::Registry;
use registrar_metrics::{Definition, Label, Metric, MetricKind, Recorder, Series};
use registrar_settings::{Values, declared};
use std::fmt;
use std::sync::atomic::AtomicU64;

pub(super) struct Prometheus {
    registry: Registry,
    /// The family of series of each metric, in the order of [`Metric::ALL`].
    families: Vec<AnyFamily>,
    pub(super) traffic: Traffic,
}

enum AnyFamily {
    Counters(Family<Labels, Counter<f64, AtomicU64>>),
    Gauges(Family<Labels, Gauge<f64, AtomicU64>>),
    Histograms(Family<Labels, Histogram, Buckets>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Labels(Series);

impl EncodeLabelSet for Labels {
    fn encode(&self, encoder: &mut LabelSetEncoder<'_>) -> fmt::Result {
        self.0.labels().encode(encoder)
    }
}

#[derive(Clone, Debug)]
struct Buckets(Vec<f64>);

impl MetricConstructor<Histogram> for Buckets {
    fn new_metric(&self) -> Histogram {
        Histogram::new(self.0.iter().copied())
    }
}

impl Prometheus {
    pub(super) fn new(values: &Values) -> Self {
        let mut registry = Registry::with_prefix(values.get(&declared::REGISTRAR_METRICS_PREFIX));
        let families = Metric::ALL.iter().map(|&metric| register(&mut registry, metric, values)).collect();
        let recorder = Self { registry, families, traffic: Traffic::default() };
        // Prometheus sees no increase in the first value of a series, so an alert would miss the first event.
        for metric in
            [Metric::Retries, Metric::Conflicts, Metric::Deadlines, Metric::TableUnavailable, Metric::StaleResponses]
        {
            recorder.record(Series { metric, values: [None; 2] }, 0.0);
        }
        recorder
    }

    /// Returns the value of the counter `metric` for the series whose only label has the value `label`. Returns 0 if
    /// the metric is not a counter.
    pub(super) fn count(&self, metric: Metric, label: &'static str) -> f64 {
        let AnyFamily::Counters(family) = &self.families[metric as usize] else { return 0.0 };
        family.get_or_create(&Labels(Series { metric, values: [Some(Label::Name(label)), None] })).get()
    }

    /// Writes registrar's own metrics in the text format of Prometheus, and then the line `# EOF` that ends a response.
    pub(super) fn write(&self, out: &mut String) -> fmt::Result {
        text::encode(out, &self.registry)
    }
}

impl Recorder for Prometheus {
    fn record(&self, series: Series, value: f64) {
        self.traffic.record(series, value);
        match &self.families[series.metric as usize] {
            AnyFamily::Counters(family) => _ = family.get_or_create(&Labels(series)).inc_by(value),
            AnyFamily::Gauges(family) => _ = family.get_or_create(&Labels(series)).set(value),
            AnyFamily::Histograms(family) => family.get_or_create(&Labels(series)).observe(value),
        }
    }
}

fn register(registry: &mut Registry, metric: Metric, values: &Values) -> AnyFamily {
    let Definition { name, kind, help, .. } = metric.definition();
    let name = name.trim_start_matches("registrar_");
    let family = match kind {
        MetricKind::Counter => AnyFamily::Counters(Family::default()),
        MetricKind::Gauge => AnyFamily::Gauges(Family::default()),
        MetricKind::Histogram(usual) => {
            let chosen = values.get(&declared::REGISTRAR_METRICS_BUCKETS);
            let bounds = if metric == Metric::RequestDuration { chosen } else { usual.to_vec() };
            AnyFamily::Histograms(Family::new_with_constructor(Buckets(bounds)))
        }
    };
    match &family {
        // The library adds the suffix.
        AnyFamily::Counters(family) => registry.register(name.trim_end_matches("_total"), help, family.clone()),
        AnyFamily::Gauges(family) => registry.register(name, help, family.clone()),
        AnyFamily::Histograms(family) => registry.register(name, help, family.clone()),
    }
    family
}
