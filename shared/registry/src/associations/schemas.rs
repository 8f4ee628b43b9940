//! Schemas that come with associations: registered by the ordinary operation, before the association is made.
//!
//! The two are not one transaction: a schema has its own ids, references and chunks, and one request may bring two. If
//! a process dies after the first, a version exists without its association, as if it had been registered alone. The
//! same request finds the version and creates the association. An association that existed keeps its old time of
//! update.

use super::projection::{Projection, ResourceState, SchemaTask, SubjectRequirement};
use crate::retry::{Abort, restart_unless};
use crate::{RegisterOptions, RegisterPurpose, Registered, Registry, RegistryError};
use registrar_model::{AssociationType, Subject};
use std::collections::BTreeMap;

/// The schemas registered so far, by the association they came with.
pub(super) type RegisteredSchemas = BTreeMap<AssociationType, Registered>;

impl Registry {
    /// Registers all schemas of a request. If one of them is new, everything has to be read again.
    pub(super) async fn register_schemas(
        &self,
        projection: &mut Projection<'_>,
        read: &ResourceState,
        done: &mut RegisteredSchemas,
        dry_run: bool,
    ) -> Result<(), Abort> {
        let mut has_written = false;
        for task in std::mem::take(&mut projection.tasks) {
            if let Some(registered) = done.get(&task.association_type) {
                if task.need == SubjectRequirement::Only && !is_only(read, &task.subject, registered) {
                    return Err(others_exist().into());
                }
                if task.need == SubjectRequirement::Any && registered.is_new {
                    projection.touch(task.association_type);
                }
                continue;
            }

            let total = read.subjects.get(&task.subject).map_or(0, |state| state.head.total);
            // A schema that must not be registered is tried in a dry run.
            let is_dry_run = dry_run
                || task.need == SubjectRequirement::Known
                || (task.need == SubjectRequirement::Only && total > 0);
            let registered = match self.register_with(&task, is_dry_run).await {
                // Other schemas of the subject are reported first.
                Err(RegistryError::IncompatibleAssociation(_)) if task.need == SubjectRequirement::Only => {
                    return Err(others_exist().into());
                }
                Err(RegistryError::IncompatibleAssociation(_)) if task.need == SubjectRequirement::Known => {
                    return Err(projection.exists(task.association_type).into());
                }
                outcome => outcome?,
            };

            match task.need {
                SubjectRequirement::Known if registered.is_new => {
                    return Err(projection.exists(task.association_type).into());
                }
                SubjectRequirement::Only if is_dry_run && total > u64::from(!registered.is_new) => {
                    return Err(others_exist().into());
                }
                _ => {}
            }

            has_written |= !is_dry_run && registered.is_new;
            done.insert(task.association_type, registered);
        }

        restart_unless(!has_written)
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
fn is_only(read: &ResourceState, subject: &Subject, registered: &Registered) -> bool {
    let head = read.subjects.get(subject).map(|state| &state.head);
    head.is_some_and(|head| head.total == 1 && head.live == 1 && head.latest == Some(registered.version))
}

fn others_exist() -> RegistryError {
    let detail = "cannot create a frozen association when schemas already exist in the subject";
    RegistryError::association("frozen", detail)
}
