//! The liveness and readiness probes. They need no credentials, return only a status, and are not in Confluent's API.

use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::Named;
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_api as api;
use registrar_api::ErrorCode::Unavailable;
use registrar_store::{Deadline, TimeLimit};
use std::time::Duration;

/// How long `/ready` waits for the table. Readiness probes, such as those of Kubernetes, give up after a few seconds,
/// and the store detects an outage within three.
const PROBE_TIME: TimeLimit = TimeLimit::Within(Duration::from_secs(3));

pub(crate) static LIVE: Route = Route::get(
    "/live",
    &up,
    RouteInfo {
        id: "getLive",
        rule: AccessRule::Public,
        group: "Server",
        summary: "Check that the process responds",
        activity: "answering a probe",
        success: Success::json("The process responds.", Named(api::Health::NAME)),
    },
)
.without_table()
.no_store();

pub(crate) static HEALTH: Route = Route::get(
    "/health",
    &up,
    RouteInfo {
        id: "getHealth",
        rule: AccessRule::Public,
        group: "Server",
        summary: "The same as /live",
        activity: "answering a probe",
        success: Success::json("The process responds.", Named(api::Health::NAME)),
    },
)
.without_table()
.no_store();

async fn up(_: Call) -> HandlerResult {
    json(&api::Health { status: "UP".into(), problem: None })
}

pub(crate) static READY: Route = Route::get(
    "/ready",
    &ready,
    RouteInfo {
        id: "getReady",
        rule: AccessRule::Public,
        group: "Server",
        summary: "Check that the table can be read",
        activity: "answering a probe",
        success: Success::json("It could be read within the last second, or it is down and this process has cached responses to send (`degraded`). With a full disk, the status is `degraded` too.", Named(api::Health::NAME)),
    },
)
.errors(&[Unavailable])
.no_store();

async fn ready(call: Call) -> HandlerResult {
    if is_ready(&call).await {
        // A full disk must not take the server out of service, since it still answers reads.
        match call.options().disk.as_ref().and_then(|disk| (disk.problem)(&disk.folder)) {
            Some(problem) => json(&api::Health { status: "degraded".into(), problem: Some(problem.into()) }),
            None => up(call).await,
        }
    } else if call.shared.response_cache.as_ref().is_some_and(|cache| cache.bridges_outage(call.registry().store())) {
        json(&api::Health { status: "degraded".into(), problem: None })
    } else {
        Err(RequestError::Unavailable("the table cannot be read".to_owned()))
    }
}

async fn is_ready(call: &Call) -> bool {
    let store = call.registry().store();
    let mut last = call.shared.readiness.lock().await;
    if let Some((_, is_ready)) = last.filter(|(at, _)| at.abs_diff(call.now()) < 1_000)
        && !store.is_down()
    {
        return is_ready;
    }
    let probe = store.for_request(&Deadline::new(PROBE_TIME)).check_layout(false).await;
    // The store answers for a table that is down, without a read, and has logged it.
    if !store.is_down() {
        *last = Some((call.now(), probe.as_ref().inspect_err(|error| tracing::warn!(%error, "not ready")).is_ok()));
    }
    probe.is_ok()
}
