//! The permissions that a change of associations needs.

use super::request_checks::{ChangeGroup, ValidatedGroup};
use crate::{Registry, RegistryError};
use registrar_access::{Action, Resource};
use registrar_model::Association;

impl Registry {
    /// Refuses a run before any subject is read. `known` are the associations of the resource.
    pub(super) fn demand_associations(
        &self,
        wanted: &ValidatedGroup,
        known: &[Association],
    ) -> Result<(), RegistryError> {
        let is_hidden = |old: &Association| !self.sees(&old.subject);
        for info in wanted.run.infos() {
            let is_kept = |old: &&Association| {
                matches!(wanted.run, ChangeGroup::Upsert(_))
                    && old.association_type == info.association_type
                    && !is_hidden(old)
            };
            let subject =
                info.subject.as_ref().or(known.iter().find(is_kept).map(|old| &old.subject)).unwrap_or(&info.own);
            self.require_permission(Action::ChangeAssociations, Resource::Subject(subject))?;
            if info.schema.is_some() {
                self.require_permission(Action::RegisterSchema, Resource::Subject(subject))?;
            }
        }

        if matches!(wanted.run, ChangeGroup::Delete { must_exist: true, .. })
            && !known.is_empty()
            && known.iter().all(is_hidden)
        {
            return Err(RegistryError::AssociationNotFound(wanted.id.clone().unwrap_or_default()));
        }

        // Responses and refusals reveal all associations of the resource, and a change of one constrains the other.
        for action in [Action::ChangeAssociations, Action::ReadSubject] {
            known.iter().try_for_each(|old| self.demand_found(action, &old.subject))?;
        }
        Ok(())
    }
}
