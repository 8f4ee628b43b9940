//! Holds the permissions of a request's caller, and checks actions against them.

use crate::response_cache::PermissionTest::Allow;
use crate::{Registry, RegistryError};
use registrar_access::{Action, AuthMethod, EffectivePermissions, Grant, Resource, Role};
use registrar_model::{ContentRule, ContextName, NamePattern, SchemaId, Subject};
use std::sync::{Arc, OnceLock};

/// The permissions of one request's caller, and whether they are enforced.
#[derive(Debug)]
pub struct Permissions {
    /// What the caller's grants and the custom policies permit.
    pub effective: Arc<EffectivePermissions>,
    /// Whether most denials are only recorded while the request goes on, as with `report-only`. Some actions, such as
    /// those of administrators, are refused even then.
    pub are_waived: bool,
    /// The first action that was denied during the request. It is recorded even if `report-only` lets the request go
    /// on.
    pub denial: OnceLock<Forbidden>,
    /// The first schema that the request has asked for by id or guid, and that is hidden from the caller.
    pub hidden_id: OnceLock<HiddenId>,
}

/// A schema id that a caller may not read, because it may read no subject that uses the id.
#[derive(Clone, Debug)]
pub struct HiddenId {
    /// The id, in the context of `subject`.
    pub id: SchemaId,
    /// A subject that uses the id.
    pub subject: Subject,
    /// The grant that would let the caller read the id. It is `None` if a policy forbids reading `subject`.
    pub grant: Option<Grant>,
}

/// An action that the caller may not take.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forbidden {
    /// The action that was denied.
    pub action: Action,
    /// The subject, context or registry on which the action was denied, in words. It is `None` for a subject whose name
    /// the caller may not learn.
    pub resource: Option<String>,
    /// The grants that the error message suggests. The first would permit the action, and a second one would suffice to
    /// use an existing schema. The list is empty if a policy forbids the action, or if `resource` is `None`.
    pub grants: Vec<Grant>,
    /// Another context in which the caller may take the action, if it was denied in the default context.
    pub own_context: Option<ContextName>,
}

impl Registry {
    /// Returns a handle that checks every operation against `permissions`. Without this call, everything is permitted.
    #[must_use]
    pub fn with_permissions(self, permissions: Arc<Permissions>) -> Self {
        Self { permissions: Some(permissions), ..self }
    }

    /// Returns the caller's permissions, or `None` if everything is permitted.
    pub fn permissions(&self) -> Option<&Permissions> {
        self.permissions.as_deref()
    }

    /// Refuses an action on a resource that the request names, unless it is permitted or `report-only` waives it.
    pub fn require_permission(&self, action: Action, resource: Resource<'_>) -> Result<(), RegistryError> {
        if self.has_right(action, resource) { Ok(()) } else { self.deny(action, Some(resource)) }
    }

    /// Requires a permission on a subject that the operation has found and the request does not name. The error names
    /// the subject only if the caller may read it.
    pub(crate) fn demand_found(&self, action: Action, subject: &Subject) -> Result<(), RegistryError> {
        let resource = Resource::Subject(subject);
        if self.has_right(action, resource) {
            Ok(())
        } else {
            self.deny(action, self.sees(subject).then_some(resource))
        }
    }

    /// Returns the `error` of a request that an alias has led to `target`. A denial loses the names and the advice that
    /// would tell a caller of a target that it may not read.
    pub fn without_hidden_target(&self, error: RegistryError, target: &Subject) -> RegistryError {
        match error {
            RegistryError::Forbidden(Forbidden { action, .. }) if !self.sees(target) => {
                RegistryError::Forbidden(Forbidden { action, resource: None, grants: Vec::new(), own_context: None })
            }
            other => other,
        }
    }

    /// Requires a permission like [`Registry::require_permission`], but refuses even with `report-only`.
    pub fn insist(&self, action: Action, resource: Resource<'_>) -> Result<(), RegistryError> {
        if self.has_right(action, resource) { Ok(()) } else { Err(self.denial(action, Some(resource))) }
    }

    pub(crate) fn deny(&self, action: Action, resource: Option<Resource<'_>>) -> Result<(), RegistryError> {
        // A principal that manages KEKs can have the DEK of any subject unwrapped under its own subject. One that
        // manages DEKs can make records unreadable for ever.
        let is_waivable = action.role() != Role::Administrator
            && !matches!(action, Action::ReadAudit | Action::ManageKeks | Action::ManageDeks);
        let denial = self.denial(action, resource);
        if is_waivable && self.permissions().is_some_and(|permissions| permissions.are_waived) {
            Ok(())
        } else {
            Err(denial)
        }
    }

    /// Builds the error for a denied action, and records the first denial of the request for the log and the audit.
    pub(crate) fn denial(&self, action: Action, resource: Option<Resource<'_>>) -> RegistryError {
        let grants = resource.map(|resource| self.missing_grants(action, resource)).unwrap_or_default();
        let own_context = resource.and_then(|resource| self.own_context(action, resource));
        let forbidden = Forbidden { action, resource: resource.map(|one| one.to_string()), grants, own_context };
        if let Some(permissions) = self.permissions() {
            permissions.denial.get_or_init(|| forbidden.clone());
        }
        RegistryError::Forbidden(forbidden)
    }

    /// Finds a context in which the caller may do what it was denied in the default context. The error names it, since
    /// a team that has only forgotten its context needs no further grant.
    fn own_context(&self, action: Action, resource: Resource<'_>) -> Option<ContextName> {
        let name = match resource {
            Resource::Subject(subject) if subject.context().is_default() => subject.name(),
            Resource::Context(context) if context.is_default() => "",
            Resource::Registry if matches!(action, Action::UpdateConfig | Action::UpdateMode) => "",
            _ => return None,
        };
        let effective = &self.permissions()?.effective;
        effective.principal.grants.iter().find_map(|grant| {
            let NamePattern::Exactly(context) = &grant.contexts else { return None };
            let context = ContextName::parse_lenient(context).filter(|context| !context.is_default())?;
            effective.allow(action, Resource::of_scope(&Subject::new(context.clone(), name))).then_some(context)
        })
    }

    pub(super) fn missing_grants(&self, action: Action, resource: Resource<'_>) -> Vec<Grant> {
        // No grant overrules a policy that forbids.
        if self.permissions().is_some_and(|all| all.effective.forbid(action, resource)) {
            return Vec::new();
        }
        let all_in = |contexts| vec![Grant { role: action.role(), contexts, subjects: NamePattern::ALL }];
        match resource {
            Resource::Registry => all_in(NamePattern::ALL),
            Resource::Context(context) => all_in(NamePattern::Exactly(context.as_str().to_owned())),
            Resource::Subject(subject) if action == Action::RegisterSchema && !self.sees(subject) => {
                vec![Grant::needed_for(action, subject), Grant::needed_for(Action::ReadSubject, subject)]
            }
            Resource::Subject(subject) => vec![Grant::needed_for(action, subject)],
        }
    }

    /// Whether the caller's permissions allow the action. `report-only` does not change the result.
    pub fn has_right(&self, action: Action, resource: Resource<'_>) -> bool {
        self.permissions().is_none_or(|permissions| self.ask(&permissions.effective, Allow, action, resource))
    }

    pub(super) fn enforced(&self) -> Option<&EffectivePermissions> {
        self.permissions().filter(|permissions| !permissions.are_waived).map(|permissions| &*permissions.effective)
    }

    /// Whether the caller may see a subject in lists and searches: it may read it, or permissions are not enforced.
    pub(crate) fn sees(&self, subject: &Subject) -> bool {
        self.shows(Action::ReadSubject, Resource::Subject(subject))
    }

    pub(crate) fn shows(&self, action: Action, resource: Resource<'_>) -> bool {
        self.enforced().is_none_or(|permissions| self.ask(permissions, Allow, action, resource))
    }

    /// Whether the caller may see a content rule: it can apply to a subject of the caller's grants, or the caller may
    /// change the rules.
    pub(crate) fn sees_rule(&self, rule: &ContentRule) -> bool {
        let Some(permissions) = self.enforced() else { return true };
        self.cache_for_this_caller_only();

        let reaches = |grant: &Grant| rule.subjects.iter().any(|glob| glob.overlaps(&grant.contexts, &grant.subjects));
        rule.subjects.is_empty()
            || permissions.principal.grants.iter().any(reaches)
            || permissions.allow(Action::UpdateConfig, Resource::Registry)
    }

    /// Returns patterns that cover the subjects which the caller may see in a context. A list reads only those.
    pub(crate) fn candidates(&self, context: &ContextName) -> Vec<NamePattern> {
        self.cache_for_this_caller_only();
        self.enforced().map_or_else(|| vec![NamePattern::ALL], |permissions| permissions.candidates(context))
    }

    /// The name of the caller, if it is authenticated.
    pub(crate) fn principal(&self) -> Option<&str> {
        let principal = &self.permissions()?.effective.principal;
        (principal.method() != AuthMethod::Anonymous).then(|| principal.name())
    }
}
