//! Creates, updates and deletes the associations that link a resource, such as a topic, to subjects (rest-api.md
//! appendix A).

use super::projection::{Projection, ResourceState, Stamp};
use super::request_checks::{ChangeGroup, Origin, RequestedAssociation, ValidatedGroup};
use super::schemas::RegisteredSchemas;
use super::{AssociatedSchema, AssociationRequest, ResourceAssociation, ResourceAssociations};
use crate::protocol::{Referrer, SubjectState};
use crate::retry::{Abort, restart_unless};
use crate::{PendingResponse, Registered, Registry, RegistryError, VersionedSchema};
use registrar_access::Action;
use registrar_model::{Association, AssociationType, ChangeKind, Guid, Lifecycle, Resource, Subject, TOPIC};
use registrar_store::{
    AssociatedSubject, AssociationChange, Effect, ProtocolStep, ResourceItem, StoreError, change_associations,
};
use std::collections::{BTreeMap, BTreeSet};

/// The associations that result from the changes of one request, from which its response is built.
#[derive(Default)]
struct AppliedChanges {
    /// All associations of the resource after the changes, ordered by type (key or value).
    all: Vec<ResourceAssociation>,
    /// The new and changed associations, in order of the request.
    new: Vec<AssociatedSchema>,
}

impl Registry {
    /// Applies a request's changes to a resource's associations atomically. That holds only if they are all creates or
    /// all upserts, or a single delete. The request's schemas are registered after the checks and before the changes,
    /// each in its own transaction. A repeated request is harmless.
    pub async fn change_associations(
        &self,
        request: &AssociationRequest,
        dry_run: bool,
    ) -> Result<ResourceAssociations, RegistryError> {
        let changed = self.run_changes(request, Origin::Single, dry_run).await?;
        Ok(ResourceAssociations { associations: changed.new, ..answer_to(request) })
    }

    /// As [`Registry::change_associations`], for a request of a batch. Adjacent creates are made atomically, and so
    /// are adjacent upserts. If a later change is refused, those that were made before it stay. The response has all
    /// associations of the resource, or none in a dry run.
    pub async fn change_in_batch(
        &self,
        request: &AssociationRequest,
        dry_run: bool,
    ) -> Result<ResourceAssociations, RegistryError> {
        let AppliedChanges { all, new } = self.run_changes(request, Origin::Batch, dry_run).await?;
        let mut response = answer_to(request);
        if dry_run {
            return Ok(response);
        }
        response.complete(&all)?;
        let with_schema = |ResourceAssociation { association, .. }| {
            let made = new.iter().find(|new| new.association.association_type == association.association_type);
            AssociatedSchema { association, schema: made.and_then(|made| made.schema.clone()) }
        };
        response.associations = all.into_iter().map(with_schema).collect();
        Ok(response)
    }

    async fn run_changes(
        &self,
        request: &AssociationRequest,
        origin: Origin,
        dry_run: bool,
    ) -> Result<AppliedChanges, RegistryError> {
        let mut changed = AppliedChanges::default();
        for group in ValidatedGroup::read(request, origin, dry_run)? {
            if group.has_schemas() && !dry_run {
                // A refused group must not have registered any schema.
                Box::pin(self.change(&group, true)).await?;
            }
            let applied = Box::pin(self.change(&group, dry_run)).await?;
            changed.all = applied.all;
            changed.new.extend(applied.new);
        }
        Ok(changed)
    }

    /// Deletes a resource's associations of the given `types`, or all if `types` is empty. With `cascade`, the subjects
    /// of STRONG associations are deleted permanently too, with all their versions, unless they are in IMPORT or
    /// FORWARD mode.
    pub async fn delete_associations(
        &self,
        id: &str,
        types: &[String],
        resource_type: Option<&str>,
        cascade: bool,
        dry_run: bool,
    ) -> Result<(), RegistryError> {
        if !super::query::is_topic(resource_type) {
            return Err(RegistryError::AssociationNotFound(id.to_owned()));
        }
        Box::pin(self.change(&ValidatedGroup::delete(id, types, cascade), dry_run)).await.map(drop)
    }

    async fn change(&self, group: &ValidatedGroup, dry_run: bool) -> Result<AppliedChanges, RegistryError> {
        self.retry_with("change associations", RegisteredSchemas::new(), |mut registered_schemas| async move {
            let outcome = self.try_change(group, dry_run, &mut registered_schemas).await;
            (outcome, registered_schemas)
        })
        .await
    }

    /// Makes one attempt to apply a group of changes to a resource's associations: it reads, computes the result, and
    /// commits it. `registered_schemas` has the schemas that earlier attempts have registered. A dry run returns no
    /// associations.
    async fn try_change(
        &self,
        group: &ValidatedGroup,
        dry_run: bool,
        registered_schemas: &mut RegisteredSchemas,
    ) -> Result<AppliedChanges, Abort> {
        let mut resource_state = self.resource_state(group).await?;

        // If the request names aliases, continue with their targets.
        let dealiased_group = if self.follows_aliases {
            group.with_subjects(|requested| resource_state.alias_target(requested))
        } else {
            None
        };
        if let Some(dealiased_group) = &dealiased_group {
            resource_state = Box::pin(self.resource_state(dealiased_group)).await?;
        }
        let group = dealiased_group.as_ref().unwrap_or(group);

        // An unfinished permanent delete is finished first, and then the attempt restarts.
        if let Some(unswept_state) = resource_state.subjects.values().find(|state| self.must_sweep(&state.head)) {
            self.sweep(&unswept_state.subject).await?;
            return Err(Abort::Conflict);
        }

        let stamp = self.new_association_stamp();
        let projection = match self.project(group, &resource_state, &stamp, registered_schemas, dry_run).await {
            Err(Abort::Failed(refusal)) => return self.refuse_association(group, &resource_state, refusal).await,
            projected => projected?,
        };

        for subject in &projection.subjects_to_delete {
            self.demand_found(Action::DeletePermanently, subject)?;
        }
        self.check_response_size(|| Ok(pending_response(group, &projection, registered_schemas)))?;
        if dry_run {
            return Ok(AppliedChanges::default());
        }

        let after: Vec<Association> = projection.after.values().cloned().collect();
        if after != resource_state.associations() {
            self.commit_associations(group, &resource_state, &projection, &after).await?;
        }

        let with_resource =
            |association| Some(ResourceAssociation { resource: resource(group, &resource_state)?, association });
        let all = after.into_iter().filter_map(with_resource).collect();
        Ok(AppliedChanges { all, new: written_associations(&projection, registered_schemas) })
    }

    /// Returns the times and guids that new associations get. In a restore, they are those from the backup.
    fn new_association_stamp(&self) -> Stamp {
        let runtime = self.store.runtime();
        let (guid, updated) = match self.original_history() {
            Some(history) => (history.guid, history.updated),
            None => (None, None),
        };
        let guids = std::array::from_fn(|_| guid.unwrap_or_else(|| Guid(runtime.random_uuid())));
        Stamp { now: self.written(), updated, guids }
    }

    /// Computes the resource's associations after the changes, and registers the schemas that come with the request.
    async fn project<'a>(
        &self,
        group: &'a ValidatedGroup,
        resource_state: &'a ResourceState,
        stamp: &'a Stamp,
        registered_schemas: &mut RegisteredSchemas,
        dry_run: bool,
    ) -> Result<Projection<'a>, Abort> {
        let mut projection = Projection::of(group, resource_state, stamp)?;
        if !dry_run {
            projection.check_conflict()?;
        }
        self.register_schemas(&mut projection, resource_state, registered_schemas, dry_run).await?;
        projection.check_conflict()?;
        Ok(projection)
    }

    /// Reads the resource and its subjects again, and fails with `refusal` if they are unchanged. Otherwise it restarts
    /// the attempt.
    async fn refuse_association<T>(
        &self,
        group: &ValidatedGroup,
        resource_state: &ResourceState,
        refusal: RegistryError,
    ) -> Result<T, Abort> {
        if matches!(refusal, RegistryError::Store(_)) {
            return Err(refusal.into());
        }
        let now = self.resource_state(group).await?;
        let is_same_state = |before: &SubjectState, now: &SubjectState| {
            before.head.revision == now.head.revision && before.seen == now.seen
        };
        let is_unchanged = now.before == resource_state.before
            && now.subjects.keys().all(|subject| now.is_referred(subject) == resource_state.is_referred(subject))
            && now.subjects.keys().eq(resource_state.subjects.keys())
            && now
                .subjects
                .values()
                .zip(resource_state.subjects.values())
                .all(|(now, before)| is_same_state(before, now));
        restart_unless(self.store.confirms(ProtocolStep::RefusalResource, is_unchanged))?;
        Err(refusal.into())
    }

    /// Reads the resource, then every subject that the request may touch.
    async fn resource_state(&self, group: &ValidatedGroup) -> Result<ResourceState, RegistryError> {
        let before = match (&group.id, &group.names) {
            (Some(id), _) => self.store.resource(id).await?,
            (None, Some((name, namespace))) => newest(self.store.resources_named(name, Some(namespace)).await?),
            (None, None) => None,
        };
        self.demand_associations(group, before.as_ref().map_or(&[], |item| &item.associations))?;
        let subjects = affected_subjects(group, before.as_ref());
        let fetched = self.store.fetch_with_configs(subjects.iter().flat_map(SubjectState::keys)).await?;
        let mut states = BTreeMap::new();
        let mut referred = BTreeMap::new();
        for subject in subjects {
            let state = SubjectState::read(&subject, &fetched, &self.settings)?;
            let blocks = |referrer: &Referrer| referrer.pin.subject != subject && referrer.counts(true);
            referred.insert(subject.clone(), self.subject_referred(&subject, &state.head, blocks).await?);
            states.insert(subject, state);
        }
        Ok(ResourceState { before, subjects: states, referred })
    }

    /// Replaces the resource's associations with `after` in one transaction. Then it removes the rows of the subjects
    /// that the transaction has deleted.
    async fn commit_associations(
        &self,
        group: &ValidatedGroup,
        resource_state: &ResourceState,
        projection: &Projection<'_>,
        after: &[Association],
    ) -> Result<(), Abort> {
        let Some(resource) = resource(group, resource_state) else {
            return Err(StoreError::Broken("a change of associations without a resource".to_owned()).into());
        };
        let subjects: Vec<AssociatedSubject<'_>> = changed_subjects(resource_state.associations(), after)
            .into_iter()
            .filter_map(|subject| resource_state.subjects.get(subject))
            .map(|state| AssociatedSubject {
                seen: state.seen(),
                deletes_subject: projection.subjects_to_delete.contains(&state.subject),
            })
            .collect();

        // No schema may refer to a deleted or STRONG subject, so stop the registrations that are about to.
        for (subject, referrers) in &resource_state.referred {
            let is_strong = |new: &Association| new.subject == *subject && new.lifecycle == Lifecycle::Strong;
            if projection.subjects_to_delete.contains(subject) || after.iter().any(is_strong) {
                self.settle(referrers).await?;
            }
        }

        if resource_state.before.is_none() {
            self.store.put_namespace(&resource.namespace).await?;
        }

        let before = resource_state.before.as_ref();
        let plan = change_associations(&AssociationChange { resource: &resource, before, after, subjects: &subjects });
        self.commit_change(plan, audit_effects(&subjects, &resource, resource_state.associations(), after)).await?;

        for subject in &projection.subjects_to_delete {
            self.sweep_after_commit(subject).await?;
        }
        Ok(())
    }
}

/// Returns an audit effect for each subject whose associations differ in more than their update times. A new schema
/// changes only that time, and its registration has its own event.
fn audit_effects(
    subjects: &[AssociatedSubject<'_>],
    resource: &Resource,
    before: &[Association],
    after: &[Association],
) -> Vec<Effect> {
    let timeless_before = without_update_times(before);
    let timeless_after = without_update_times(after);
    let changed = changed_subjects(&timeless_before, &timeless_after);
    let audited_subjects = subjects.iter().filter(|subject| changed.contains(subject.seen.subject));
    audited_subjects.map(|subject| effect(subject, resource, before, after)).collect()
}

fn effect(
    changed: &AssociatedSubject<'_>,
    resource: &Resource,
    before: &[Association],
    after: &[Association],
) -> Effect {
    let outcome = match changed.seen.subject {
        _ if changed.deletes_subject => ChangeKind::SubjectDeletedPermanently,
        subject if after.iter().any(|association| association.subject == *subject) => ChangeKind::AssociationsChanged,
        _ => ChangeKind::AssociationsDeleted,
    };
    let [old, new] = [before, after].map(|all| {
        let own = all.iter().filter(|association| association.subject == *changed.seen.subject);
        let links: Vec<_> =
            own.map(|link| format!("{} {}", link.association_type.name(), link.lifecycle.name())).collect();
        links.join(", ")
    });
    Effect::new(changed.seen.subject, outcome)
        .detailed(format!("topic {} in {}, [{old}] to [{new}], id {}", resource.name, resource.namespace, resource.id))
}

/// Returns the stored resource or, if it has no associations yet, the one that the request names.
fn resource(group: &ValidatedGroup, resource_state: &ResourceState) -> Option<Resource> {
    let named = || {
        let (name, namespace) = group.names.clone()?;
        Some(Resource { name, namespace, id: group.id.clone()? })
    };
    resource_state.before.as_ref().map(|item| item.resource.clone()).or_else(named)
}

/// Returns the resource whose associations were written last. If several resources have had one name, such as a topic
/// that was created again, this one has it now.
fn newest(found: Vec<ResourceItem>) -> Option<ResourceItem> {
    let written = |item: &ResourceItem| item.associations.iter().map(|association| association.updated).max();
    found.into_iter().max_by(|a, b| written(a).cmp(&written(b)).then_with(|| a.resource.id.cmp(&b.resource.id)))
}

/// Returns every subject that the changes may concern: those that they name or imply by default, and those of the
/// resource's existing associations of the changed types.
fn affected_subjects(group: &ValidatedGroup, before: Option<&ResourceItem>) -> BTreeSet<Subject> {
    let known = |association_type: AssociationType| {
        let all = before.map_or(&[][..], |item| &item.associations);
        all.iter()
            .find(|association| association.association_type == association_type)
            .map(|association| association.subject.clone())
    };
    let named = |requested: &RequestedAssociation| {
        let given = requested.subject.clone().unwrap_or_else(|| requested.default_subject.clone());
        [Some(given), known(requested.association_type)]
    };
    let of_all = || AssociationType::ALL.to_vec();
    match &group.changes {
        ChangeGroup::Create(requests) | ChangeGroup::Upsert(requests) => {
            requests.iter().flat_map(named).flatten().collect()
        }
        ChangeGroup::Delete { types, .. } => {
            types.clone().unwrap_or_else(of_all).into_iter().filter_map(known).collect()
        }
    }
}

/// The subjects of associations that came, went or changed.
fn changed_subjects<'a>(before: &'a [Association], after: &'a [Association]) -> BTreeSet<&'a Subject> {
    let gone = before.iter().filter(|old| !after.contains(old));
    let new = after.iter().filter(|new| !before.contains(new));
    gone.chain(new).map(|association| &association.subject).collect()
}

fn without_update_times(associations: &[Association]) -> Vec<Association> {
    associations.iter().map(|association| Association { updated: 0, ..association.clone() }).collect()
}

/// The new and changed associations in order of the request, with the schemas that came with them.
fn written_associations(projection: &Projection<'_>, registered_schemas: &RegisteredSchemas) -> Vec<AssociatedSchema> {
    let shown = |&association_type: &AssociationType| {
        let association = projection.after.get(&association_type)?.clone();
        let schema =
            registered_schemas.get(&association_type).map(|registered| schema(&association.subject, registered));
        Some(AssociatedSchema { association, schema })
    };
    projection.written.iter().filter_map(shown).collect()
}

/// Builds the longest response that these changes of associations can have, so that its size can be checked before the
/// commit.
fn pending_response(
    group: &ValidatedGroup,
    projection: &Projection<'_>,
    registered_schemas: &RegisteredSchemas,
) -> PendingResponse {
    let shown = |association: &Association| AssociatedSchema {
        association: association.clone(),
        schema: registered_schemas
            .get(&association.association_type)
            .map(|registered| schema(&association.subject, registered)),
    };
    let (resource_name, resource_namespace) = group.names.clone().unzip();
    PendingResponse::Associated(ResourceAssociations {
        resource_name,
        resource_namespace,
        resource_id: group.id.clone(),
        resource_type: Some(TOPIC.to_owned()),
        associations: projection.after.values().map(shown).collect(),
    })
}

/// Builds a response that has the resource's name, namespace and id from the request, and no associations yet.
fn answer_to(request: &AssociationRequest) -> ResourceAssociations {
    ResourceAssociations {
        resource_name: request.resource_name.clone(),
        resource_namespace: request.resource_namespace.clone(),
        resource_id: request.resource_id.clone(),
        resource_type: Some(TOPIC.to_owned()),
        associations: Vec::new(),
    }
}

fn schema(subject: &Subject, registered: &Registered) -> VersionedSchema {
    let Registered { id, version, guid, content, ts, create_ts, deleted, state, .. } = registered.clone();
    VersionedSchema {
        subject: subject.clone(),
        version,
        id,
        guid,
        content,
        ts,
        create_ts,
        deleted,
        state,
        tagged: Vec::new(),
        created_by: None,
        state_note: None,
    }
}
