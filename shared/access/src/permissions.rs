//! Decides whether a principal may perform an action, from its roles and the custom Cedar policies together.

use crate::{Action, AuthMethod, Grant, Principal, Resource, Role};
use registrar_model::{ContextName, NamePattern};
use std::fmt;

/// The custom policies of a registry, prepared for one principal.
pub trait CustomPolicies: Send + Sync + fmt::Debug {
    /// Returns whether the custom policies permit or forbid the principal's `action` on `resource`, or say nothing
    /// about it.
    fn evaluate(&self, action: Action, resource: Resource<'_>) -> CustomVerdict;

    /// Returns whether a `permit` policy names this principal and `action`, whatever its resource and conditions are.
    fn might_permit(&self, action: Action) -> bool;

    /// Returns whether a `forbid` policy names this principal and `action`, whatever its resource and conditions are.
    fn might_forbid(&self, action: Action) -> bool;
}

/// The decision of the custom Cedar policies on one action, with the names of the policies that have decided it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CustomVerdict {
    /// The named `permit` policies match the action, and no `forbid` policy does.
    Permit(Vec<String>),
    /// The named `forbid` policies match the action. If a policy cannot be evaluated, the list has the reason instead.
    Forbid(Vec<String>),
    /// No custom policy matches the action, so the principal's roles decide.
    Silent,
}

/// The roles and the custom policies that together decide what one principal may do.
#[derive(Debug)]
pub struct EffectivePermissions {
    /// The principal, with its roles from all sources.
    pub principal: Principal,
    /// The registry's custom policies, prepared for this principal. `None` if there are none.
    pub own: Option<Box<dyn CustomPolicies>>,
}

impl EffectivePermissions {
    /// Whether a role or a custom policy permits the action, and no custom policy forbids it. Custom policies are
    /// ignored for the actions that need the role administrator, and they permit nothing to a request without
    /// credentials.
    pub fn allow(&self, action: Action, resource: Resource<'_>) -> bool {
        match self.own_verdict(action, resource) {
            CustomVerdict::Permit(_) => true,
            CustomVerdict::Forbid(_) => false,
            CustomVerdict::Silent => self.permitting(action, resource).next().is_some(),
        }
    }

    /// Whether a custom policy forbids the action on the resource. It is never true for an action that needs the role
    /// administrator.
    pub fn forbid(&self, action: Action, resource: Resource<'_>) -> bool {
        matches!(self.own_verdict(action, resource), CustomVerdict::Forbid(_))
    }

    /// Whether a custom policy may forbid the action on some resources.
    pub fn might_forbid(&self, action: Action) -> bool {
        action.role() != Role::Administrator && self.own.as_ref().is_some_and(|own| own.might_forbid(action))
    }

    /// Whether a custom policy permits the action on the resource, whatever the principal's roles are.
    pub fn permit(&self, action: Action, resource: Resource<'_>) -> bool {
        matches!(self.own_verdict(action, resource), CustomVerdict::Permit(_))
    }

    /// Returns the reasons for the result of [`EffectivePermissions::allow`] as sentences, such as "The role viewer
    /// permits it."
    pub fn explain(&self, action: Action, resource: Resource<'_>) -> Vec<String> {
        let mut reasons: Vec<_> =
            self.permitting(action, resource).map(|grant| format!("The role {grant} permits it.")).collect();
        match self.own_verdict(action, resource) {
            CustomVerdict::Permit(names) => {
                reasons.extend(names.iter().map(|name| format!("The policy {name} permits it.")));
            }
            CustomVerdict::Forbid(names) => {
                reasons.extend(names.iter().map(|name| format!("The policy {name} forbids it.")));
            }
            CustomVerdict::Silent if reasons.is_empty() => {
                reasons.push(format!(
                    "No role or policy permits it. The role {} for {resource} would.",
                    action.role().name()
                ));
            }
            CustomVerdict::Silent => {}
        }
        reasons
    }

    /// Returns sorted, disjoint name patterns that cover the subjects of `context` which the principal may read.
    /// Without custom policies, every matching subject is readable. With them, one pattern covers all subjects, and
    /// each subject needs its own check.
    pub fn candidates(&self, context: &ContextName) -> Vec<NamePattern> {
        if self.own.is_some() {
            return vec![NamePattern::ALL];
        }
        let grants = self.principal.grants.iter().filter(|grant| grant.contexts.matches(context.as_str()));
        NamePattern::disjoint(grants.map(|grant| grant.subjects.clone()).collect())
    }

    fn permitting(&self, action: Action, resource: Resource<'_>) -> impl Iterator<Item = &Grant> {
        self.principal.grants.iter().filter(move |grant| grant.permits(action, resource))
    }

    /// Returns the decision of the custom policies on an action. They have no say on the actions that need the role
    /// administrator, so they can neither lock administrators out nor make anyone an administrator. Nor can they permit
    /// anything to a request without credentials.
    fn own_verdict(&self, action: Action, resource: Resource<'_>) -> CustomVerdict {
        let Some(policy) = &self.own else { return CustomVerdict::Silent };
        if action.role() == Role::Administrator {
            return CustomVerdict::Silent;
        }

        match policy.evaluate(action, resource) {
            CustomVerdict::Permit(_) if self.principal.method() == AuthMethod::Anonymous => CustomVerdict::Silent,
            verdict => verdict,
        }
    }
}
