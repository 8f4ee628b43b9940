//! The request types of the operations on associations (links between topics and subjects), independent of HTTP.

use crate::SchemaRequest;
use registrar_model::Lifecycle;

/// Changes of one resource's associations. The registry refuses a request that lacks a required member (42212).
#[derive(Clone, Debug, Default)]
pub struct AssociationRequest {
    /// The name of the resource whose associations change, which is a topic's name.
    pub resource_name: Option<String>,
    /// The namespace of the resource.
    pub resource_namespace: Option<String>,
    /// The id of the resource. Only a dry run may leave it out.
    pub resource_id: Option<String>,
    /// The type of the resource. The default and only valid value is `topic`.
    pub resource_type: Option<String>,
    /// The creates, upserts and deletes to apply, in order. In a batch, each association type may occur only once.
    pub ops: Vec<AssociationOp>,
}

impl AssociationRequest {
    /// Returns the associations of the request's creates and upserts, so that the caller can edit them.
    pub fn infos_mut(&mut self) -> impl Iterator<Item = &mut AssociationInfo> {
        self.ops.iter_mut().filter_map(|op| match op {
            AssociationOp::Create(info) | AssociationOp::Upsert(info) => Some(info),
            AssociationOp::Delete { .. } => None,
        })
    }
}

/// One change of a resource's associations: a create, an upsert or a delete.
#[derive(Clone, Debug)]
pub enum AssociationOp {
    /// Creates an association. If the resource has one of this type, it must equal the requested one.
    Create(AssociationInfo),
    /// Adds an association if it is missing, or registers a new schema for an existing STRONG one. An added association
    /// must be WEAK, except in IMPORT or FORWARD mode.
    Upsert(AssociationInfo),
    /// Deletes an association.
    Delete {
        /// Which association to delete: `key`, or by default `value`.
        association_type: Option<String>,
        /// Whether the subject of a STRONG association is deleted as well.
        cascade: bool,
    },
}

/// An association between a topic and a subject, as a create or an upsert requests it. It is not validated yet.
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
    /// Whether to normalize the association's schema even if the configuration does not ask for that.
    pub normalize: bool,
}

/// Which associations a list shows.
#[derive(Clone, Debug, Default)]
pub struct AssociationFilter {
    /// The type of the resources whose associations are listed. The default is `topic`, and other types match nothing.
    pub resource_type: Option<String>,
    /// The association types to list, `key` or `value`. An empty list means both.
    pub association_types: Vec<String>,
    /// If set, only associations with this lifecycle are listed.
    pub lifecycle: Option<Lifecycle>,
}

/// A request for one resource's associations within a batch read. It names the resource by its id or, without one, by
/// its name and namespace.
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
    /// Selects the subjects that have no association of the requested types.
    None,
    /// Selects the subjects that have an association of the requested types with this lifecycle.
    Some(Lifecycle),
}

/// A filter for the list of schemas, which selects subjects by their associations with topics.
#[derive(Clone, Debug, Default)]
pub struct SubjectAssociations {
    /// The type of the resources whose associations count. The default is `topic`, and other types match no
    /// association.
    pub resource_type: Option<String>,
    /// The association types that count, `key` or `value`. An empty list means both.
    pub association_types: Vec<String>,
    /// The lifecycles that a subject's associations may have. An empty list accepts both STRONG and WEAK.
    pub lifecycles: Vec<ListedLifecycle>,
}
