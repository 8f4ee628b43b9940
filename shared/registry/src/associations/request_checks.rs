//! Validates a request that changes the associations between a topic and subjects, as far as that needs no stored data
//! (rest-api.md appendix A, "Validation").

use super::creation::{check_frozen, settle};
use super::query::is_topic;
use super::{AssociationInfo, AssociationOp, AssociationRequest};
use crate::{RegistryError, SchemaRequest};
use registrar_model::{AssociationType, Lifecycle, Resource, Subject, TOPIC, name_fault};
use std::collections::BTreeSet;

/// Adjacent creates or upserts of a resource's associations, or one delete, after the checks that need no table read.
#[derive(Clone, Debug)]
pub(super) struct ValidatedGroup {
    /// The resource's name and namespace. It is `None` for a delete that names the resource only by its id.
    pub(super) names: Option<(String, String)>,
    /// The resource's id. Only a dry run may lack it.
    pub(super) id: Option<String>,
    pub(super) changes: ChangeGroup,
}

/// Adjacent creates or upserts of associations, or one delete. One transaction commits the whole group.
#[derive(Clone, Debug)]
pub(super) enum ChangeGroup {
    Create(Vec<RequestedAssociation>),
    Upsert(Vec<RequestedAssociation>),
    Delete {
        /// The association types to delete, or `None` for all.
        types: Option<Vec<AssociationType>>,
        cascade: bool,
        /// Whether it is an error if there is nothing to delete.
        must_exist: bool,
    },
}

/// An association that a request wants to create or update, with its type (key or value) and its subject parsed.
#[derive(Clone, Debug)]
pub(super) struct RequestedAssociation {
    pub(super) association_type: AssociationType,
    /// The subject that is named after the topic, such as `:.namespace:orders-value`. A STRONG association must use it.
    pub(super) default_subject: Subject,
    pub(super) subject: Option<Subject>,
    pub(super) lifecycle: Option<Lifecycle>,
    pub(super) frozen: Option<bool>,
    pub(super) schema: Option<SchemaRequest>,
    pub(super) normalize: bool,
}

/// Whether an association request was sent alone or within a batch, which have slightly different checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    /// The association request was sent alone, as the whole HTTP body.
    Single,
    /// The association request is one of a batch. It may name each association type only once, deletes included.
    Batch,
}

impl RegistryError {
    pub(super) fn association(property: &'static str, detail: impl Into<String>) -> Self {
        Self::InvalidAssociation { property, detail: detail.into() }
    }

    pub(super) fn empty_association_member(property: &'static str) -> Self {
        Self::association(property, "cannot be null or empty")
    }

    pub(super) fn repeated_association_type(association_type: AssociationType) -> Self {
        let name = association_type.name();
        let detail = format!("may only appear once per request, but '{name}' appears more than once");
        Self::association("associationType", detail)
    }

    pub(super) fn weak_without_subject() -> Self {
        Self::association("subject", "must be provided for WEAK associations")
    }

    pub(super) fn frozen_with_other_subject(own: &Subject) -> Self {
        Self::association("subject", format!("frozen associations must use subject '{own}'"))
    }

    pub(super) fn weak_with_schema() -> Self {
        Self::association("lifecycle", "cannot be WEAK when schema is provided")
    }
}

impl ValidatedGroup {
    /// Validates an association request without reading the table, and splits its changes into groups that commit
    /// together. It checks the resource first and then each change, and returns the first fault as the error.
    pub(super) fn read(
        request: &AssociationRequest,
        origin: Origin,
        dry_run: bool,
    ) -> Result<Vec<Self>, RegistryError> {
        let name = named(request.resource_name.as_deref(), "resourceName")?;
        let namespace = named(request.resource_namespace.as_deref(), "resourceNamespace")?;
        let id = request.resource_id.clone().filter(|id| !id.is_empty());
        if id.is_none() && !dry_run {
            return Err(RegistryError::empty_association_member("resourceId"));
        }
        if !is_topic(request.resource_type.as_deref()) {
            return Err(RegistryError::association("resourceType", format!("must be '{TOPIC}'")));
        }
        let resource = Resource { name, namespace, id: id.clone().unwrap_or_default() };
        if !resource.fits() {
            return Err(RegistryError::association("resourceId", "is too long together with the names"));
        }
        if request.ops.is_empty() {
            return Err(RegistryError::empty_association_member("associations"));
        }
        let wanted = |changes| Self {
            names: Some((resource.name.clone(), resource.namespace.clone())),
            id: id.clone(),
            changes,
        };
        Ok(groups(&resource, &request.ops, origin)?.into_iter().map(wanted).collect())
    }

    /// Builds a delete of the resource's associations of these `types`, or of all if `types` is empty. Unknown types
    /// match nothing.
    pub(super) fn delete(id: &str, types: &[String], cascade: bool) -> Self {
        let named = types.iter().filter_map(|name| AssociationType::parse(name)).collect();
        let types = (!types.is_empty()).then_some(named);
        Self { names: None, id: Some(id.to_owned()), changes: ChangeGroup::Delete { types, cascade, must_exist: true } }
    }

    /// Returns a copy of the group in which each association has the subject that `target` returns for it, if any.
    /// Returns `None` if `target` replaces no subject.
    pub(super) fn with_subjects(&self, target: impl Fn(&RequestedAssociation) -> Option<Subject>) -> Option<Self> {
        self.changes.requests().iter().find_map(&target)?;
        let mut wanted = self.clone();
        if let ChangeGroup::Create(requests) | ChangeGroup::Upsert(requests) = &mut wanted.changes {
            for info in requests {
                info.subject = target(info).or_else(|| info.subject.take());
            }
        }
        Some(wanted)
    }

    /// Whether any association of the group comes with a schema, which is registered before the change is committed.
    pub(super) fn has_schemas(&self) -> bool {
        self.changes.requests().iter().any(|info| info.schema.is_some())
    }
}

fn groups(resource: &Resource, ops: &[AssociationOp], origin: Origin) -> Result<Vec<ChangeGroup>, RegistryError> {
    let mut groups: Vec<ChangeGroup> = Vec::new();
    let mut seen = BTreeSet::new();
    for op in ops {
        let one = ChangeGroup::read(resource, op, origin)?;
        if origin == Origin::Batch
            && let Some(twice) = one.types().into_iter().find(|&named| !seen.insert(named))
        {
            return Err(RegistryError::repeated_association_type(twice));
        }
        if let ChangeGroup::Create(requests) = &one {
            requests.iter().try_for_each(|info| settle(info).map(drop))?;
        }
        match (groups.last_mut(), one) {
            (Some(ChangeGroup::Create(all)), ChangeGroup::Create(requests))
            | (Some(ChangeGroup::Upsert(all)), ChangeGroup::Upsert(requests)) => {
                all.extend(requests);
            }
            (_, one) => groups.push(one),
        }
    }
    Ok(groups)
}

impl ChangeGroup {
    /// Returns the associations that this group creates or upserts. A delete has none.
    pub(super) fn requests(&self) -> &[RequestedAssociation] {
        match self {
            Self::Create(requests) | Self::Upsert(requests) => requests,
            Self::Delete { .. } => &[],
        }
    }

    fn read(resource: &Resource, op: &AssociationOp, origin: Origin) -> Result<Self, RegistryError> {
        Ok(match op {
            AssociationOp::Create(info) => Self::Create(vec![RequestedAssociation::created(resource, info, origin)?]),
            AssociationOp::Upsert(info) => Self::Upsert(vec![RequestedAssociation::upserted(resource, info)?]),
            AssociationOp::Delete { association_type, cascade } => {
                let types = Some(vec![type_of(association_type.as_deref())?]);
                Self::Delete { types, cascade: *cascade, must_exist: false }
            }
        })
    }

    fn types(&self) -> Vec<AssociationType> {
        match self {
            Self::Create(requests) | Self::Upsert(requests) => {
                requests.iter().map(|info| info.association_type).collect()
            }
            Self::Delete { types, .. } => types.clone().unwrap_or_default(),
        }
    }
}

impl RequestedAssociation {
    fn read(resource: &Resource, info: &AssociationInfo) -> Result<Self, RegistryError> {
        if info.subject.as_deref().is_some_and(|subject| subject.is_empty() || subject.chars().any(char::is_control)) {
            return Err(RegistryError::association("subject", "must not be empty"));
        }
        let association_type = type_of(info.association_type.as_deref())?;
        Ok(Self {
            association_type,
            default_subject: Resource::default_subject(&resource.name, &resource.namespace, association_type),
            subject: info.subject.as_deref().map(Subject::parse),
            lifecycle: info.lifecycle,
            frozen: info.frozen,
            schema: info.schema.clone(),
            normalize: info.normalize,
        })
    }

    /// Validates an association to create. One that comes with a schema becomes STRONG. In a batch, a lifecycle that
    /// contradicts this is reported before an invalid subject or type.
    fn created(resource: &Resource, given: &AssociationInfo, origin: Origin) -> Result<Self, RegistryError> {
        if origin == Origin::Batch {
            check_strong_with_schema(given)?;
        }
        let mut info = Self::read(resource, given)?;
        check_strong_with_schema(given)?;
        if info.schema.is_some() {
            info.lifecycle = Some(Lifecycle::Strong);
        }
        let lifecycle = info.lifecycle.unwrap_or(Lifecycle::Weak);
        check_frozen(lifecycle, info.frozen)?;
        if lifecycle == Lifecycle::Weak && info.subject.is_none() {
            return Err(RegistryError::weak_without_subject());
        }
        Ok(info)
    }

    /// Validates an association to upsert. Omitted members depend on the existing one, so they are checked later.
    fn upserted(resource: &Resource, info: &AssociationInfo) -> Result<Self, RegistryError> {
        let info = Self::read(resource, info)?;
        if info.lifecycle == Some(Lifecycle::Weak) {
            if info.schema.is_some() {
                return Err(RegistryError::weak_with_schema());
            }
            if info.frozen == Some(true) {
                let detail = "association with lifecycle of WEAK cannot be frozen";
                return Err(RegistryError::association("frozen", detail));
            }
        }
        Ok(info)
    }
}

fn check_strong_with_schema(info: &AssociationInfo) -> Result<(), RegistryError> {
    match (&info.schema, info.lifecycle, info.frozen) {
        (Some(_), Some(Lifecycle::Weak), _) => Err(RegistryError::weak_with_schema()),
        (Some(_), _, Some(false)) => {
            Err(RegistryError::association("frozen", "cannot be false when a schema is provided"))
        }
        _ => Ok(()),
    }
}

fn named(name: Option<&str>, property: &'static str) -> Result<String, RegistryError> {
    let name = name.unwrap_or_default();
    match name_fault(name) {
        None => Ok(name.to_owned()),
        Some(fault) => Err(RegistryError::association(property, fault)),
    }
}

fn type_of(name: Option<&str>) -> Result<AssociationType, RegistryError> {
    let Some(name) = name.filter(|name| !name.is_empty()) else { return Ok(AssociationType::Value) };
    let unknown = || RegistryError::association("associationType", "must be either 'key' or 'value'");
    AssociationType::parse(name).ok_or_else(unknown)
}
