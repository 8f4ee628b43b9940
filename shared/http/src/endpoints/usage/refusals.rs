//! The route `/x/refusals`, which lists recently refused registrations and lookups.

use crate::protocol::parameters::{Parameter, flag, text};
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::Named;
use crate::refusal_log::MAX_OF_SUBJECT;
use crate::service::call::{Call, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::{Action, AuthMethod, Principal, Resource};
use registrar_api::{Refusals, RefusedRequest};
use registrar_model::Subject;
use std::collections::BTreeMap;

/// The most refusals that the list for all subjects has.
const MAX_OF_ALL: usize = 1_000;
/// The most stored refusals that are read for that list.
const MAX_READ: usize = 3_000;

static REFUSING_SUBJECT: Parameter = text("subject", "The subject; all that the caller may read if absent.");

static STORED_ONLY: Parameter =
    flag("stored", "Whether only the refusals in the table are listed, without those in the memory of the process.");

static OWN_ONLY: Parameter =
    flag("own", "Whether only the caller's own requests are listed, which needs only `readSubject`.");

pub(crate) static LIST: Route = Route::get(
    "/x/refusals",
    &list,
    RouteInfo {
        id: "listRefusals",
        rule: AccessRule::EachFound(Action::ReadAudit),
        group: "Versions",
        summary: "List the recent refused registrations and lookups",
        activity: "listing refusals",
        success: Success::json("The refusals.", Named(Refusals::NAME)),
    },
)
.details("It needs `readSubject`, and `registerSchema` or `readAudit`, on the subject, which need not exist. An alias needs them on its target too, and shows the refusals of both. A caller with only `readSubject` gets its own refusals, if it has any.")
.query(&[&REFUSING_SUBJECT, &STORED_ONLY, &OWN_ONLY])
.example_query("subject=orders-value")
.no_store();

async fn list(call: Call) -> HandlerResult {
    match call.query.first(&REFUSING_SUBJECT).map(Subject::parse) {
        Some(subject) => list_of_subject(call, subject).await,
        None => list_of_all(call).await,
    }
}

/// Lists the refusals of all subjects without their schemas, as far as the caller could list them for each subject.
async fn list_of_all(call: Call) -> HandlerResult {
    let mut found = BTreeMap::<Subject, Vec<RefusedRequest>>::new();
    let mut is_whole = true;
    if call.options().stores_refusals {
        let mut stored = Vec::new();
        let keep = |subject, request: &str, count| {
            let request =
                serde_json::from_str(request).map(|request| RefusedRequest { count, ..without_schema(&request) });
            stored.push((subject, request));
        };
        is_whole = call.registry().store().visit_refusals(MAX_READ, keep).await?;
        for (subject, request) in stored {
            let request = request.map_err(|error| RequestError::Internal(error.to_string()))?;
            merge(found.entry(subject).or_default(), request, u64::saturating_add);
        }
    }
    if !call.query.flag(&STORED_ONLY) {
        for (subject, request) in call.shared.refusals.lock().all() {
            merge(found.entry(subject.clone()).or_default(), without_schema(request), u64::max);
        }
    }

    let own = call.query.flag(&OWN_ONLY);
    let mut refusals = Vec::new();
    for (subject, mut requests) in found {
        if !call.registry().has_right(Action::ReadSubject, Resource::Subject(&subject)) {
            continue;
        }
        keep_visible(&call, &mut requests, own || lacking_right(&call, &subject).is_some());
        refusals.extend(requests.into_iter().map(|one| RefusedRequest { subject: Some(subject.to_string()), ..one }));
    }

    refusals.sort_by_key(|one| std::cmp::Reverse(one.ts));
    let partial = !is_whole || refusals.len() > MAX_OF_ALL;
    refusals.truncate(MAX_OF_ALL);
    json(&Refusals { stored: call.options().stores_refusals, alone: call.options().is_alone, own, partial, refusals })
}

fn without_schema(request: &RefusedRequest) -> RefusedRequest {
    RefusedRequest { schema: None, schema_type: None, references: Vec::new(), ..request.clone() }
}

/// Removes the refusals that are hidden from the caller. With `only_own`, those of other principals are.
fn keep_visible(call: &Call, refusals: &mut Vec<RefusedRequest>, only_own: bool) {
    // Such an entry names a subject that the caller may not be allowed to know.
    if !call.registry().has_right(Action::ManagePolicy, Resource::Registry) {
        refusals.retain(|refused| !refused.is_fetch());
    }
    if only_own {
        let caller = call.registry().permissions().map(|permissions| &permissions.effective.principal);
        let name = caller.filter(|caller| caller.method() != AuthMethod::Anonymous).map(Principal::name);
        refusals.retain(|refused| Some(refused.principal.as_str()) == name);
    }
}

async fn list_of_subject(call: Call, asked: Subject) -> HandlerResult {
    let registry = call.registry();
    let target = registry.store().head(&asked).await?.alias().map(|alias| asked.alias_target(alias));
    let subjects: Vec<_> = [&asked].into_iter().chain(target.as_ref().filter(|target| **target != asked)).collect();

    let mut refusals = Vec::new();
    for subject in &subjects {
        refusals.extend(refusals_of(&call, subject).await?);
    }

    let lacking = subjects.iter().find_map(|subject| Some((lacking_right(&call, subject)?, *subject)));
    let own = lacking.is_some() || call.query.flag(&OWN_ONLY);
    keep_visible(&call, &mut refusals, own);
    // An empty list would read as if nobody had been refused.
    if let Some((action, subject)) = lacking.filter(|_| refusals.is_empty() && !call.query.flag(&OWN_ONLY)) {
        registry.insist(action, Resource::Subject(subject))?;
    }
    for subject in subjects {
        registry.require_permission(Action::ReadSubject, Resource::Subject(subject))?;
    }

    refusals.sort_by_key(|one| std::cmp::Reverse(one.ts));
    refusals.truncate(MAX_OF_SUBJECT);
    json(&Refusals {
        stored: call.options().stores_refusals,
        alone: call.options().is_alone,
        own,
        partial: false,
        refusals,
    })
}

/// Returns the recent refused requests of one subject. They come from the table if
/// refusals are stored, and from this process's memory unless the query has `stored=true`.
async fn refusals_of(call: &Call, subject: &Subject) -> Result<Vec<RefusedRequest>, RequestError> {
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

/// Returns the permission that the caller lacks to see the refused requests of others in a subject. They need either
/// `readAudit` or `registerSchema`. If a custom policy forbids `readAudit`, `registerSchema` cannot stand in for it.
fn lacking_right(call: &Call, subject: &Subject) -> Option<Action> {
    let registry = call.registry();
    let resource = Resource::Subject(subject);
    if registry.permissions().is_some_and(|permissions| permissions.effective.forbid(Action::ReadAudit, resource)) {
        return Some(Action::ReadAudit);
    }
    let may_see =
        [Action::ReadAudit, Action::RegisterSchema].into_iter().any(|action| registry.has_right(action, resource));
    (!may_see).then_some(Action::RegisterSchema)
}

fn merge(all: &mut Vec<RefusedRequest>, one: RefusedRequest, count: fn(u64, u64) -> u64) {
    match all.iter_mut().find(|known| known.id == one.id) {
        Some(known) => (known.count, known.ts) = (count(known.count, one.count), known.ts.max(one.ts)),
        None => all.push(one),
    }
}
