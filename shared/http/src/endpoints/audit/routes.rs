//! The route that lists audit events. It is not in Confluent's API (`docs/security/audit.md`).

use super::parameters::{EVENT_SUBJECT, FROM, NEWEST_FIRST};
use crate::Limits;
use crate::audit::show_event;
use crate::auth::sealing;
use crate::protocol::cursor;
use crate::protocol::parameters::{CURSOR, LIMIT};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::{List, Named};
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::Action;
use registrar_api as api;
use registrar_model::Subject;
use registrar_store::{EventId, EventRange};

pub(crate) static LIST: Route = Route::get(
    "/x/audit",
    &list,
    RouteInfo {
        id: "listAuditEvents",
        rule: AccessRule::EachFound(Action::ReadAudit),
        group: "Access",
        summary: "List audit events",
        activity: "listing audit events",
        success: Success::json("The events that the caller may read, by time.", List(&Named(api::AuditEvent::NAME))),
    },
)
.details("A page has 100 events by default. It looks at no more than 1,000, so a short page may have a next one.")
.query(&[&EVENT_SUBJECT, &FROM, &NEWEST_FIRST, &LIMIT, &CURSOR])
.no_store();

async fn list(call: Call) -> HandlerResult {
    let backward = call.query.flag(&NEWEST_FIRST);
    let from = call.query.first(&FROM).map(str::parse::<u64>).transpose();
    let from =
        from.map_err(|_| RequestError::BadRequest("Query parameter 'from' is not milliseconds since 1970".to_owned()))?;
    let from = from.map(|millis| EventId::before(millis.saturating_add(backward.into())));
    let after = cursor::read(&call.query, sealing(call.caller.as_ref()), EventId::parse)?.or(from);
    let range = EventRange { subject: call.query.first(&EVENT_SUBJECT).map(Subject::parse), after, backward };
    let (events, next) =
        call.registry().audit_events(range, call.page(Limits { default: 100, max: 1_000 })?.limit).await?;
    Ok(HandlerOutput {
        next: next.map(|id| id.to_string()),
        ..json(&events.iter().map(show_event).collect::<Vec<_>>())?
    })
}
