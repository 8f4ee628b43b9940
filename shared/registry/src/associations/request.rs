//! Requests of the association calls, without HTTP.

use crate::SchemaRequest;
use registrar_model::Lifecycle;

/// Changes of one resource's associations. The registry refuses a request that lacks a required member (42212).
#[derive(Clone, Debug, Default)]
pub struct AssociationRequest {
    /// Name of the resource.
    pub resource_name: Option<String>,
    /// The namespace of the resource.
    pub resource_namespace: Option<String>,
    /// The id of the resource. Only a dry run may leave it out.
    pub resource_id: Option<String>,
    /// The type of the resource. The default and only valid value is `topic`.
    pub resource_type: Option<String>,
    /// The changes, in order; at most one of each association type.
    pub ops: Vec<AssociationOp>,
}

impl AssociationRequest {
    /// The associations to create or to change.
    pub fn infos_mut(&mut self) -> impl Iterator<Item = &mut AssociationInfo> {
        self.ops.iter_mut().filter_map(|op| match op {
            AssociationOp::Create(info) | AssociationOp::Upsert(info) => Some(info),
            AssociationOp::Delete { .. } => None,
        })
    }
}

/// One change.
#[derive(Clone, Debug)]
pub enum AssociationOp {
    /// Creates an association. If the resource has one of this type, it must equal the requested one.
    Create(AssociationInfo),
    /// Adds an association if it is missing, or registers a new schema for an existing STRONG one. An added association
    /// must be WEAK, except in IMPORT mode.
    Upsert(AssociationInfo),
    /// Deletes an association.
    Delete {
        /// Which association to delete: `key`, or by default `value`.
        association_type: Option<String>,
        /// Whether the subject of a STRONG association is deleted as well.
        cascade: bool,
    },
}

/// An association as asked for.
#[derive(Clone, Debug, Default)]
pub struct AssociationInfo {
    /// The subject to associate. With `None`, an existing association keeps its subject, and a new STRONG one gets the
    /// subject that is named after the topic.
    pub subject: Option<String>,
    /// The part of the topic's records that the subject describes: `key`, or by default `value`.
    pub association_type: Option<String>,
    /// Whether the subject belongs to the resource (STRONG) or is only linked to it (WEAK).
    pub lifecycle: Option<Lifecycle>,
    /// Whether the association is frozen. That follows from the lifecycle, but a client may state it.
    pub frozen: Option<bool>,
    /// A schema to register under the subject.
    pub schema: Option<SchemaRequest>,
    /// Whether to normalize that schema; OR-ed with the configuration.
    pub normalize: bool,
}

/// Which associations a list shows.
#[derive(Clone, Debug, Default)]
pub struct AssociationFilter {
    /// Type of the resources; `topic` where absent.
    pub resource_type: Option<String>,
    /// Association types; none stands for all.
    pub association_types: Vec<String>,
    /// If set, only associations with this lifecycle are listed.
    pub lifecycle: Option<Lifecycle>,
}

/// One resource of a batch read: by its id or, without one, by its names.
#[derive(Clone, Debug, Default)]
#[allow(missing_docs, reason = "as `AssociationRequest`")]
pub struct AssociationGet {
    pub resource_name: Option<String>,
    pub resource_namespace: Option<String>,
    pub resource_id: Option<String>,
    pub filter: AssociationFilter,
}

/// A value by which a list of schemas is filtered: the lifecycle of their subjects' associations, or no association.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListedLifecycle {
    /// Subjects without a matching association.
    None,
    /// Subjects with a matching association of this lifecycle.
    Some(Lifecycle),
}

/// Which schemas to list by the associations of their subjects.
#[derive(Clone, Debug, Default)]
pub struct SubjectAssociations {
    /// Type of the resources; any where absent.
    pub resource_type: Option<String>,
    /// Association types; none stands for all.
    pub association_types: Vec<String>,
    /// The lifecycles that a subject's associations may have. An empty list accepts both STRONG and WEAK.
    pub lifecycles: Vec<ListedLifecycle>,
}
