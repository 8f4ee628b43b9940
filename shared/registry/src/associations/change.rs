//! Changing a resource's associations (rest-api.md appendix A).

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

/// What runs of changes left.
#[derive(Default)]
struct AppliedChanges {
    /// The resource's associations after the last run, by type.
    all: Vec<ResourceAssociation>,
    /// The new and changed ones, in order of the request.
    new: Vec<AssociatedSchema>,
}

impl Registry {
    /// Makes all changes of one request at once, or none; changes of one kind are expected. Schemas that come with them
    /// are registered before, each by itself, after everything has been checked. A repeated request is harmless.
    pub async fn change_associations(
        &self,
        request: &AssociationRequest,
        dry_run: bool,
    ) -> Result<ResourceAssociations, RegistryError> {
        let changed = self.run_changes(request, Origin::Single, dry_run).await?;
        Ok(ResourceAssociations { associations: changed.new, ..answer_to(request) })
    }

    /// As [`Registry::change_associations`], for a request of a batch. Adjacent changes of one kind are made at once;
    /// if a later one is refused, the earlier ones stay. The response has all associations of the resource.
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
        for wanted in ValidatedGroup::read(request, origin, dry_run)? {
            if wanted.has_schemas() && !dry_run {
                // A refused run must not have registered any schema.
                Box::pin(self.change(&wanted, true)).await?;
            }
            let run = Box::pin(self.change(&wanted, dry_run)).await?;
            changed.all = run.all;
            changed.new.extend(run.new);
        }
        Ok(changed)
    }

    /// Deletes a resource's associations, of some types or of all. With `cascade` the subjects of STRONG associations
    /// are deleted permanently, too, with all their versions.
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

    async fn change(&self, wanted: &ValidatedGroup, dry_run: bool) -> Result<AppliedChanges, RegistryError> {
        self.retry_with("change associations", RegisteredSchemas::new(), |mut done| async move {
            let outcome = self.try_change(wanted, dry_run, &mut done).await;
            (outcome, done)
        })
        .await
    }

    async fn try_change(
        &self,
        wanted: &ValidatedGroup,
        dry_run: bool,
        done: &mut RegisteredSchemas,
    ) -> Result<AppliedChanges, Abort> {
        let mut read = self.resource_state(wanted).await?;
        let followed = wanted.with_subjects(|info| if self.follows_aliases { read.alias_target(info) } else { None });
        if let Some(followed) = &followed {
            read = Box::pin(self.resource_state(followed)).await?;
        }
        let wanted = followed.as_ref().unwrap_or(wanted);

        if let Some(swept) = read.subjects.values().find(|state| self.must_sweep(&state.head)) {
            self.sweep(&swept.subject).await?;
            return Err(Abort::Conflict);
        }

        let runtime = self.store.runtime();
        let (guid, updated) = match self.original_history() {
            Some(history) => (history.guid, history.updated),
            None => (None, None),
        };
        let guids = std::array::from_fn(|_| guid.unwrap_or_else(|| Guid(runtime.random_uuid())));
        let stamp = Stamp { now: self.written(), updated, guids };
        let projection = match self.project(wanted, &read, &stamp, done, dry_run).await {
            Err(Abort::Failed(refusal)) => return self.refuse_association(wanted, &read, refusal).await,
            projected => projected?,
        };

        for subject in &projection.subjects_to_delete {
            self.demand_found(Action::DeletePermanently, subject)?;
        }
        self.check_response_size(|| Ok(pending_response(wanted, &projection, done)))?;
        if dry_run {
            return Ok(AppliedChanges::default());
        }

        let after: Vec<Association> = projection.after.values().cloned().collect();
        if after != read.associations() {
            self.commit_associations(wanted, &read, &projection, &after).await?;
        }

        let with_resource = |association| Some(ResourceAssociation { resource: resource(wanted, &read)?, association });
        let all = after.into_iter().filter_map(with_resource).collect();
        Ok(AppliedChanges { all, new: told(&projection, done) })
    }

    /// Decides what becomes of the resource, and registers the schemas that come with the request.
    async fn project<'a>(
        &self,
        wanted: &'a ValidatedGroup,
        read: &'a ResourceState,
        stamp: &'a Stamp,
        done: &mut RegisteredSchemas,
        dry_run: bool,
    ) -> Result<Projection<'a>, Abort> {
        let mut projection = Projection::of(wanted, read, stamp)?;
        if !dry_run {
            projection.check_conflict()?;
        }
        self.register_schemas(&mut projection, read, done, dry_run).await?;
        projection.check_conflict()?;
        Ok(projection)
    }

    /// Returns the refusal if everything that it rests on is unchanged.
    async fn refuse_association<T>(
        &self,
        wanted: &ValidatedGroup,
        read: &ResourceState,
        refusal: RegistryError,
    ) -> Result<T, Abort> {
        if matches!(refusal, RegistryError::Store(_)) {
            return Err(refusal.into());
        }
        let now = self.resource_state(wanted).await?;
        let same = |before: &SubjectState, now: &SubjectState| {
            before.head.revision == now.head.revision && before.seen == now.seen
        };
        let stands = now.before == read.before
            && now.subjects.keys().all(|subject| now.is_referred(subject) == read.is_referred(subject))
            && now.subjects.keys().eq(read.subjects.keys())
            && now.subjects.values().zip(read.subjects.values()).all(|(now, before)| same(before, now));
        restart_unless(self.store.confirms(ProtocolStep::RefusalResource, stands))?;
        Err(refusal.into())
    }

    /// Reads the resource, then every subject that the request may touch.
    async fn resource_state(&self, wanted: &ValidatedGroup) -> Result<ResourceState, RegistryError> {
        let before = match (&wanted.id, &wanted.names) {
            (Some(id), _) => self.store.resource(id).await?,
            (None, Some((name, namespace))) => newest(self.store.resources_named(name, Some(namespace)).await?),
            (None, None) => None,
        };
        self.demand_associations(wanted, before.as_ref().map_or(&[], |item| &item.associations))?;
        let subjects = touched(wanted, before.as_ref());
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

    /// Commits the associations in one transaction, and then sweeps the subjects that it deleted.
    async fn commit_associations(
        &self,
        wanted: &ValidatedGroup,
        read: &ResourceState,
        projection: &Projection<'_>,
        after: &[Association],
    ) -> Result<(), Abort> {
        let Some(resource) = resource(wanted, read) else {
            return Err(StoreError::Broken("a change of associations without a resource".to_owned()).into());
        };
        let subjects: Vec<AssociatedSubject<'_>> = changed(read.associations(), after)
            .into_iter()
            .filter_map(|subject| read.subjects.get(subject))
            .map(|state| AssociatedSubject {
                seen: state.seen(),
                deletes_subject: projection.subjects_to_delete.contains(&state.subject),
            })
            .collect();

        for (subject, referred) in &read.referred {
            let is_strong = |new: &Association| new.subject == *subject && new.lifecycle == Lifecycle::Strong;
            if projection.subjects_to_delete.contains(subject) || after.iter().any(is_strong) {
                self.settle(referred).await?;
            }
        }

        if read.before.is_none() {
            self.store.put_namespace(&resource.namespace).await?;
        }

        let before = read.before.as_ref();
        let plan = change_associations(&AssociationChange { resource: &resource, before, after, subjects: &subjects });

        // A new schema changes at most an association's update time. That is not audited, because the registration has
        // its own event.
        let timeless = [read.associations(), after].map(without_update_times);
        let audited = changed(&timeless[0], &timeless[1]);
        let audited = subjects.iter().filter(|subject| audited.contains(subject.seen.subject));
        self.commit_change(
            plan,
            audited.map(|subject| effect(subject, &resource, read.associations(), after)).collect(),
        )
        .await?;

        for subject in &projection.subjects_to_delete {
            self.sweep_after_commit(subject).await?;
        }
        Ok(())
    }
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

/// The resource as it was read or, for a new one, as the request names it.
fn resource(wanted: &ValidatedGroup, read: &ResourceState) -> Option<Resource> {
    let named = || {
        let (name, namespace) = wanted.names.clone()?;
        Some(Resource { name, namespace, id: wanted.id.clone()? })
    };
    read.before.as_ref().map(|item| item.resource.clone()).or_else(named)
}

/// Of several resources that had a name one after the other, the one that has it now.
fn newest(found: Vec<ResourceItem>) -> Option<ResourceItem> {
    let written = |item: &ResourceItem| item.associations.iter().map(|it| it.updated).max();
    found.into_iter().max_by(|a, b| written(a).cmp(&written(b)).then_with(|| a.resource.id.cmp(&b.resource.id)))
}

/// Every subject that the changes may concern: those named, the resource's own, and those of its associations.
fn touched(wanted: &ValidatedGroup, before: Option<&ResourceItem>) -> BTreeSet<Subject> {
    let known = |association_type: AssociationType| {
        let all = before.map_or(&[][..], |item| &item.associations);
        all.iter().find(|it| it.association_type == association_type).map(|it| it.subject.clone())
    };
    let named = |info: &RequestedAssociation| {
        let given = info.subject.clone().unwrap_or_else(|| info.own.clone());
        [Some(given), known(info.association_type)]
    };
    let of_all = || AssociationType::ALL.to_vec();
    match &wanted.run {
        ChangeGroup::Create(infos) | ChangeGroup::Upsert(infos) => infos.iter().flat_map(named).flatten().collect(),
        ChangeGroup::Delete { types, .. } => {
            types.clone().unwrap_or_else(of_all).into_iter().filter_map(known).collect()
        }
    }
}

/// The subjects of associations that came, went or changed.
fn changed<'a>(before: &'a [Association], after: &'a [Association]) -> BTreeSet<&'a Subject> {
    let gone = before.iter().filter(|old| !after.contains(old));
    let new = after.iter().filter(|new| !before.contains(new));
    gone.chain(new).map(|association| &association.subject).collect()
}

fn without_update_times(associations: &[Association]) -> Vec<Association> {
    associations.iter().map(|association| Association { updated: 0, ..association.clone() }).collect()
}

/// The new and changed associations in order of the request, with the schemas that came with them.
fn told(projection: &Projection<'_>, done: &RegisteredSchemas) -> Vec<AssociatedSchema> {
    let shown = |&association_type: &AssociationType| {
        let association = projection.after.get(&association_type)?.clone();
        let schema = done.get(&association_type).map(|registered| schema(&association.subject, registered));
        Some(AssociatedSchema { association, schema })
    };
    projection.written.iter().filter_map(shown).collect()
}

/// The longest answer that a run can have.
fn pending_response(wanted: &ValidatedGroup, projection: &Projection<'_>, done: &RegisteredSchemas) -> PendingResponse {
    let shown = |association: &Association| AssociatedSchema {
        association: association.clone(),
        schema: done.get(&association.association_type).map(|registered| schema(&association.subject, registered)),
    };
    let (resource_name, resource_namespace) = wanted.names.clone().unzip();
    PendingResponse::Associated(ResourceAssociations {
        resource_name,
        resource_namespace,
        resource_id: wanted.id.clone(),
        resource_type: Some(TOPIC.to_owned()),
        associations: projection.after.values().map(shown).collect(),
    })
}

/// A response without associations, with what the request says of the resource.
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
    let Registered { id, version, guid, content, ts, deleted, state, .. } = registered.clone();
    VersionedSchema {
        subject: subject.clone(),
        version,
        id,
        guid,
        content,
        ts,
        deleted,
        state,
        tagged: Vec::new(),
        created_by: None,
    }
}
