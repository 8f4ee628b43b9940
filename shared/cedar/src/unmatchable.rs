//! Warns about the parts of a valid Cedar policy that no request can match, such as a principal with an impossible
//! name. Cedar's own validation checks the types of entities, but not their names.

use crate::evaluator::{EntityTypes, REGISTRY_ID};
use cedar_policy::{ActionConstraint, EntityUid, Policy};
use registrar_access::{Action, AuthMethod, Principal, Role};
use registrar_model::{ContextName, Subject};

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
        if entity.id().unescaped().parse::<Action>().is_ok_and(|action| action.role() == Role::Administrator) {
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
