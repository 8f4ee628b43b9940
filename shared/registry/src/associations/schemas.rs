//! Registers the schemas that come with a request to associate a topic with subjects. They are registered in the
//! ordinary way, before the association is stored.
//!
//! The two steps are not one transaction: a schema has its own ids, references and chunks, and one request may bring
//! two. If a process dies after the first, a version exists without its association, as if it had been registered
//! alone. The same request finds the version and creates the association. An association that existed keeps its old
//! time of update.

use super::projection::{Projection, ResourceState, SchemaTask, SubjectRequirement};
use crate::retry::{Abort, restart_unless};
use crate::{RegisterOptions, RegisterPurpose, Registered, Registry, RegistryError};
use registrar_model::{AssociationType, Subject};
use std::collections::BTreeMap;

/// The results of registering the schemas that came with associations, by association type (key or value).
pub(super) type RegisteredSchemas = BTreeMap<AssociationType, Registered>;

impl Registry {
    /// Registers the schemas that came with the associations, except those that an earlier attempt has put into
    /// `registered_schemas`. If that writes a new version, the subjects that were read are outdated, so it returns
    /// `Abort::Conflict` to restart the operation.
    pub(super) async fn register_schemas(
        &self,
        projection: &mut Projection<'_>,
        resource_state: &ResourceState,
        registered_schemas: &mut RegisteredSchemas,
        dry_run: bool,
    ) -> Result<(), Abort> {
        let mut has_written = false;
        for task in std::mem::take(&mut projection.tasks) {
            if let Some(registered) = registered_schemas.get(&task.association_type) {
                if task.requirement == SubjectRequirement::HasNoOther
                    && !is_only_version(resource_state, &task.subject, registered)
                {
                    return Err(other_schemas_error().into());
                }
                if task.requirement == SubjectRequirement::AcceptsSchema && registered.is_new {
                    projection.touch(task.association_type);
                }
                continue;
            }

            let version_count = resource_state.subjects.get(&task.subject).map_or(0, |state| state.head.total);
            // If the subject must not get a new version, a dry run tells whether it has the schema already.
            let forbids_new_version = match task.requirement {
                SubjectRequirement::HasSchema => true,
                SubjectRequirement::HasNoOther => version_count > 0,
                SubjectRequirement::AcceptsSchema => false,
            };
            let is_dry_run = dry_run || forbids_new_version;
            let registered = self.register_as_required(&task, projection, version_count, is_dry_run).await?;
            has_written |= !is_dry_run && registered.is_new;
            registered_schemas.insert(task.association_type, registered);
        }

        restart_unless(!has_written)
    }

    /// Registers one schema, or tries that in a dry run, and refuses if the result breaks the task's requirement.
    /// `version_count` is the number of versions that the subject had before.
    async fn register_as_required(
        &self,
        task: &SchemaTask,
        projection: &Projection<'_>,
        version_count: u64,
        is_dry_run: bool,
    ) -> Result<Registered, RegistryError> {
        let must_have_schema = task.requirement == SubjectRequirement::HasSchema;
        let must_have_no_other = task.requirement == SubjectRequirement::HasNoOther;
        let registered = match self.register_with(task, is_dry_run).await {
            // An incompatible schema shows that the subject has another one, and that error comes first.
            Err(RegistryError::IncompatibleAssociation(_)) if must_have_no_other => return Err(other_schemas_error()),
            Err(RegistryError::IncompatibleAssociation(_)) if must_have_schema => {
                return Err(projection.exists(task.association_type));
            }
            outcome => outcome?,
        };

        if must_have_schema && registered.is_new {
            return Err(projection.exists(task.association_type));
        }
        let versions_with_schema = u64::from(!registered.is_new);
        if must_have_no_other && is_dry_run && version_count > versions_with_schema {
            return Err(other_schemas_error());
        }
        Ok(registered)
    }

    async fn register_with(&self, task: &SchemaTask, dry_run: bool) -> Result<Registered, RegistryError> {
        let purpose = if dry_run { RegisterPurpose::DryRun } else { RegisterPurpose::Commit };
        let options = RegisterOptions { normalize: task.normalize, purpose, ..RegisterOptions::default() };
        let registered = Box::pin(self.without_aliases().register(&task.subject, task.schema.clone(), &options)).await;
        registered.map_err(|error| match error.plain() {
            RegistryError::Incompatible(_, messages) => RegistryError::IncompatibleAssociation(messages.clone()),
            _ => error,
        })
    }
}

/// Whether the subject, as it was read, has this version and no other.
fn is_only_version(resource_state: &ResourceState, subject: &Subject, registered: &Registered) -> bool {
    let head = resource_state.subjects.get(subject).map(|state| &state.head);
    head.is_some_and(|head| head.total == 1 && head.live == 1 && head.latest == Some(registered.version))
}

fn other_schemas_error() -> RegistryError {
    let detail = "cannot create a frozen association when schemas already exist in the subject";
    RegistryError::association("frozen", detail)
}
