//! The permission that a route needs. `RouteInfo` has no default for it, so a route without a rule does not compile.

use super::call::Call;
use crate::protocol::parameters::{FORCE_REGISTER, PERMANENT};
use crate::protocol::request_error::RequestError;
use registrar_access::{Action, Resource, Role};
use registrar_model::Subject;
use registrar_registry::{Registry, RegistryError};

/// The permission that is checked before a route's handler runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AccessRule {
    /// The route needs no permission, and no credentials either.
    Public,
    /// The caller needs permission for this action on the whole registry.
    Registry(Action),
    /// The caller needs permission for this action on the context in the path.
    Context(Action),
    /// The caller needs permission for this action on the subject in the path. The query parameters `permanent` and
    /// `force` each need a further permission.
    Subject(Action),
    /// The caller needs permission to register in the subject of the path. A caller that may only read the subject
    /// passes too, and the handler writes nothing for that caller.
    Registration,
    /// The caller needs permission for this action where the setting applies: on the registry, a context or a subject.
    Scope(Action),
    /// The caller only has to authenticate before the handler runs. The path names no subject or context, so the
    /// operation itself checks the permissions, usually this action on each resource that it finds.
    EachFound(Action),
}

impl AccessRule {
    pub(crate) fn action(self) -> Option<Action> {
        match self {
            Self::Public => None,
            Self::Registration => Some(Action::RegisterSchema),
            Self::Registry(action)
            | Self::Context(action)
            | Self::Subject(action)
            | Self::Scope(action)
            | Self::EachFound(action) => Some(action),
        }
    }

    /// Checks that the caller has the permission that this rule names. A registry without authentication has no caller,
    /// and refuses only the management of keys and policies.
    pub(crate) fn check(self, call: &Call) -> Result<(), RequestError> {
        if call.caller.is_none() {
            // An exporter reaches only the operator's destinations, and reveals nothing that an open registry hides.
            let is_about_access =
                |action: Action| action.role() == Role::Administrator && action != Action::ManageExporters;
            let administers = self.action().is_some_and(is_about_access);
            return if administers { Err(RequestError::Open) } else { Ok(()) };
        }

        let registry = call.registry();
        let verdict = match self {
            Self::Public | Self::EachFound(_) => Ok(()),
            Self::Registration if registry.only_reads(&call.subject()) => Ok(()),
            Self::Registration => check_on_subject(call, Action::RegisterSchema),
            Self::Registry(action) => registry.require_permission(action, Resource::Registry),
            Self::Context(action) => {
                registry.require_permission(action, Resource::Context(Subject::parse(call.param("context")).context()))
            }
            Self::Scope(action) => registry.require_permission(action, Resource::of_scope(&call.subject())),
            Self::Subject(action) => check_on_subject(call, action),
        };
        Ok(verdict?)
    }
}

/// Checks the permission for an action on the subject in the path, and the further permissions that the query
/// parameters `permanent` and `force` need.
fn check_on_subject(call: &Call, action: Action) -> Result<(), RegistryError> {
    // `insist` enforces a permission even if access is only reported.
    let require = if action == Action::ManageDeks { Registry::insist } else { Registry::require_permission };
    let require_on_subject = |action| require(call.registry(), action, Resource::Subject(&call.subject()));

    require_on_subject(action)?;
    if call.query.flag(&PERMANENT) {
        require_on_subject(Action::DeletePermanently)?;
    }
    if call.query.flag(&FORCE_REGISTER) {
        require_on_subject(Action::RegisterUnchecked)?;
    }
    Ok(())
}
