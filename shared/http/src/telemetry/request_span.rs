//! Collects the facts about one request for its metrics, log line and trace span.

use super::Telemetry;
use super::trace_context::SpanIds;
use super::traces::Span;
use crate::auth::Caller;
use crate::protocol::path::{Params, subject_of};
use crate::protocol::request_id;
use bytes::Bytes;
use http::{HeaderMap, Method, Response};
use registrar_metrics::{Label, Metric, is_recording};
use registrar_store::Runtime;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, SystemTime};

/// The most bytes of a subject's name that a request's log line and trace span get. A path may be much longer than any
/// subject, and spans wait in memory.
const SUBJECT_BYTES: usize = 1_024;

/// Collects the facts of a running request for its metrics, its log line and its trace.
pub(crate) struct RequestSpan<'a> {
    telemetry: &'a Telemetry,
    runtime: &'a Runtime,
    /// When the request began, or `None` if no metric, log line or trace is recorded.
    began: Option<SystemTime>,
    /// The operation id and the path pattern of the request's route, once it is found.
    route: OnceLock<(&'static str, &'static str)>,
    is_page: AtomicBool,
    /// The facts that only a log line or a trace needs. It is `None` unless the request is logged or traced, so that
    /// metrics allocate nothing.
    details: Option<Box<SpanDetails>>,
}

struct SpanDetails {
    method: Method,
    span: Option<SpanIds>,
    subject: OnceLock<String>,
    principal: OnceLock<String>,
}

impl Telemetry {
    pub(crate) fn start_span<'a>(
        &'a self,
        runtime: &'a Runtime,
        method: &Method,
        headers: &HeaderMap,
    ) -> RequestSpan<'a> {
        let span = self.traces.as_ref().and_then(|traces| traces.sample(headers));
        let details = (self.logs_requests || span.is_some()).then(|| {
            Box::new(SpanDetails { method: method.clone(), span, subject: OnceLock::new(), principal: OnceLock::new() })
        });
        let began = (details.is_some() || is_recording()).then(|| runtime.clock.now());
        RequestSpan {
            telemetry: self,
            runtime,
            began,
            route: OnceLock::new(),
            is_page: AtomicBool::new(false),
            details,
        }
    }
}

impl RequestSpan<'_> {
    pub(crate) fn routed(&self, operation: &'static str, pattern: &'static str, params: &Params) {
        self.routed_to_subject(operation, pattern, subject_of(params));
    }

    pub(crate) fn routed_to_subject(&self, operation: &'static str, pattern: &'static str, subject: Option<&str>) {
        if self.began.is_none() {
            return;
        }
        self.route.get_or_init(|| (operation, pattern));
        if let Some(details) = &self.details
            && let Some(subject) = subject
        {
            details.subject.get_or_init(|| subject[..subject.floor_char_boundary(SUBJECT_BYTES)].to_owned());
        }
    }

    pub(crate) fn mark_page(&self) {
        self.is_page.store(true, Ordering::Relaxed);
    }

    pub(crate) fn called_by(&self, caller: Option<&Caller>) {
        if let Some((details, caller)) = self.details.as_ref().zip(caller) {
            details.principal.get_or_init(|| caller.permissions.principal.name().to_owned());
        }
    }

    /// Records the finished request in the metrics, the log and the traces, as far as each is on. Returns its response
    /// unchanged.
    pub(crate) fn end(&self, response: Response<Bytes>) -> Response<Bytes> {
        let Some(began) = self.began else { return response };
        let took = self.runtime.clock.now().duration_since(began).unwrap_or_default();
        let operation = Label::Name(self.operation());
        Metric::Requests.count(&[Label::Status(response.status().as_u16()), operation]);
        Metric::RequestDuration.record(&[operation], took.as_secs_f64());
        if let Some(details) = &self.details {
            self.report(details, &response, began, took);
        }
        response
    }

    fn operation(&self) -> &'static str {
        let without_route = || if self.is_page.load(Ordering::Relaxed) { "page" } else { "none" };
        self.route.get().map_or_else(without_route, |(operation, _)| operation)
    }

    /// Writes the log line of a finished request if requests are logged, and queues its span if it is traced.
    fn report(&self, details: &SpanDetails, response: &Response<Bytes>, began: SystemTime, took: Duration) {
        let request_id = request_id::text(response.headers());
        let status = response.status().as_u16();
        let principal = details.principal.get();
        let subject = details.subject.get();
        let method = details.method.as_str();

        if self.telemetry.logs_requests {
            tracing::info!(
                target: "registrar::request",
                request_id,
                principal,
                operation = self.operation(),
                subject,
                method,
                status,
                seconds = took.as_secs_f64(),
                trace_id = details.span.map(SpanIds::trace_id),
                "answered"
            );
        }

        let Some((traces, ids)) = self.telemetry.traces.as_ref().zip(details.span) else { return };
        let pattern = self.route.get().map(|(_, pattern)| *pattern);
        let attributes = [
            // Without a route, the method may be any word of any length.
            ("http.request.method", Some(if pattern.is_some() { method } else { "_OTHER" }.to_owned())),
            ("http.route", pattern.map(str::to_owned)),
            ("enduser.id", principal.cloned()),
            ("registrar.operation", Some(self.operation().to_owned())),
            ("registrar.subject", subject.cloned()),
            ("registrar.request_id", Some(request_id)),
        ];
        let name = pattern.map_or_else(|| "HTTP".to_owned(), |pattern| format!("{method} {pattern}"));
        traces.push(Span { ids, name, began, took, status, attributes: attributes.into() });
    }
}
