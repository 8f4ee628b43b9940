//! Checks the permissions that a caller needs to change the associations between a topic and its subjects.

use super::request_checks::{ChangeGroup, RequestedAssociation, ValidatedGroup};
use crate::{Registry, RegistryError};
use registrar_access::{Action, Resource};
use registrar_model::{Association, Subject};

impl Registry {
    /// Refuses a group of changes if the caller lacks a permission on a subject that it names, or on the subject of one
    /// of the `existing` associations of the resource. This runs before any subject is read.
    pub(super) fn demand_associations(
        &self,
        group: &ValidatedGroup,
        existing: &[Association],
    ) -> Result<(), RegistryError> {
        let is_hidden = |old: &Association| !self.sees(&old.subject);
        for requested in group.changes.requests() {
            let subject = self.subject_to_authorize(group, requested, existing);
            self.require_permission(Action::ChangeAssociations, Resource::Subject(subject))?;
            if requested.schema.is_some() {
                self.require_permission(Action::RegisterSchema, Resource::Subject(subject))?;
            }
        }

        // A delete must not reveal that a resource exists if all its subjects are hidden from the caller.
        let must_exist = matches!(group.changes, ChangeGroup::Delete { must_exist: true, .. });
        if must_exist && !existing.is_empty() && existing.iter().all(is_hidden) {
            return Err(RegistryError::AssociationNotFound(group.id.clone().unwrap_or_default()));
        }

        // Responses and refusals reveal all associations of the resource, and a change of one constrains the other.
        for action in [Action::ChangeAssociations, Action::ReadSubject] {
            existing.iter().try_for_each(|old| self.demand_found(action, &old.subject))?;
        }
        Ok(())
    }

    /// Returns the subject that the request names. If it names none, an upsert keeps the subject of the existing
    /// association, provided that the caller sees it. Otherwise the resource's default subject is meant.
    fn subject_to_authorize<'a>(
        &self,
        group: &ValidatedGroup,
        requested: &'a RequestedAssociation,
        existing: &'a [Association],
    ) -> &'a Subject {
        let is_upsert = matches!(group.changes, ChangeGroup::Upsert(_));
        let upserted = existing
            .iter()
            .find(|old| is_upsert && old.association_type == requested.association_type && self.sees(&old.subject));
        match (&requested.subject, upserted) {
            (Some(subject), _) => subject,
            (None, Some(association)) => &association.subject,
            (None, None) => &requested.default_subject,
        }
    }
}
