//! The resource after a request, change by change. Nothing here reads.

use super::creation::{NewAssociation, check_frozen, settle};
use super::request_checks::{ChangeGroup, RequestedAssociation, ValidatedGroup};
use crate::protocol::{ReferrerScan, SubjectState};
use crate::{DeniedOperation, RegistryError, SchemaRequest};
use registrar_model::{Association, AssociationType, Guid, Lifecycle, Resource, Subject};
use registrar_store::ResourceItem;
use std::collections::{BTreeMap, BTreeSet};

/// The items that were read for a request.
#[derive(Debug)]
pub(super) struct ResourceState {
    /// The resource, if it has associations.
    pub(super) before: Option<ResourceItem>,
    /// Every subject that the request may touch.
    pub(super) subjects: BTreeMap<Subject, SubjectState>,
    /// Their referrers in other subjects.
    pub(super) referred: BTreeMap<Subject, ReferrerScan>,
}

impl ResourceState {
    pub(super) fn is_referred(&self, subject: &Subject) -> bool {
        self.referred.get(subject).is_some_and(|referred| referred.blocked.is_some())
    }

    /// The subject that the named one is an alias of. The resource's own subject, and one that it is associated with
    /// already, stand for themselves, so that a request can be repeated.
    pub(super) fn alias_target(&self, info: &RequestedAssociation) -> Option<Subject> {
        let is_known = |subject: &Subject| self.associations().iter().any(|old| old.subject == *subject);
        let subject = info.subject.as_ref().filter(|subject| **subject != info.own && !is_known(subject))?;
        Some(subject.alias_target(self.subjects.get(subject)?.head.alias()?))
    }

    pub(super) fn associations(&self) -> &[Association] {
        self.before.as_ref().map_or(&[], |item| &item.associations)
    }
}

/// The time and the guids of new associations.
pub(super) struct Stamp {
    pub(super) now: u64,
    /// The last change of a restored association.
    pub(super) updated: Option<u64>,
    /// One for each type.
    pub(super) guids: [Guid; 2],
}

impl Stamp {
    fn guid(&self, association_type: AssociationType) -> Guid {
        self.guids[usize::from(association_type == AssociationType::Value)]
    }
}

/// The resource as a run leaves it.
pub(super) struct Projection<'a> {
    wanted: &'a ValidatedGroup,
    /// The resource, if it has associations already.
    known: Option<&'a Resource>,
    stamp: &'a Stamp,
    standings: BTreeMap<Subject, ProjectedSubject<'a>>,
    /// Its associations, by type.
    pub(super) after: BTreeMap<AssociationType, Association>,
    /// The schemas to be registered, or known.
    pub(super) tasks: Vec<SchemaTask>,
    /// The types of new or changed associations, in order of the request.
    pub(super) written: Vec<AssociationType>,
    /// The subjects that are deleted with their associations.
    pub(super) subjects_to_delete: BTreeSet<Subject>,
    /// A subject that has other associations already. Other schemas of the subject are told first.
    conflict: Option<RegistryError>,
}

/// A schema that an association was sent with.
#[derive(Clone, Debug)]
pub(super) struct SchemaTask {
    pub(super) association_type: AssociationType,
    pub(super) subject: Subject,
    pub(super) schema: SchemaRequest,
    pub(super) normalize: bool,
    pub(super) need: SubjectRequirement,
}

/// What the request demands of the subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SubjectRequirement {
    /// The subject has the schema: a create that is repeated.
    Known,
    /// The subject has no other schema: a create of a STRONG association.
    Only,
    /// The subject accepts the schema.
    Any,
}

/// A subject with its counts after the changes so far.
struct ProjectedSubject<'a> {
    state: &'a SubjectState,
    associations: u64,
    strong: u64,
    live: u64,
    is_referred: bool,
}

impl<'a> Projection<'a> {
    /// Applies the run to the items that were read, or refuses it.
    pub(super) fn of(
        wanted: &'a ValidatedGroup,
        read: &'a ResourceState,
        stamp: &'a Stamp,
    ) -> Result<Self, RegistryError> {
        let standing = |state: &'a SubjectState| ProjectedSubject {
            state,
            associations: state.head.associations,
            strong: state.head.strong,
            live: state.head.live,
            is_referred: read.is_referred(&state.subject),
        };
        let mut projection = Self {
            wanted,
            known: read.before.as_ref().map(|item| &item.resource),
            stamp,
            standings: read.subjects.iter().map(|(subject, state)| (subject.clone(), standing(state))).collect(),
            after: read.associations().iter().map(|it| (it.association_type, it.clone())).collect(),
            tasks: Vec::new(),
            written: Vec::new(),
            subjects_to_delete: BTreeSet::new(),
            conflict: None,
        };

        match &wanted.run {
            ChangeGroup::Create(infos) => projection.create(infos)?,
            ChangeGroup::Upsert(infos) => projection.upsert(infos)?,
            ChangeGroup::Delete { types, cascade, must_exist } => {
                projection.delete(types.as_deref(), *cascade, *must_exist)?;
            }
        }
        Ok(projection)
    }

    /// To be called after the schemas have been judged, and before they are registered.
    pub(super) fn check_conflict(&mut self) -> Result<(), RegistryError> {
        self.conflict.take().map_or(Ok(()), Err)
    }

    fn create(&mut self, infos: &'a [RequestedAssociation]) -> Result<(), RegistryError> {
        self.check_writable(infos.iter().map(|info| info.subject.as_ref().unwrap_or(&info.own)))?;
        check_types(infos)?;
        let mut added = Vec::new();
        for info in infos {
            let new = settle(info)?;
            self.check_import(info, &new.subject)?;
            if let Some(old) = self.after.get(&info.association_type) {
                check_own_subject(info, old)?;
                if old.subject != new.subject || old.lifecycle != new.lifecycle {
                    return Err(self.exists(info.association_type));
                }
                self.ask(info, &new.subject, SubjectRequirement::Known);
                continue;
            }
            self.check_first_schema(info, &new)?;
            added.push((info, new));
        }
        self.add(added)
    }

    /// Without a schema, an upsert of an association that exists changes nothing. Defaults are filled in first, for all
    /// associations of the run.
    fn upsert(&mut self, infos: &'a [RequestedAssociation]) -> Result<(), RegistryError> {
        let known = |info: &RequestedAssociation| self.after.get(&info.association_type).map(|old| &old.subject);
        self.check_writable(infos.iter().filter_map(|info| info.subject.as_ref().or_else(|| known(info))))?;
        check_types(infos)?;
        let mut added = Vec::new();
        for info in infos {
            match self.after.get(&info.association_type) {
                Some(old) => check_schema_allowed(info, old)?,
                None => added.push((info, self.new_by_upsert(info)?)),
            }
        }
        for info in infos {
            if let Some(old) = self.after.get(&info.association_type).cloned() {
                self.update(info, &old)?;
            }
        }
        self.add(added)
    }

    /// A STRONG association is created together with its topic, by a create. In IMPORT an upsert may do it as well.
    fn new_by_upsert(&self, info: &RequestedAssociation) -> Result<NewAssociation, RegistryError> {
        if info.schema.is_some() {
            let detail = "cannot be provided when adding an association to an existing topic; an association with a \
                          schema must be created with the topic";
            return Err(RegistryError::association("schema", detail));
        }
        let new = settle(info)?;
        if new.lifecycle == Lifecycle::Strong && !self.imports(&new.subject) {
            let detail =
                "cannot be STRONG when creating an association; STRONG associations must be created with the topic";
            return Err(RegistryError::association("lifecycle", detail));
        }
        Ok(new)
    }

    /// An association cannot be changed; an upsert can only bring another schema for a STRONG one.
    fn update(&mut self, info: &RequestedAssociation, old: &Association) -> Result<(), RegistryError> {
        if info.subject.as_ref().is_some_and(|subject| *subject != old.subject) {
            check_own_subject(info, old)?;
            if info.lifecycle.is_none() && info.schema.is_none() {
                let detail = "at least lifecycle or schema must be provided for update";
                return Err(RegistryError::association("lifecycle", detail));
            }
            return Err(RegistryError::association("subject", "subject of association cannot be changed"));
        }
        if info.frozen.is_some_and(|frozen| frozen != old.lifecycle.is_frozen()) {
            return Err(RegistryError::association("frozen", "frozen attribute of association cannot be changed"));
        }
        match (old.lifecycle, info.lifecycle) {
            (Lifecycle::Strong, Some(Lifecycle::Weak)) => return Err(frozen(old)),
            (Lifecycle::Weak, Some(strong @ Lifecycle::Strong)) => check_frozen(strong, Some(false))?,
            _ => {}
        }
        self.check_import(info, &old.subject)?;
        self.ask(info, &old.subject, SubjectRequirement::Any);
        Ok(())
    }

    /// Adds new associations, after all rules that concern several of them.
    fn add(&mut self, added: Vec<(&RequestedAssociation, NewAssociation)>) -> Result<(), RegistryError> {
        if added.is_empty() {
            return Ok(());
        }
        self.check_lifecycles(&added)?;
        for (info, new) in &added {
            let live = self.standings.get(&new.subject).map_or(0, |standing| standing.live);
            if info.schema.is_none() && live == 0 {
                return Err(RegistryError::NoActiveVersion(new.subject.clone()));
            }
        }
        for (info, new) in added {
            self.associate(info, new)?;
        }
        self.check_names()
    }

    /// All associations of a resource have one lifecycle.
    fn check_lifecycles(&self, added: &[(&RequestedAssociation, NewAssociation)]) -> Result<(), RegistryError> {
        let old = self.after.values().map(|old| (old.association_type, old.lifecycle));
        let all: Vec<_> = old.chain(added.iter().map(|(info, new)| (info.association_type, new.lifecycle))).collect();
        if all.iter().all(|(_, lifecycle)| *lifecycle == all[0].1) {
            return Ok(());
        }
        let texts: Vec<String> =
            all.iter().map(|(of, lifecycle)| format!("{}={}", of.name(), lifecycle.name())).collect();
        let detail =
            format!("all associations for a resource must have the same lifecycle, but got {}", texts.join(", "));
        Err(RegistryError::association("lifecycle", detail))
    }

    /// The names of a resource never change.
    fn check_names(&self) -> Result<(), RegistryError> {
        let (Some((name, namespace)), Some(known)) = (&self.wanted.names, self.known) else { return Ok(()) };
        let pairs = [("resourceName", name, &known.name), ("resourceNamespace", namespace, &known.namespace)];
        match pairs.into_iter().find(|(_, given, known)| given != known) {
            None => Ok(()),
            Some((property, _, known)) => Err(RegistryError::association(
                property,
                format!("must be '{known}' as in the resource's associations"),
            )),
        }
    }

    fn imports(&self, subject: &Subject) -> bool {
        self.standings.get(subject).is_some_and(|standing| standing.state.mode().takes_ids())
    }

    fn check_writable<'s>(&self, mut subjects: impl Iterator<Item = &'s Subject>) -> Result<(), RegistryError> {
        let read_only = |subject: &&Subject| {
            self.standings.get(*subject).is_some_and(|standing| standing.state.mode().is_read_only())
        };
        match subjects.find(read_only) {
            None => Ok(()),
            Some(subject) => Err(DeniedOperation::ReadOnlyAssociation(subject.clone()).into()),
        }
    }

    /// In IMPORT versions are imported by themselves, and associations come without schemas.
    fn check_import(&self, info: &RequestedAssociation, subject: &Subject) -> Result<(), RegistryError> {
        if info.schema.is_some() && self.imports(subject) {
            return Err(RegistryError::association("schema", "cannot be provided in IMPORT mode"));
        }
        Ok(())
    }

    /// Outside IMPORT the subject of a STRONG association is created with its first schema.
    fn check_first_schema(&self, info: &RequestedAssociation, new: &NewAssociation) -> Result<(), RegistryError> {
        if new.lifecycle == Lifecycle::Weak || self.imports(&new.subject) {
            return Ok(());
        }
        if info.schema.is_none() {
            let detail = "schema must be provided when creating a frozen association";
            return Err(RegistryError::association("schema", detail));
        }
        Ok(())
    }

    fn associate(&mut self, info: &RequestedAssociation, new: NewAssociation) -> Result<(), RegistryError> {
        let NewAssociation { subject, lifecycle } = new;
        let strong = lifecycle == Lifecycle::Strong;
        if let Some(standing) = self.standings.get_mut(&subject) {
            if strong && standing.associations > 0 {
                self.conflict.get_or_insert(RegistryError::SubjectAssociated(subject.clone()));
            } else if standing.strong > 0 {
                return Err(RegistryError::SubjectStronglyAssociated(subject));
            } else if strong && standing.is_referred {
                return Err(RegistryError::SubjectReferenced(subject));
            }
            standing.associations += 1;
            standing.strong += u64::from(strong);
        }

        self.ask(info, &subject, SubjectRequirement::Only);
        let association = Association {
            subject,
            guid: self.stamp.guid(info.association_type),
            association_type: info.association_type,
            lifecycle,
            created: self.stamp.now,
            updated: self.stamp.updated.unwrap_or(self.stamp.now),
        };
        self.written.push(info.association_type);
        self.after.insert(info.association_type, association);
        Ok(())
    }

    /// Notes the schema of an association, if it has one.
    fn ask(&mut self, info: &RequestedAssociation, subject: &Subject, need: SubjectRequirement) {
        let Some(schema) = info.schema.clone() else { return };
        let association_type = info.association_type;
        let normalize = info.normalize;
        self.tasks.push(SchemaTask { association_type, subject: subject.clone(), schema, normalize, need });
    }

    /// A schema was registered for an existing association.
    pub(super) fn touch(&mut self, association_type: AssociationType) {
        if let Some(association) = self.after.get_mut(&association_type) {
            association.updated = self.stamp.now;
            self.written.push(association_type);
        }
    }

    fn delete(
        &mut self,
        types: Option<&[AssociationType]>,
        cascade: bool,
        must_exist: bool,
    ) -> Result<(), RegistryError> {
        let is_selected = |it: &&Association| types.is_none_or(|types| types.contains(&it.association_type));
        let to_delete: Vec<Association> = self.after.values().filter(is_selected).cloned().collect();
        if to_delete.is_empty() && must_exist {
            return Err(RegistryError::AssociationNotFound(self.wanted.id.clone().unwrap_or_default()));
        }

        for old in to_delete {
            self.check_writable(std::iter::once(&old.subject))?;
            let strong = old.lifecycle == Lifecycle::Strong;
            if strong && !cascade {
                return Err(frozen(&old));
            }

            let deletes_subject = strong && !self.imports(&old.subject);
            if let Some(standing) = self.standings.get_mut(&old.subject) {
                if deletes_subject && standing.is_referred {
                    return Err(RegistryError::SubjectReferenced(old.subject));
                }
                standing.associations = standing.associations.saturating_sub(1);
                standing.strong = standing.strong.saturating_sub(u64::from(strong));
                if deletes_subject {
                    standing.live = 0;
                }
            }

            if deletes_subject {
                self.subjects_to_delete.insert(old.subject.clone());
            }
            self.after.remove(&old.association_type);
        }
        Ok(())
    }

    /// The refusal of a create whose association exists with other values. It tells the name of the resource as it is
    /// known.
    pub(super) fn exists(&self, association_type: AssociationType) -> RegistryError {
        let name = self.known.map(|resource| resource.name.clone()).unwrap_or_default();
        RegistryError::AssociationExists(association_type, name)
    }
}

/// A type that a run names twice is refused after the subjects that cannot be written.
fn check_types(infos: &[RequestedAssociation]) -> Result<(), RegistryError> {
    let mut seen = BTreeSet::new();
    match infos.iter().find(|info| !seen.insert(info.association_type)) {
        None => Ok(()),
        Some(twice) => Err(RegistryError::repeated_association_type(twice.association_type)),
    }
}

/// Where a STRONG association exists, a request can name only the subject that belongs to the resource.
fn check_own_subject(info: &RequestedAssociation, old: &Association) -> Result<(), RegistryError> {
    if old.lifecycle == Lifecycle::Strong && info.subject.as_ref().is_some_and(|subject| *subject != info.own) {
        return Err(RegistryError::frozen_with_other_subject(&info.own));
    }
    Ok(())
}

/// An association keeps its lifecycle if the request gives none.
fn check_schema_allowed(info: &RequestedAssociation, old: &Association) -> Result<(), RegistryError> {
    if info.schema.is_some() && info.lifecycle.unwrap_or(old.lifecycle) == Lifecycle::Weak {
        return Err(RegistryError::weak_with_schema());
    }
    Ok(())
}

fn frozen(association: &Association) -> RegistryError {
    RegistryError::AssociationFrozen(association.association_type, association.subject.clone())
}
