//! Finds the parts of a valid Cedar policy that no request can match, such as a principal with an impossible
//! name. Cedar's own validation checks the types of entities, but not their names. It also proves that a
//! policy which needs such a part never applies.

use crate::evaluator::{EntityTypes, REGISTRY_ID};
use cedar_policy::{ActionConstraint, EntityUid, Policy};
use registrar_access::{Action, AuthMethod, Principal, Role};
use registrar_model::{ContextName, Subject};
use serde_json::Value;

/// Returns warnings about three kinds of parts of a valid policy that no request can match: an entity with an
/// impossible name, an action that only administrators have, and a comparison that expects a context in a subject's
/// name.
pub(crate) fn warnings(policy: &Policy, types: &EntityTypes) -> Vec<String> {
    let mut faults = Vec::new();
    for entity in policy.entity_literals() {
        if let Some(why) = name_fault(&entity, types) {
            faults.push((entity, why));
        }
    }

    let actions = match policy.action_constraint() {
        ActionConstraint::Any => Vec::new(),
        ActionConstraint::Eq(action) => vec![action],
        ActionConstraint::In(actions) => actions,
    };
    for entity in actions {
        if is_administrative(&entity) {
            faults.push((entity, "this action depends on the role administrator alone"));
        }
    }

    let id = policy.id();
    let mut warnings: Vec<_> = faults
        .iter()
        .map(|(entity, why)| format!("for policy `{id}`, `{entity}` cannot match, because {why}"))
        .collect();
    if expects_context_in_name(&policy.to_string()) {
        warnings.push(format!(
            "for policy `{id}`, a text that begins with :. cannot match, because the attribute name lacks the context; \
             select a context as in `resource in Context::\".prod\"`, in double quotes"
        ));
    }
    warnings
}

fn is_administrative(action: &EntityUid) -> bool {
    action.id().unescaped().parse::<Action>().is_ok_and(|action| action.role() == Role::Administrator)
}

/// Whether a policy needs a part that no request can match. Such a part within `unless`, or beside an alternative that
/// can match, leaves the policy in effect. `policy` is in Cedar's JSON form.
pub(crate) fn never_applies(policy: &Value, types: &EntityTypes) -> bool {
    let is_closed_scope = |variable: &str| {
        let scope = policy[variable].get("in").unwrap_or(&policy[variable]);
        match scope["entities"].as_array() {
            Some(entities) => entities.iter().all(|entity| is_impossible(entity, types)),
            None => is_impossible(&scope["entity"], types),
        }
    };
    let mut conditions = policy["conditions"].as_array().into_iter().flatten();

    ["principal", "action", "resource"].into_iter().any(is_closed_scope)
        || conditions.any(|condition| condition["kind"] == "when" && is_false(&condition["body"], types))
}

/// Whether an expression in Cedar's JSON form is false for every request.
fn is_false(expression: &Value, types: &EntityTypes) -> bool {
    let Some((operator, operands)) = expression.as_object().and_then(|members| members.iter().next()) else {
        return false;
    };
    let left = &operands["left"];
    let right = &operands["right"];
    let is_name_in_context = |name: &Value, text: &Value| {
        is_resource_name(name) && text["Value"].as_str().is_some_and(|text| text.starts_with(":."))
    };

    match operator.as_str() {
        "&&" => is_false(left, types) || is_false(right, types),
        "||" => is_false(left, types) && is_false(right, types),
        "==" => [(left, right), (right, left)]
            .into_iter()
            .any(|(one, other)| is_impossible(&one["Value"], types) || is_name_in_context(one, other)),
        "in" => has_only_impossible(right, types),
        "is" => has_only_impossible(&operands["in"], types),
        "like" => is_resource_name(left) && literal_start(&operands["pattern"]).starts_with(":."),
        _ => false,
    }
}

fn is_resource_name(expression: &Value) -> bool {
    expression["."]["left"]["Var"] == "resource" && expression["."]["attr"] == "name"
}

/// Returns the characters of a `like` pattern before its first wildcard.
fn literal_start(pattern: &Value) -> String {
    pattern.as_array().into_iter().flatten().map_while(|part| part["Literal"].as_str()).collect()
}

/// Whether an expression is an entity that no request has, or a set of such entities.
fn has_only_impossible(expression: &Value, types: &EntityTypes) -> bool {
    match expression["Set"].as_array() {
        Some(members) => members.iter().all(|member| is_impossible(&member["Value"], types)),
        None => is_impossible(&expression["Value"], types),
    }
}

/// Whether a JSON value names an entity that is in no request which the custom policies decide.
fn is_impossible(entity: &Value, types: &EntityTypes) -> bool {
    EntityUid::from_json(entity.clone()).is_ok_and(|entity| {
        name_fault(&entity, types).is_some()
            || (entity.type_name().basename() == "Action" && is_administrative(&entity))
    })
}

/// Whether a policy compares `resource.name`, by `like` or `==`, with a string that begins with a context (`:.`).
/// Comments are ignored.
fn expects_context_in_name(policy: &str) -> bool {
    let code = policy.lines().map(|line| line.split_once("//").map_or(line, |(code, _)| code));
    let without_spaces: String = code.flat_map(str::split_whitespace).collect();
    ["like", "=="].iter().any(|operator| without_spaces.contains(&format!("resource.name{operator}\":.")))
}

fn name_fault(entity: &EntityUid, types: &EntityTypes) -> Option<&'static str> {
    let kind = entity.type_name();
    let name = entity.id().unescaped();
    // A wildcard certificate has a star within its name.
    let is_certificate = AuthMethod::of(name) == Some(AuthMethod::Cert);
    if *kind == types.subject && name.contains('*') {
        Some(
            "a * is no pattern here; select a context as in `resource in Context::\".prod\"` (with ==, it covers no \
             subject), and names, which lack the context, as in `resource.name like \"pay-*\"`, in double quotes",
        )
    } else if name.ends_with('*') || (name.contains('*') && !is_certificate) {
        Some("a * is no pattern here; compare the attribute `name` with `like`")
    } else if *kind == types.principal && Principal::parse(name).is_none_or(|parsed| !is_issued_as(&parsed, name)) {
        Some("a principal begins with its source, as in key:NAME or jwt:ISSUER:NAME")
    } else if *kind == types.group && !is_group(name) {
        Some("a group is written as key:NAME, jwt:ISSUER:NAME, proxy:NAME or authorizer:NAME")
    } else if *kind == types.registry && name != REGISTRY_ID {
        Some("the only one is called registry")
    } else if *kind == types.context {
        context_fault(name)
    } else if *kind == types.subject {
        Subject::spelling_fault(name)
    } else {
        None
    }
}

/// Whether `name` has the form that authentication gives to the names of `principal`'s method. A name from a token
/// includes its issuer, and a name from IAM is an ARN, so both need a second colon.
fn is_issued_as(principal: &Principal, name: &str) -> bool {
    match principal.method() {
        AuthMethod::Jwt | AuthMethod::Iam => name.matches(':').count() > 1,
        _ => principal.name() == name,
    }
}

fn is_group(name: &str) -> bool {
    let Some(parsed) = Principal::parse(name) else { return false };
    let has_groups =
        matches!(parsed.method(), AuthMethod::Key | AuthMethod::Jwt | AuthMethod::Proxy | AuthMethod::Authorizer);
    has_groups && is_issued_as(&parsed, name)
}

fn context_fault(name: &str) -> Option<&'static str> {
    match ContextName::parse(name) {
        None => Some("a context is written with its dot and without colons, as in .prod, and the default one as a dot"),
        Some(context) if context.is_global() => {
            Some("the scope .__GLOBAL has no subjects, and its settings belong to the Registry")
        }
        Some(_) => None,
    }
}
