//! The routes that read and replace the access policy, and that explain an access decision. They are not in Confluent's
//! API (`docs/security/authorization.md`).

use super::bodies::{PolicyRequest, actions};
use super::keys::key_id;
use super::parameters::{ACTION, GROUP, KEY_ID, PRINCIPAL, RESOURCE};
use crate::auth::policy::grant_texts;
use crate::auth::principal_of;
use crate::protocol::random::random;
use crate::protocol::request_error::RequestError;
use crate::protocol::shape::Shape::Named;
use crate::protocol::warnings;
use crate::service::call::{Call, HandlerOutput, HandlerResult, json};
use crate::service::route::{Route, RouteInfo, Success};
use crate::service::rule::AccessRule;
use registrar_access::{Action, AuthMethod, Grants, Principal, Resource};
use registrar_api as api;
use registrar_api::ErrorCode::{NotFound, PolicyChanged};
use registrar_cedar::Policies;
use registrar_model::Subject;
use registrar_registry::RegistryError;
use registrar_store::{Epoch, PolicyItem};

/// The largest body of `PUT /x/policy`. The policy must fit into one table item, and into a load balancer's response.
const MAX_POLICY_BYTES: usize = 300_000;

pub(crate) static GET: Route = Route::get(
    "/x/policy",
    &get,
    RouteInfo {
        id: "getPolicy",
        rule: AccessRule::Registry(Action::ManagePolicy),
        group: "Access",
        summary: "Read grants and custom policies",
        activity: "reading the policy",
        success: Success::json("The policy in the table, without that of the settings.", Named(api::Policy::NAME)),
    },
)
.no_store();

async fn get(call: Call) -> HandlerResult {
    let PolicyItem { epoch, grants, cedar } = call.registry().store().policy().await?;
    json(&api::Policy { epoch: epoch.number, grants: grant_texts(&grants).map_err(RequestError::Internal)?, cedar })
}

pub(crate) static PUT: Route = Route::put(
    "/x/policy",
    &put,
    RouteInfo {
        id: "updatePolicy",
        rule: AccessRule::Registry(Action::ManagePolicy),
        group: "Access",
        summary: "Replace grants and custom policies",
        activity: "changing the policy",
        success: Success::json("The new policy.", Named(api::Policy::NAME)),
    },
)
.details("A new custom policy that can never apply is refused. A `Warning` header names the parts of the others that cannot match.")
.named_body(api::Policy::NAME, r#"{"grants":{"group:jwt:corp:orders":["developer=orders-*"]}}"#)
.errors(&[PolicyChanged])
.no_store();

async fn put(call: Call) -> HandlerResult {
    let invalid = |why| RequestError::BadRequest(format!("Invalid policy: {why}"));
    if call.body.len() > MAX_POLICY_BYTES {
        return Err(invalid(format!("it has more than {MAX_POLICY_BYTES} bytes")));
    }
    let request: PolicyRequest = call.read_own("updatePolicy.request")?;
    Grants::parse(&request.grants).map_err(invalid)?;
    let warning = if request.cedar.is_empty() {
        None
    } else {
        let policies = Policies::parse(&[("table", &request.cedar)]).map_err(invalid)?;
        if !policies.warnings().is_empty() && !call.registry().is_restoring() {
            // A stored text that this release cannot parse has no policy that could stay.
            let stored = Policies::parse(&[("table", &call.registry().store().policy().await?.cedar)]).ok();
            policies.check_each_applies(stored.as_deref()).map_err(invalid)?;
        }
        warnings::about_policies(policies.warnings())
    };

    let grants = serde_json::to_string(&request.grants).map_err(|error| RequestError::Internal(error.to_string()))?;
    let policy = PolicyItem { epoch: Epoch { number: 0, secret: random()? }, grants, cedar: request.cedar.clone() };
    let epoch = call.registry().set_policy(&policy, request.epoch).await?;
    Ok(HandlerOutput { warning, ..json(&api::Policy { epoch, grants: request.grants, cedar: request.cedar })? })
}

pub(crate) static EXPLAIN: Route = Route::get(
    "/x/explain",
    &explain,
    RouteInfo {
        id: "explain",
        rule: AccessRule::EachFound(Action::ManagePolicy),
        group: "Access",
        summary: "Explain a verdict",
        activity: "explaining a verdict",
        success: Success::json("The verdict with its reasons.", Named(api::Explanation::NAME)),
    },
)
.details("Every principal may ask about itself.")
.query(&[&ACTION, &RESOURCE, &KEY_ID, &PRINCIPAL, &GROUP])
.errors(&[NotFound])
.no_store();

/// Handles `GET /x/explain`: says whether a principal may do an action on a resource, and why. The principal is the
/// caller, unless the query names another one.
async fn explain(call: Call) -> HandlerResult {
    let caller = call.caller.as_ref().ok_or(RequestError::Open)?;
    let other_permissions =
        other_principal(&call).await?.map(|principal| caller.policy.permissions(principal, &call.options().auth));
    let permissions = other_permissions.as_ref().unwrap_or(&caller.permissions);

    let unknown_action =
        |_| RequestError::BadRequest(format!("Query parameter 'action' is not one of {}", actions().join(", ")));
    let action = match call.query.first(&ACTION) {
        Some(name) => name.parse::<Action>().map_err(unknown_action)?,
        None => Action::ReadServer,
    };

    let scope = Subject::parse(&call.query.text(&RESOURCE));
    // An action on a context or on the registry is judged there, also if a subject is named.
    let candidates = [Resource::of_scope(&scope), Resource::Context(scope.context()), Resource::Registry];
    let resource = candidates.into_iter().find(|resource| action.applies_to(*resource));
    let resource =
        resource.ok_or_else(|| RequestError::BadRequest(format!("{} needs a subject as 'resource'", action.name())))?;

    let mut reasons = permissions.explain(action, resource);
    let is_asked_by_name = call.query.first(&KEY_ID).is_none() && other_permissions.is_some();
    if is_asked_by_name && permissions.principal.method() == AuthMethod::Key {
        reasons.push("Roles, groups and attributes of a key count only if its id is named.".to_owned());
    }
    if call.options().auth.only_reports() {
        reasons.push(api::Explanation::REPORT_ONLY.to_owned());
    }

    json(&api::Explanation {
        principal: permissions.principal.name().into(),
        groups: permissions.principal.groups().into(),
        roles: permissions.principal.grants.iter().map(ToString::to_string).collect(),
        allowed: permissions.allow(action, resource),
        reasons,
    })
}

/// Returns the principal that the query of `GET /x/explain` names, which only an administrator may ask about. Returns
/// `None` if the query names no key, principal or group, so that the caller asks about itself.
async fn other_principal(call: &Call) -> Result<Option<Principal>, RequestError> {
    if [&KEY_ID, &PRINCIPAL, &GROUP].iter().all(|parameter| call.query.first(parameter).is_none()) {
        return Ok(None);
    }
    call.registry().require_permission(Action::ManagePolicy, Resource::Registry)?;
    if let Some(id) = call.query.first(&KEY_ID) {
        let key = call.registry().store().access_key(key_id(id)?).await?.ok_or(RegistryError::KeyNotFound)?;
        return principal_of(&key).map(Some).map_err(RequestError::Internal);
    }
    let named = named_principal(&call.query.text(&PRINCIPAL), call.query.all(&GROUP));
    let invalid = "'principal' and each 'group' begin with the same source, such as jwt:";
    named.map(Some).ok_or_else(|| RequestError::BadRequest(invalid.to_owned()))
}

fn named_principal<'a>(name: &str, groups: impl Iterator<Item = &'a str>) -> Option<Principal> {
    let principal = Principal::parse(name)?;
    if principal.method() == AuthMethod::Anonymous {
        return Some(principal);
    }
    let prefix = format!("{}:", principal.method().name());
    let groups: Vec<&str> = groups.map(|group| group.strip_prefix(&prefix)).collect::<Option<_>>()?;
    Some(principal.in_groups(groups))
}
