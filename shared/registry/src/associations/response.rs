//! The response types of the operations on associations (links between topics and subjects), independent of HTTP.

use crate::{RegistryError, VersionedSchema};
use registrar_model::{Association, Resource};

/// An association with its resource.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the two parts say it")]
pub struct ResourceAssociation {
    pub resource: Resource,
    pub association: Association,
}

/// A resource and some of its associations. A name or id of the resource is `None` if it is not known.
#[derive(Clone, Debug, Default)]
#[allow(missing_docs, reason = "as `AssociationRequest`")]
pub struct ResourceAssociations {
    pub resource_name: Option<String>,
    pub resource_namespace: Option<String>,
    pub resource_id: Option<String>,
    pub resource_type: Option<String>,
    /// The associations that the request has created or changed. A change in a batch returns all of the resource's
    /// associations instead, and a read returns those that it has found.
    pub associations: Vec<AssociatedSchema>,
}

impl ResourceAssociations {
    /// Fills in the resource's missing name, namespace and id from the `found` associations. It fails unless all of
    /// them belong to exactly that resource. The wildcard `-` is compared like any other name.
    pub(super) fn complete(&mut self, found: &[ResourceAssociation]) -> Result<(), RegistryError> {
        let Some(ResourceAssociation { resource: first, .. }) = found.first() else { return Ok(()) };
        let resource = Resource {
            name: self.resource_name.get_or_insert_with(|| first.name.clone()).clone(),
            namespace: self.resource_namespace.get_or_insert_with(|| first.namespace.clone()).clone(),
            id: self.resource_id.get_or_insert_with(|| first.id.clone()).clone(),
        };
        if found.iter().all(|found| found.resource == resource) { Ok(()) } else { Err(RegistryError::NotOneResource) }
    }
}

/// An association, with a schema of its subject where one was registered or asked for.
#[derive(Clone, Debug)]
#[allow(missing_docs, reason = "the two parts say it")]
pub struct AssociatedSchema {
    pub association: Association,
    pub schema: Option<VersionedSchema>,
}
