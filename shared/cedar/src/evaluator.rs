//! Evaluates the custom Cedar policies for a request. It converts the principal, action and resource to Cedar entities,
//! and Cedar's response to a decision.

use crate::{Policies, depth};
use cedar_policy::{
    ActionConstraint, AuthorizationError, Authorizer, Context, Decision, Effect, Entities, Entity, EntityId,
    EntityTypeName, EntityUid, EvaluationError, Policy, PrincipalConstraint, Request, Response, RestrictedExpression,
};
use registrar_access::{Action, CustomPolicies, CustomVerdict, Principal, Resource};
use registrar_model::ContextName;
use std::error::Error;
use std::sync::Arc;

type Fallible<T> = Result<T, Box<dyn Error>>;

/// The id of the only Cedar entity of the type `Registry`.
pub(crate) const REGISTRY_ID: &str = "registry";

/// The names of the entity types in registrar's Cedar schema.
#[derive(Debug)]
pub(crate) struct EntityTypes {
    action: EntityTypeName,
    pub(crate) principal: EntityTypeName,
    pub(crate) group: EntityTypeName,
    pub(crate) registry: EntityTypeName,
    pub(crate) context: EntityTypeName,
    pub(crate) subject: EntityTypeName,
}

impl EntityTypes {
    pub(crate) fn new() -> Fallible<Self> {
        Ok(Self {
            action: "Action".parse()?,
            principal: "Principal".parse()?,
            group: "Group".parse()?,
            registry: "Registry".parse()?,
            context: "Context".parse()?,
            subject: "Subject".parse()?,
        })
    }

    /// Returns the Cedar entity for the registry, a context or a subject. Its parents are all that enclose it: a
    /// subject has both its context and the registry.
    fn entity(&self, resource: Resource<'_>) -> Fallible<Entity> {
        let registry = uid(&self.registry, REGISTRY_ID);
        let context = |name: &ContextName| uid(&self.context, name.as_str());
        Ok(match resource {
            Resource::Registry => Entity::with_uid(registry),
            Resource::Context(name) => {
                Entity::new_with_tags(context(name), [text("name", name.as_str())], [registry], [])?
            }
            Resource::Subject(subject) => {
                let attributes = [text("name", subject.name()), text("contextName", subject.context().as_str())];
                Entity::new_with_tags(
                    uid(&self.subject, &subject.to_string()),
                    attributes,
                    [context(subject.context()), registry],
                    [],
                )?
            }
        })
    }
}

fn uid(of: &EntityTypeName, id: &str) -> EntityUid {
    EntityUid::from_type_name_and_id(of.clone(), EntityId::new(id))
}

fn text(name: &str, value: &str) -> (String, RestrictedExpression) {
    (name.to_owned(), RestrictedExpression::new_string(value.to_owned()))
}

#[derive(Debug)]
pub(crate) struct PolicyEvaluator {
    policies: Arc<Policies>,
    principal: Entity,
    groups: Vec<EntityUid>,
}

impl PolicyEvaluator {
    pub(crate) fn new(policies: Arc<Policies>, principal: &Principal) -> Fallible<Self> {
        let groups: Vec<_> = principal.groups().iter().map(|group| uid(&policies.types.group, group)).collect();
        let principal = Entity::new_with_tags(
            uid(&policies.types.principal, principal.name()),
            [text("name", principal.name()), text("method", principal.method().name())],
            groups.clone(),
            principal.attributes.iter().map(|(name, value)| text(name, value)),
        )?;
        Ok(Self { policies, principal, groups })
    }

    /// Returns whether a policy with this effect names the principal and `action`.
    fn has_policy(&self, effect: Effect, action: Action) -> bool {
        let action = uid(&self.policies.types.action, action.name());
        let names_action = |policy: &Policy| match policy.action_constraint() {
            ActionConstraint::Any => true,
            ActionConstraint::Eq(named) => named == action,
            ActionConstraint::In(named) => named.contains(&action),
        };
        let names_principal = |policy: &Policy| match policy.principal_constraint() {
            PrincipalConstraint::Any | PrincipalConstraint::Is(_) => true,
            PrincipalConstraint::Eq(named) | PrincipalConstraint::In(named) | PrincipalConstraint::IsIn(_, named) => {
                named == self.principal.uid() || self.groups.contains(&named)
            }
        };
        let mut policies = self.policies.set.policies().filter(|policy| policy.effect() == effect);
        policies.any(|policy| names_action(policy) && names_principal(policy))
    }

    fn ask(&self, action: Action, resource: Resource<'_>) -> Fallible<Response> {
        let Policies { set, types, .. } = &*self.policies;
        let resource = types.entity(resource)?;
        let request = Request::new(
            self.principal.uid(),
            uid(&types.action, action.name()),
            resource.uid(),
            Context::empty(),
            None,
        )?;
        let entities = Entities::from_entities([self.principal.clone(), resource], None)?;

        let authorize = || Authorizer::new().is_authorized(&request, set, &entities);
        let mut response = authorize();
        // A new stack for every request would be slow, and how deep the caller's reaches depends on the build.
        if response.diagnostics().errors().any(is_out_of_stack) {
            response = stacker::grow(depth::STACK_BYTES, authorize);
        }

        // Cedar would skip such a policy, and it may be a `forbid`.
        let failed = response.diagnostics().errors().next().map(ToString::to_string);
        failed.map_or(Ok(response), |error| Err(error.into()))
    }
}

/// Returns whether Cedar has stopped evaluating a policy because little stack was left.
fn is_out_of_stack(AuthorizationError::PolicyEvaluationError(error): &AuthorizationError) -> bool {
    matches!(error.inner(), EvaluationError::RecursionLimit(_))
}

impl CustomPolicies for PolicyEvaluator {
    fn evaluate(&self, action: Action, resource: Resource<'_>) -> CustomVerdict {
        let response = match self.ask(action, resource) {
            Ok(response) => response,
            Err(error) => return InvalidPolicies(error.to_string()).evaluate(action, resource),
        };
        let mut names: Vec<String> = response.diagnostics().reason().map(ToString::to_string).collect();
        names.sort();
        match response.decision() {
            Decision::Allow => CustomVerdict::Permit(names),
            Decision::Deny if names.is_empty() => CustomVerdict::Silent,
            Decision::Deny => CustomVerdict::Forbid(names),
        }
    }

    fn might_permit(&self, action: Action) -> bool {
        self.has_policy(Effect::Permit, action)
    }

    fn might_forbid(&self, action: Action) -> bool {
        self.has_policy(Effect::Forbid, action)
    }
}

/// Stands in for custom policies that cannot be evaluated, and holds the reason. It forbids every action about which it
/// is asked.
#[derive(Debug)]
pub struct InvalidPolicies(pub String);

impl CustomPolicies for InvalidPolicies {
    fn evaluate(&self, _: Action, _: Resource<'_>) -> CustomVerdict {
        CustomVerdict::Forbid(vec![format!("that cannot be evaluated ({})", self.0)])
    }

    fn might_permit(&self, _: Action) -> bool {
        false
    }

    fn might_forbid(&self, _: Action) -> bool {
        true
    }
}
