//! Enforces the settings that restrict only new versions: strict subject names, allowed schema types and required
//! approval. A producer that registers an existing schema is not affected.

use crate::{DraftError, InvalidSchema, Registry, RegistryError};
use registrar_access::{Action, Resource};
use registrar_model::{SchemaType, Subject};

impl Registry {
    /// With `REGISTRAR_STRICT_SUBJECT_NAMES`, refuses a subject or context name outside the characters and length that
    /// Kafka allows for topics.
    pub(crate) fn check_strict_name(&self, subject: &Subject) -> Result<(), RegistryError> {
        if self.settings.strict_subject_names && !subject.is_strict() {
            return Err(RegistryError::NameNotStrict(subject.clone()));
        }
        Ok(())
    }

    /// Refuses a new schema whose type `REGISTRAR_SCHEMA_TYPES` does not list.
    pub(crate) fn check_type_enabled(&self, schema_type: SchemaType) -> Result<(), RegistryError> {
        if !self.settings.schema_types.contains(&schema_type) {
            return Err(InvalidSchema::TypeSwitchedOff(schema_type).into());
        }
        Ok(())
    }

    /// Refuses a new version from a caller who may not approve drafts, if the settings require approval. It runs after
    /// the checks of the schema, so that a dry run tells an author of those faults first.
    pub(super) fn check_approval(&self, subject: &Subject) -> Result<(), RegistryError> {
        if self.pending.as_ref().is_some_and(|pending| pending.by_permitted_writer) {
            return Ok(());
        }
        if self.settings.require_approval
            && self.require_permission(Action::ApproveDraft, Resource::Subject(subject)).is_err()
        {
            return Err(DraftError::ApprovalRequired(subject.clone()).into());
        }
        Ok(())
    }

    /// Refuses to undelete or re-enable a version for a caller who may not approve drafts, if the settings require
    /// approval. No draft can ask for such a change.
    pub(crate) fn check_approval_of_return(&self, subject: &Subject) -> Result<(), RegistryError> {
        if self.settings.require_approval {
            self.require_permission(Action::ApproveDraft, Resource::Subject(subject))
        } else {
            Ok(())
        }
    }
}
