//! Runs the registry on AWS Lambda. It turns Lambda events into requests to the HTTP service, whose responses are byte
//! for byte those of `registrar serve`.
//!
//! Events of a REST API, a function URL and a load balancer (ALB) are served. An **HTTP API** sends its path decoded,
//! so that `/subjects/a%2Fb` and `/subjects/a/b` are equal, and a DELETE could delete another subject. Its events are
//! answered with 501 before the table is read or written.
//!
//! The types of `lambda_http` read the events and write the responses. The step from a typed event to a request is our
//! own (module `request`), since the request of `lambda_http` differs from the one that the client sent.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod after_invocation;
mod audit_log;
mod aws_identity;
#[cfg(test)]
mod aws_test;
mod credential_headers;
mod embedded_metrics;
mod event;
mod event_response;
mod event_sources;
mod extra_settings;
mod function;
mod kek_keys;
mod key_use;
mod peer;
mod request;
mod run;
mod secrets;
mod settings;
mod setup_hint;
mod signing_key;
mod time;
mod worker;

pub use event::Error;
pub use event_response::EventResponse;
pub use event_sources::AcceptedSource;
pub use registrar_http::set_commit;
pub use run::{InitError, run, run_pages};
pub use worker::{Worker, call_event_bridge};

use event::{Event, EventSource};
use http::StatusCode;
use registrar_http::{AccessMode, HttpService, ResponseLimit};
use registrar_store::TimeLimit;
use secrets::Secrets;
use serde_json::Value;
use setup_hint::SetupHint;

/// The settings for turning Lambda events into HTTP requests, and responses back.
#[derive(Clone, Debug)]
pub struct EventConfig {
    /// The base path of a custom domain, such as `/registry`. It is stripped if the path begins with it; requests to
    /// the function's own domain come without it.
    pub base_path: String,
    /// The size limit of a response that Lambda returns, in bytes of its JSON form. The HTTP service keeps to it
    /// ([`ResponseLimit`]).
    pub max_answer_bytes: usize,
    /// The size limit of a response through a load balancer, in bytes.
    pub max_alb_answer_bytes: usize,
    /// The sources whose events the function accepts, such as a REST API or a load balancer.
    pub fronts: Vec<AcceptedSource>,
    /// The authentication mode. It says which member of a REST API's event names the principal.
    pub mode: AccessMode,
    /// Whether every listener of the load balancer verifies client certificates, and so replaces their header.
    pub load_balancer_mtls: bool,
    /// Whether the gateway is that of `sam local`, which has no TLS and decodes paths.
    pub is_sam_local: bool,
}

impl Default for EventConfig {
    /// Returns settings with Lambda's own quotas: 6 MB for a synchronous response, and 1 MB behind a load balancer.
    /// Every supported source of HTTP events is accepted; [`run`] takes only those of `REGISTRAR_FRONTS`.
    fn default() -> Self {
        Self {
            base_path: String::new(),
            max_answer_bytes: 6 * 1024 * 1024,
            max_alb_answer_bytes: 1024 * 1024,
            fronts: vec![AcceptedSource::RestApi, AcceptedSource::FunctionUrl, AcceptedSource::LoadBalancer],
            mode: AccessMode::Keys,
            load_balancer_mtls: false,
            is_sam_local: false,
        }
    }
}

/// Handles one Lambda event as an HTTP request to `service`, and returns the response. Fails for an event that is no
/// HTTP request.
pub async fn handle(service: &HttpService, config: &EventConfig, event: Value) -> Result<EventResponse, Error> {
    handle_in_time(service, config, None, &SetupHint::default(), event, TimeLimit::Within(time::LONGEST)).await
}

/// Turns a Lambda event into an HTTP request, has the service respond within `limit`, and returns the response in the
/// format of the event's source.
///
/// It refuses an event whose front, which is the gateway or load balancer that has sent it, is not configured.
/// `secrets` is `None` if no token issuer has a secret in Secrets Manager.
async fn handle_in_time(
    service: &HttpService,
    config: &EventConfig,
    secrets: Option<&Secrets>,
    setup_hint: &SetupHint,
    event: Value,
    limit: TimeLimit,
) -> Result<EventResponse, Error> {
    // An event that has the marks of several sources is refused too.
    let is_mixed = AcceptedSource::marked_in(&event).count() > 1;
    let event = Event::read(event)?;
    let source = event.source;
    let method = event.method.clone();
    let headers = event.headers.clone();

    let refuse = |status, message: &str| service.error_response(status, message, &method, &headers);
    let Some(front) = AcceptedSource::of(source) else {
        return Ok(event_response::write(source, refuse(StatusCode::NOT_IMPLEMENTED, HTTP_API_NOT_SERVED)));
    };
    if is_mixed || !config.fronts.contains(&front) {
        let advice = if is_mixed { String::new() } else { format!("; to serve it, add {front} to that variable") };
        tracing::warn!(%front, is_mixed, "{SOURCE_NOT_ACCEPTED}{advice}");
        return Ok(event_response::write(
            source,
            refuse(StatusCode::FORBIDDEN, &format!("{SOURCE_NOT_ACCEPTED}{advice}")),
        ));
    }

    let peer = peer::of(&event, config);
    let target = request::target(&event, config)?;
    let mount = request::mount(&event, &target);
    if let Some(secrets) = secrets {
        secrets.read_for(&target, &headers).await;
    }

    let max_bytes = if source == EventSource::Alb { config.max_alb_answer_bytes } else { config.max_answer_bytes };
    let mut response = match request::build(event, target) {
        Ok(mut request) => {
            request.extensions_mut().insert(ResponseLimit(max_bytes));
            request.extensions_mut().insert(peer);
            request.extensions_mut().insert(mount);
            service.respond_within(request, limit).await
        }
        Err(refusal) => refuse(refusal.status(), refusal.message()),
    };

    setup_hint.explain(&mut response);
    Ok(event_response::write(source, response))
}

const SOURCE_NOT_ACCEPTED: &str = "The event is not from a source that REGISTRAR_FRONTS names";

const HTTP_API_NOT_SERVED: &str = "Events of an HTTP API are not served, since it decodes the path; use a REST API, a function \
                        URL or a load balancer";
