//! Queues finished trace spans, and exports them as OTLP JSON over HTTP.

use super::otel_settings::OtelSettings;
use super::trace_context::SpanIds;
use http::HeaderMap;
use serde_json::{Value, json};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

const KIND_SERVER: u8 = 2;
const STATUS_UNSET: u8 = 0;
const STATUS_ERROR: u8 = 2;

/// The queue of a process's finished trace spans, which wait to be exported to the OpenTelemetry collector.
#[derive(Debug)]
pub struct Traces {
    settings: OtelSettings,
    queue: Mutex<SpanQueue>,
}

#[derive(Debug, Default)]
struct SpanQueue {
    spans: Vec<Span>,
    dropped: u64,
}

/// The OpenTelemetry span of one finished request.
#[derive(Debug)]
pub(super) struct Span {
    pub(super) ids: SpanIds,
    pub(super) name: String,
    pub(super) began: SystemTime,
    pub(super) took: Duration,
    pub(super) status: u16,
    pub(super) attributes: Vec<(&'static str, Option<String>)>,
}

impl Traces {
    pub(super) fn new(settings: OtelSettings) -> Self {
        Self { settings, queue: Mutex::default() }
    }

    pub(super) fn sample(&self, headers: &HeaderMap) -> Option<SpanIds> {
        self.settings.sampler.sample(headers.get("traceparent").and_then(|value| value.to_str().ok()))
    }

    pub(super) fn push(&self, span: Span) {
        let mut queue = self.queue();
        if (queue.spans.len() as u64) < self.settings.most_spans {
            queue.spans.push(span);
        } else {
            queue.dropped += 1;
        }
    }

    fn queue(&self) -> MutexGuard<'_, SpanQueue> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns how long `serve` waits between two exports of spans to the collector.
    pub fn interval(&self) -> Duration {
        self.settings.interval
    }

    /// Sends the queued spans to the collector, without a retry. It gives up after `patience` or the configured
    /// timeout, whichever is shorter. It logs how many spans were dropped by a full queue or a failed export.
    pub async fn export(&self, patience: Duration) {
        let SpanQueue { spans, dropped } = std::mem::take(&mut *self.queue());
        if dropped > 0 {
            tracing::warn!(dropped, "spans are lost; raise OTEL_BSP_MAX_QUEUE_SIZE, or sample fewer");
        }
        if spans.is_empty() {
            return;
        }
        let resource: Value = self.settings.resource.iter().map(|(key, value)| attribute(key, value)).collect();
        let scope = json!({ "name": "registrar", "version": env!("CARGO_PKG_VERSION") });
        let scoped = json!({ "scope": scope, "spans": spans.iter().map(Span::json).collect::<Value>() });
        let body = json!({ "resourceSpans": [{ "resource": { "attributes": resource }, "scopeSpans": [scoped] }] });
        if let Err(error) = self.settings.collector.post(body.to_string(), patience.min(self.settings.timeout)).await {
            tracing::warn!(dropped = spans.len(), error, "spans are lost; the collector did not take them");
        }
    }
}

impl Span {
    fn json(&self) -> Value {
        let began = self.began.duration_since(UNIX_EPOCH).unwrap_or_default();
        let texts = self.attributes.iter().filter_map(|(key, value)| Some(attribute(key, value.as_ref()?)));
        let status = json!({ "key": "http.response.status_code", "value": { "intValue": self.status.to_string() } });
        json!({
            "traceId": self.ids.trace_id(),
            "spanId": format!("{:016x}", self.ids.own),
            "parentSpanId": self.ids.parent.map(|parent| format!("{parent:016x}")).unwrap_or_default(),
            "name": self.name,
            "kind": KIND_SERVER,
            "startTimeUnixNano": began.as_nanos().to_string(),
            "endTimeUnixNano": (began + self.took).as_nanos().to_string(),
            "attributes": texts.chain([status]).collect::<Value>(),
            "status": { "code": if self.status >= 500 { STATUS_ERROR } else { STATUS_UNSET } },
        })
    }
}

fn attribute(key: &str, value: &str) -> Value {
    json!({ "key": key, "value": { "stringValue": value } })
}
