//! The verdict: roles and custom policies together.

use crate::{Action, AuthMethod, Grant, Principal, Resource, Role};
use registrar_model::{ContextName, NamePattern};
use std::fmt;

/// The custom policies of a registry, prepared for one principal.
pub trait CustomPolicies: Send + Sync + fmt::Debug {
    /// Judges one action.
    fn evaluate(&self, action: Action, resource: Resource<'_>) -> CustomVerdict;
}

/// What custom policies say, with the names of those that decide.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CustomVerdict {
    /// A `permit` applies, and no `forbid`.
    Permit(Vec<String>),
    /// A `forbid` applies, or a policy cannot be evaluated.
    Forbid(Vec<String>),
    /// No policy applies.
    Silent,
}

/// All that one principal may do.
#[derive(Debug)]
pub struct EffectivePermissions {
    /// The principal, with its roles from all sources.
    pub principal: Principal,
    /// The registry's custom policies, prepared for this principal. `None` if there are none.
    pub own: Option<Box<dyn CustomPolicies>>,
}

impl EffectivePermissions {
    /// Whether a role or a policy permits the action, and no policy forbids it.
    pub fn allow(&self, action: Action, resource: Resource<'_>) -> bool {
        match self.own_verdict(action, resource) {
            CustomVerdict::Permit(_) => true,
            CustomVerdict::Forbid(_) => false,
            CustomVerdict::Silent => self.permitting(action, resource).next().is_some(),
        }
    }

    /// Whether a custom policy forbids the action.
    pub fn forbid(&self, action: Action, resource: Resource<'_>) -> bool {
        matches!(self.own_verdict(action, resource), CustomVerdict::Forbid(_))
    }

    /// The reasons of [`EffectivePermissions::allow`], as sentences.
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

    /// Returns ordered, disjoint patterns for the subjects of a context that the principal may be able to read. Without
    /// custom policies every match is readable. With them, the pattern covers all subjects, and each needs a check.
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

    /// Returns the verdict of the custom policy. It has no say on the actions of administrators, so it can neither lock
    /// them out nor make anyone an administrator. Nor can it permit anything to a request without credentials.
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
