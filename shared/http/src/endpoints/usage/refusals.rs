//! The route `/x/refusals`, which lists recently refused registrations and lookups.

use super::routes::{USED_SUBJECT, asked_subject};
use crate::protocol::parameters::{Parameter, flag};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::Named;
use crate::refusal_log::MAX_OF_SUBJECT;
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::{Action, Resource};
use registrar_api::{Refusals, RefusedRequest};
use registrar_model::Subject;

static STORED_ONLY: Parameter =
    flag("stored", "Whether only the refusals in the table are listed, without those in the memory of the process.");

pub(crate) static LIST: Route = Route::get(
    "/x/refusals",
    &list,
    RouteInfo {
        id: "listRefusals",
        rule: AccessRule::EachFound(Action::ReadAudit),
        group: "Versions",
        summary: "List the recent refused registrations and lookups of a subject",
        activity: "listing refusals",
        success: Success::json("The refusals.", Named(Refusals::NAME)),
    },
)
.details("It needs `readSubject`, and `registerSchema` or `readAudit`, on the subject, which need not exist. An alias needs them on its target too, and shows the refusals of both.")
.query(&[&USED_SUBJECT, &STORED_ONLY])
.no_store();

async fn list(call: Call) -> HandlerResult {
    let asked = asked_subject(&call)?;
    let store = call.registry().store();
    let mut refusals = refusals_of(&call, &asked).await?;
    if let Some(target) = store.head(&asked).await?.alias().map(|alias| asked.alias_target(alias))
        && target != asked
    {
        refusals.extend(refusals_of(&call, &target).await?);
    }
    // Such an entry names a subject that the caller may not be allowed to know.
    if !call.registry().has_right(Action::ManagePolicy, Resource::Registry) {
        refusals.retain(|refused| !refused.is_fetch());
    }
    refusals.sort_by_key(|one| std::cmp::Reverse(one.ts));
    refusals.truncate(MAX_OF_SUBJECT);
    json(&Refusals { stored: call.options().stores_refusals, alone: call.options().is_alone, refusals })
}

/// Returns the recent refused requests of one subject, if the caller may see them. They come from the table if
/// refusals are stored, and from this process's memory unless the query has `stored=true`.
async fn refusals_of(call: &Call, subject: &Subject) -> Result<Vec<RefusedRequest>, RequestError> {
    check_permissions(call, subject)?;

    let stored_refusals =
        if call.options().stores_refusals { call.registry().store().refusals(subject).await? } else { Vec::new() };
    let mut refusals = Vec::new();
    for (request, count) in stored_refusals {
        let request: RefusedRequest =
            serde_json::from_str(&request).map_err(|error| RequestError::Internal(error.to_string()))?;
        merge(&mut refusals, RefusedRequest { count, ..request }, u64::saturating_add);
    }
    if call.query.flag(&STORED_ONLY) {
        return Ok(refusals);
    }

    // The table may have counted some of these already.
    for request in call.shared.refusals.lock().of(subject) {
        merge(&mut refusals, request, u64::max);
    }
    Ok(refusals)
}

/// Checks that the caller may see a subject's refused requests. That needs `readSubject`, and either `readAudit` or
/// `registerSchema`. If a custom policy forbids `readAudit`, `registerSchema` cannot stand in for it.
fn check_permissions(call: &Call, subject: &Subject) -> Result<(), RequestError> {
    let registry = call.registry();
    let resource = Resource::Subject(subject);
    let is_audit_forbidden =
        registry.permissions().is_some_and(|permissions| permissions.effective.forbid(Action::ReadAudit, resource));
    if is_audit_forbidden {
        registry.insist(Action::ReadAudit, resource)?;
    } else if !registry.has_right(Action::ReadAudit, resource) {
        registry.insist(Action::RegisterSchema, resource)?;
    }
    registry.require_permission(Action::ReadSubject, resource)?;
    Ok(())
}

fn merge(all: &mut Vec<RefusedRequest>, one: RefusedRequest, count: fn(u64, u64) -> u64) {
    match all.iter_mut().find(|known| known.id == one.id) {
        Some(known) => (known.count, known.ts) = (count(known.count, one.count), known.ts.max(one.ts)),
        None => all.push(one),
    }
}
