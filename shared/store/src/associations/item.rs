//! The stored form of a resource, such as a topic, with its associations to subjects. The resource's own item and the
//! index items that find it all have this form.

use super::codec::decode_resource;
use crate::StoreError;
use crate::table::Item;
use crate::table::attributes::Attributes;
use registrar_model::{Association, Resource};

pub(crate) const BODY: &str = "as";

/// A resource, such as a topic, with its associations to subjects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ResourceItem {
    /// The name, namespace and id of the resource, such as a topic.
    pub resource: Resource,
    /// The resource's associations, at most one of each type. A copy that is stored with a subject has only one.
    pub associations: Vec<Association>,
}

impl ResourceItem {
    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        decode_resource(Attributes::of(item).binary(BODY)?)
    }
}
