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
use registrar_access::{Action, AuthMethod, EffectivePermissions, Grants, Principal, Resource};
use registrar_api as api;
use registrar_api::ErrorCode::{NotFound, PolicyChanged};
use registrar_cedar::Policies;
use registrar_model::Subject;
use registrar_registry::RegistryError;
use registrar_store::{Epoch, KeyId, KeyItem, PolicyItem};
use std::collections::BTreeSet;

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
    let others = other_principals(&call).await?;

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

    let mut answers = Vec::new();
    for AskedPrincipal { principal, key, remark } in others {
        let mut answer = explanation(&caller.policy.permissions(principal, &call.options().auth), action, resource);
        answer.reasons.extend(remark.map(str::to_owned));
        if key
            .as_ref()
            .and_then(|key| key.expires)
            .is_some_and(|end| call.registry().store().runtime().now_millis() >= end)
        {
            answer.allowed = false;
            answer.reasons = vec!["The key has expired.".to_owned()];
        }
        answers.push((key.map(|key| key.id), answer));
    }

    let mut answer = joined(answers).unwrap_or_else(|| explanation(&caller.permissions, action, resource));
    if call.options().auth.only_reports() {
        answer.reasons.push(api::Explanation::REPORT_ONLY.to_owned());
    }
    json(&answer)
}

fn explanation(
    permissions: &EffectivePermissions,
    action: Action,
    resource: Resource<'_>,
) -> api::Explanation<'static> {
    api::Explanation {
        principal: permissions.principal.name().to_owned().into(),
        groups: permissions.principal.groups().to_vec().into(),
        roles: permissions.principal.grants.iter().map(ToString::to_string).collect(),
        allowed: permissions.allow(action, resource),
        reasons: permissions.explain(action, resource),
        restricted: permissions.might_forbid(action),
    }
}

/// Joins the answers for the keys of one principal, which may do what one of its keys may do. If there are several, each
/// reason names its key. Returns `None` if there is no answer.
fn joined(mut answers: Vec<(Option<KeyId>, api::Explanation<'static>)>) -> Option<api::Explanation<'static>> {
    if answers.len() <= 1 {
        return answers.pop().map(|(_, answer)| answer);
    }

    let mut reasons = Vec::new();
    for (id, answer) in &answers {
        let id = id.map(|id| id.to_string()).unwrap_or_default();
        let verdict = if answer.allowed { "allowed" } else { "not allowed" };
        reasons.push(format!("The key {id} is {verdict}. {}", answer.reasons.join(" ")));
    }
    let groups: BTreeSet<_> = answers.iter().flat_map(|(_, answer)| answer.groups.iter().cloned()).collect();
    let roles: BTreeSet<_> = answers.iter().flat_map(|(_, answer)| answer.roles.iter().cloned()).collect();
    Some(api::Explanation {
        principal: answers[0].1.principal.clone(),
        groups: groups.into_iter().collect(),
        roles: roles.into_iter().collect(),
        allowed: answers.iter().any(|(_, answer)| answer.allowed),
        reasons,
        restricted: answers.iter().any(|(_, answer)| answer.restricted),
    })
}

/// A principal other than the caller that `GET /x/explain` is asked about.
struct AskedPrincipal {
    principal: Principal,
    /// The API key from which the principal has its roles, groups and attributes.
    key: Option<KeyItem>,
    /// A sentence on what the answer leaves out.
    remark: Option<&'static str>,
}

impl AskedPrincipal {
    fn of_key(key: KeyItem) -> Result<Self, RequestError> {
        Ok(Self { principal: principal_of(&key).map_err(RequestError::Internal)?, key: Some(key), remark: None })
    }
}

/// Returns the principal that the query of `GET /x/explain` names, once for each of its API keys if it has any. Only an
/// administrator may ask that. The list is empty if the query names nobody, so that the caller asks about itself.
async fn other_principals(call: &Call) -> Result<Vec<AskedPrincipal>, RequestError> {
    if [&KEY_ID, &PRINCIPAL, &GROUP].iter().all(|parameter| call.query.first(parameter).is_none()) {
        return Ok(Vec::new());
    }
    call.registry().require_permission(Action::ManagePolicy, Resource::Registry)?;
    if let Some(id) = call.query.first(&KEY_ID) {
        let key = call.registry().store().access_key(key_id(id)?).await?.ok_or(RegistryError::KeyNotFound)?;
        return Ok(vec![AskedPrincipal::of_key(key)?]);
    }

    let invalid = "'principal' and each 'group' begin with the same source, as in key:ci or jwt:corp:ann";
    let principal = named_principal(&call.query.text(&PRINCIPAL), call.query.all(&GROUP))
        .ok_or_else(|| RequestError::BadRequest(invalid.to_owned()))?;
    if principal.method() != AuthMethod::Key {
        return Ok(vec![AskedPrincipal { principal, key: None, remark: None }]);
    }
    if call.query.first(&GROUP).is_some() {
        let remark = Some("Groups are named, so the roles, groups and attributes of existing keys do not count.");
        return Ok(vec![AskedPrincipal { principal, key: None, remark }]);
    }

    let mut keys = call.registry().store().access_keys().await?;
    keys.retain(|(key, _)| principal.name().strip_prefix("key:") == Some(&key.principal));
    if keys.is_empty() {
        let remark = Some("No key has this name. This is the answer for a new key without roles or groups.");
        return Ok(vec![AskedPrincipal { principal, key: None, remark }]);
    }
    keys.into_iter().map(|(key, _)| AskedPrincipal::of_key(key)).collect()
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
