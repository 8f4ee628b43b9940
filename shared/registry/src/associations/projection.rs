//! Computes in memory which associations with subjects a topic will have after a request's changes. It reads no stored
//! data.

use super::creation::{NewAssociation, check_frozen, settle};
use super::request_checks::{ChangeGroup, RequestedAssociation, ValidatedGroup};
use crate::protocol::{ReferrerScan, SubjectState};
use crate::{DeniedOperation, RegistryError, SchemaRequest};
use registrar_model::{Association, AssociationType, Guid, Lifecycle, Resource, Subject};
use registrar_store::ResourceItem;
use std::collections::{BTreeMap, BTreeSet};

/// The stored state of a resource, such as a topic, and of its subjects, as read before its associations are changed.
#[derive(Debug)]
pub(super) struct ResourceState {
    /// The stored resource with its associations before the change, or `None` if it has no associations.
    pub(super) before: Option<ResourceItem>,
    /// The state and settings of each subject that the change of associations may concern.
    pub(super) subjects: BTreeMap<Subject, SubjectState>,
    /// For each subject of the request, the search for versions of other subjects that refer to it.
    pub(super) referred: BTreeMap<Subject, ReferrerScan>,
}

impl ResourceState {
    pub(super) fn is_referred(&self, subject: &Subject) -> bool {
        self.referred.get(subject).is_some_and(|referred| referred.blocked.is_some())
    }

    /// Returns the target of the requested subject, if that is an alias. The resource's default subject and its already
    /// associated subjects are never treated as aliases, so that a request can be repeated.
    pub(super) fn alias_target(&self, requested: &RequestedAssociation) -> Option<Subject> {
        let is_known = |subject: &Subject| self.associations().iter().any(|old| old.subject == *subject);
        let subject = requested
            .subject
            .as_ref()
            .filter(|subject| **subject != requested.default_subject && !is_known(subject))?;
        Some(subject.alias_target(self.subjects.get(subject)?.head.alias()?))
    }

    pub(super) fn associations(&self) -> &[Association] {
        self.before.as_ref().map_or(&[], |item| &item.associations)
    }
}

/// The time and the guids of new associations.
pub(super) struct Stamp {
    pub(super) now: u64,
    /// When an association that is restored from a backup was last changed, in milliseconds since the epoch.
    pub(super) updated: Option<u64>,
    /// The guids for a new key association and a new value association, in that order.
    pub(super) guids: [Guid; 2],
}

impl Stamp {
    fn guid(&self, association_type: AssociationType) -> Guid {
        self.guids[usize::from(association_type == AssociationType::Value)]
    }
}

/// The associations that a resource will have after a group of changes, computed in memory before the commit.
pub(super) struct Projection<'a> {
    group: &'a ValidatedGroup,
    /// The stored resource's name, namespace and id, or `None` if it has no associations yet.
    known: Option<&'a Resource>,
    stamp: &'a Stamp,
    subjects: BTreeMap<Subject, ProjectedSubject<'a>>,
    /// The resource's associations after the changes, by type.
    pub(super) after: BTreeMap<AssociationType, Association>,
    /// The schemas that came with the request. Each must be registered, or found in its subject.
    pub(super) tasks: Vec<SchemaTask>,
    /// The types (key or value) of the new or changed associations.
    pub(super) written: Vec<AssociationType>,
    /// The subjects that are deleted with their associations.
    pub(super) subjects_to_delete: BTreeSet<Subject>,
    /// The error for a STRONG association with a subject that has other associations already. It is held back, because
    /// an error about the request's schemas comes first.
    conflict: Option<RegistryError>,
}

/// A schema that came with a requested association, and that must be registered or found in the association's subject.
#[derive(Clone, Debug)]
pub(super) struct SchemaTask {
    pub(super) association_type: AssociationType,
    pub(super) subject: Subject,
    pub(super) schema: SchemaRequest,
    pub(super) normalize: bool,
    pub(super) requirement: SubjectRequirement,
}

/// The condition that a subject must meet for the schema that was sent with its association.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SubjectRequirement {
    /// The subject must have the schema already, because the request repeats the creation of an existing association.
    HasSchema,
    /// The subject must have no other schema, because the request creates a STRONG association with it.
    HasNoOther,
    /// The schema must only pass the checks of an ordinary registration, because it updates an existing association.
    AcceptsSchema,
}

/// A subject with the numbers of associations and live versions that it would have after the changes so far.
struct ProjectedSubject<'a> {
    state: &'a SubjectState,
    associations: u64,
    strong: u64,
    live: u64,
    is_referred: bool,
}

impl<'a> Projection<'a> {
    /// Computes in memory which associations the resource has after a group of changes, or refuses the changes.
    pub(super) fn of(
        group: &'a ValidatedGroup,
        resource_state: &'a ResourceState,
        stamp: &'a Stamp,
    ) -> Result<Self, RegistryError> {
        let project_subject = |state: &'a SubjectState| ProjectedSubject {
            state,
            associations: state.head.associations,
            strong: state.head.strong,
            live: state.head.live,
            is_referred: resource_state.is_referred(&state.subject),
        };
        let mut projection = Self {
            group,
            known: resource_state.before.as_ref().map(|item| &item.resource),
            stamp,
            subjects: resource_state
                .subjects
                .iter()
                .map(|(subject, state)| (subject.clone(), project_subject(state)))
                .collect(),
            after: resource_state
                .associations()
                .iter()
                .map(|association| (association.association_type, association.clone()))
                .collect(),
            tasks: Vec::new(),
            written: Vec::new(),
            subjects_to_delete: BTreeSet::new(),
            conflict: None,
        };

        match &group.changes {
            ChangeGroup::Create(requests) => projection.create(requests)?,
            ChangeGroup::Upsert(requests) => projection.upsert(requests)?,
            ChangeGroup::Delete { types, cascade, must_exist } => {
                projection.delete(types.as_deref(), *cascade, *must_exist)?;
            }
        }
        Ok(projection)
    }

    /// Fails if a STRONG association was requested for a subject that already has associations. Call it after the
    /// schemas have been checked, and before they are registered.
    pub(super) fn check_conflict(&mut self) -> Result<(), RegistryError> {
        self.conflict.take().map_or(Ok(()), Err)
    }

    fn create(&mut self, requests: &'a [RequestedAssociation]) -> Result<(), RegistryError> {
        self.check_writable(
            requests.iter().map(|requested| requested.subject.as_ref().unwrap_or(&requested.default_subject)),
        )?;
        check_types(requests)?;
        let mut added = Vec::new();
        for requested in requests {
            let new = settle(requested)?;
            self.check_import(requested, &new.subject)?;
            if let Some(old) = self.after.get(&requested.association_type) {
                check_own_subject(requested, old)?;
                if old.subject != new.subject || old.lifecycle != new.lifecycle {
                    return Err(self.exists(requested.association_type));
                }
                self.queue_schema(requested, &new.subject, SubjectRequirement::HasSchema);
                continue;
            }
            self.check_first_schema(requested, &new)?;
            added.push((requested, new));
        }
        self.add(added)
    }

    /// Adds the requested associations that are missing, and queues new schemas for those that exist. Without a schema,
    /// an existing association stays unchanged. Defaults are filled in first, for all associations of the group.
    fn upsert(&mut self, requests: &'a [RequestedAssociation]) -> Result<(), RegistryError> {
        let known =
            |requested: &RequestedAssociation| self.after.get(&requested.association_type).map(|old| &old.subject);
        self.check_writable(
            requests.iter().filter_map(|requested| requested.subject.as_ref().or_else(|| known(requested))),
        )?;
        check_types(requests)?;
        let mut added = Vec::new();
        for requested in requests {
            match self.after.get(&requested.association_type) {
                Some(old) => check_schema_allowed(requested, old)?,
                None => added.push((requested, self.new_by_upsert(requested)?)),
            }
        }
        for requested in requests {
            if let Some(old) = self.after.get(&requested.association_type).cloned() {
                self.update(requested, &old)?;
            }
        }
        self.add(added)
    }

    /// Checks an association that an upsert would add. It must not include a schema. It may be STRONG only if its
    /// subject is in IMPORT or FORWARD mode, because a STRONG association is otherwise created together with its topic.
    fn new_by_upsert(&self, requested: &RequestedAssociation) -> Result<NewAssociation, RegistryError> {
        if requested.schema.is_some() {
            let detail = "cannot be provided when adding an association to an existing topic; an association with a \
                          schema must be created with the topic";
            return Err(RegistryError::association("schema", detail));
        }
        let new = settle(requested)?;
        if new.lifecycle == Lifecycle::Strong && !self.is_importing(&new.subject) {
            let detail =
                "cannot be STRONG when creating an association; STRONG associations must be created with the topic";
            return Err(RegistryError::association("lifecycle", detail));
        }
        Ok(new)
    }

    /// Applies an upsert to an existing association. It refuses a change of the subject, the lifecycle or `frozen`, and
    /// queues the request's schema for registration.
    fn update(&mut self, requested: &RequestedAssociation, old: &Association) -> Result<(), RegistryError> {
        if requested.subject.as_ref().is_some_and(|subject| *subject != old.subject) {
            check_own_subject(requested, old)?;
            if requested.lifecycle.is_none() && requested.schema.is_none() {
                let detail = "at least lifecycle or schema must be provided for update";
                return Err(RegistryError::association("lifecycle", detail));
            }
            return Err(RegistryError::association("subject", "subject of association cannot be changed"));
        }
        if requested.frozen.is_some_and(|frozen| frozen != old.lifecycle.is_frozen()) {
            return Err(RegistryError::association("frozen", "frozen attribute of association cannot be changed"));
        }
        match (old.lifecycle, requested.lifecycle) {
            (Lifecycle::Strong, Some(Lifecycle::Weak)) => return Err(frozen(old)),
            (Lifecycle::Weak, Some(strong @ Lifecycle::Strong)) => check_frozen(strong, Some(false))?,
            _ => {}
        }
        self.check_import(requested, &old.subject)?;
        self.queue_schema(requested, &old.subject, SubjectRequirement::AcceptsSchema);
        Ok(())
    }

    /// Adds new associations, after checking their lifecycles and that each brings a schema or has a live version.
    fn add(&mut self, added: Vec<(&RequestedAssociation, NewAssociation)>) -> Result<(), RegistryError> {
        if added.is_empty() {
            return Ok(());
        }
        self.check_lifecycles(&added)?;
        for (requested, new) in &added {
            let live = self.subjects.get(&new.subject).map_or(0, |projected| projected.live);
            if requested.schema.is_none() && live == 0 {
                return Err(RegistryError::NoActiveVersion(new.subject.clone()));
            }
        }
        for (requested, new) in added {
            self.associate(requested, new)?;
        }
        self.check_names()
    }

    /// Refuses new associations unless all associations of the resource would have the same lifecycle.
    fn check_lifecycles(&self, added: &[(&RequestedAssociation, NewAssociation)]) -> Result<(), RegistryError> {
        let old = self.after.values().map(|old| (old.association_type, old.lifecycle));
        let all: Vec<_> =
            old.chain(added.iter().map(|(requested, new)| (requested.association_type, new.lifecycle))).collect();
        if all.iter().all(|(_, lifecycle)| *lifecycle == all[0].1) {
            return Ok(());
        }
        let texts: Vec<String> =
            all.iter().map(|(of, lifecycle)| format!("{}={}", of.name(), lifecycle.name())).collect();
        let detail =
            format!("all associations for a resource must have the same lifecycle, but got {}", texts.join(", "));
        Err(RegistryError::association("lifecycle", detail))
    }

    /// Refuses a request that gives a known resource another name or namespace.
    fn check_names(&self) -> Result<(), RegistryError> {
        let (Some((name, namespace)), Some(known)) = (&self.group.names, self.known) else { return Ok(()) };
        let pairs = [("resourceName", name, &known.name), ("resourceNamespace", namespace, &known.namespace)];
        match pairs.into_iter().find(|(_, given, known)| given != known) {
            None => Ok(()),
            Some((property, _, known)) => Err(RegistryError::association(
                property,
                format!("must be '{known}' as in the resource's associations"),
            )),
        }
    }

    fn is_importing(&self, subject: &Subject) -> bool {
        self.subjects.get(subject).is_some_and(|projected| projected.state.mode().takes_ids())
    }

    fn check_writable<'s>(&self, mut subjects: impl Iterator<Item = &'s Subject>) -> Result<(), RegistryError> {
        let read_only = |subject: &&Subject| {
            self.subjects.get(*subject).is_some_and(|projected| projected.state.mode().is_read_only())
        };
        match subjects.find(read_only) {
            None => Ok(()),
            Some(subject) => Err(DeniedOperation::ReadOnlyAssociation(subject.clone()).into()),
        }
    }

    /// Refuses an association that comes with a schema in IMPORT mode, where versions are imported separately.
    fn check_import(&self, requested: &RequestedAssociation, subject: &Subject) -> Result<(), RegistryError> {
        if requested.schema.is_some() && self.is_importing(subject) {
            return Err(RegistryError::association("schema", "cannot be provided in IMPORT mode"));
        }
        Ok(())
    }

    /// Refuses a new STRONG association that brings no first schema for its subject, except in IMPORT or FORWARD mode.
    fn check_first_schema(&self, requested: &RequestedAssociation, new: &NewAssociation) -> Result<(), RegistryError> {
        if new.lifecycle == Lifecycle::Weak || self.is_importing(&new.subject) {
            return Ok(());
        }
        if requested.schema.is_none() {
            let detail = "schema must be provided when creating a frozen association";
            return Err(RegistryError::association("schema", detail));
        }
        Ok(())
    }

    /// Adds a new association to the projection, and queues its schema for registration. The subject of a STRONG
    /// association can have no other association, and no other subject may refer to it.
    fn associate(&mut self, requested: &RequestedAssociation, new: NewAssociation) -> Result<(), RegistryError> {
        let NewAssociation { subject, lifecycle } = new;
        let is_strong = lifecycle == Lifecycle::Strong;
        if let Some(projected) = self.subjects.get_mut(&subject) {
            if is_strong && projected.associations > 0 {
                // `check_conflict` reports this later, because an error about the schema comes first.
                self.conflict.get_or_insert(RegistryError::SubjectAssociated(subject.clone()));
            } else if projected.strong > 0 {
                return Err(RegistryError::SubjectStronglyAssociated(subject));
            } else if is_strong && projected.is_referred {
                return Err(RegistryError::SubjectReferenced(subject));
            }
            projected.associations += 1;
            projected.strong += u64::from(is_strong);
        }

        self.queue_schema(requested, &subject, SubjectRequirement::HasNoOther);
        let association = Association {
            subject,
            guid: self.stamp.guid(requested.association_type),
            association_type: requested.association_type,
            lifecycle,
            created: self.stamp.now,
            updated: self.stamp.updated.unwrap_or(self.stamp.now),
        };
        self.written.push(requested.association_type);
        self.after.insert(requested.association_type, association);
        Ok(())
    }

    /// Adds the schema that came with a requested association, if any, to the schemas that must be registered.
    fn queue_schema(&mut self, requested: &RequestedAssociation, subject: &Subject, requirement: SubjectRequirement) {
        let Some(schema) = requested.schema.clone() else { return };
        let association_type = requested.association_type;
        let normalize = requested.normalize;
        self.tasks.push(SchemaTask { association_type, subject: subject.clone(), schema, normalize, requirement });
    }

    /// Marks an existing association as updated now, after a new schema was registered for it.
    pub(super) fn touch(&mut self, association_type: AssociationType) {
        if let Some(association) = self.after.get_mut(&association_type) {
            association.updated = self.stamp.now;
            self.written.push(association_type);
        }
    }

    /// Removes the associations of these `types`, or of all types, from the computed result. A STRONG association needs
    /// `cascade`, and its subject is deleted with it unless that is in IMPORT or FORWARD mode. With `must_exist`, it is
    /// an error if there is nothing to remove.
    fn delete(
        &mut self,
        types: Option<&[AssociationType]>,
        cascade: bool,
        must_exist: bool,
    ) -> Result<(), RegistryError> {
        let is_selected =
            |association: &&Association| types.is_none_or(|types| types.contains(&association.association_type));
        let to_delete: Vec<Association> = self.after.values().filter(is_selected).cloned().collect();
        if to_delete.is_empty() && must_exist {
            return Err(RegistryError::AssociationNotFound(self.group.id.clone().unwrap_or_default()));
        }

        for old in to_delete {
            self.check_writable(std::iter::once(&old.subject))?;
            let is_strong = old.lifecycle == Lifecycle::Strong;
            if is_strong && !cascade {
                return Err(frozen(&old));
            }

            let deletes_subject = is_strong && !self.is_importing(&old.subject);
            if let Some(projected) = self.subjects.get_mut(&old.subject) {
                if deletes_subject && projected.is_referred {
                    return Err(RegistryError::SubjectReferenced(old.subject));
                }
                projected.associations = projected.associations.saturating_sub(1);
                projected.strong = projected.strong.saturating_sub(u64::from(is_strong));
                if deletes_subject {
                    projected.live = 0;
                }
            }

            if deletes_subject {
                self.subjects_to_delete.insert(old.subject.clone());
            }
            self.after.remove(&old.association_type);
        }
        Ok(())
    }

    /// Builds the error for creating an association that already exists with other values. The error has the stored
    /// name of the resource.
    pub(super) fn exists(&self, association_type: AssociationType) -> RegistryError {
        let name = self.known.map(|resource| resource.name.clone()).unwrap_or_default();
        RegistryError::AssociationExists(association_type, name)
    }
}

/// Refuses requests that name one association type twice. It runs after the check for read-only subjects.
fn check_types(requests: &[RequestedAssociation]) -> Result<(), RegistryError> {
    let mut seen = BTreeSet::new();
    match requests.iter().find(|requested| !seen.insert(requested.association_type)) {
        None => Ok(()),
        Some(twice) => Err(RegistryError::repeated_association_type(twice.association_type)),
    }
}

/// If the existing association `old` is STRONG, refuses a request that names another subject than the one that is named
/// after the topic.
fn check_own_subject(requested: &RequestedAssociation, old: &Association) -> Result<(), RegistryError> {
    if old.lifecycle == Lifecycle::Strong
        && requested.subject.as_ref().is_some_and(|subject| *subject != requested.default_subject)
    {
        return Err(RegistryError::frozen_with_other_subject(&requested.default_subject));
    }
    Ok(())
}

/// Refuses an upsert that brings a schema for a WEAK association. If the request gives no lifecycle, the lifecycle of
/// the existing association `old` counts.
fn check_schema_allowed(requested: &RequestedAssociation, old: &Association) -> Result<(), RegistryError> {
    if requested.schema.is_some() && requested.lifecycle.unwrap_or(old.lifecycle) == Lifecycle::Weak {
        return Err(RegistryError::weak_with_schema());
    }
    Ok(())
}

fn frozen(association: &Association) -> RegistryError {
    RegistryError::AssociationFrozen(association.association_type, association.subject.clone())
}
