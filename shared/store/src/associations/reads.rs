//! Reads the associations between resources, such as topics, and subjects: by resource id, name, namespace or subject.

use super::item::ResourceItem;
use super::key::{ASSOCIATION_PREFIX, NAMESPACES_PK, namespace_pk, namespace_prefix, resource_name_pk};
use crate::protocol::parse_key::{Partition, unexpected_key};
use crate::subjects::key::subject_pk;
use crate::table::Range;
use crate::{Key, Store, StoreError};
use registrar_model::Subject;

impl Store {
    /// Reads the resource with this id, such as a topic, and its associations. Returns `None` if it has no
    /// associations.
    pub async fn resource(&self, id: &str) -> Result<Option<ResourceItem>, StoreError> {
        self.get(&Key::Resource(id.to_owned())).await?.as_ref().map(ResourceItem::decode).transpose()
    }

    /// Reads the resources that have this name, with their associations. Without a `namespace`, it reads those of all
    /// namespaces.
    pub async fn resources_named(&self, name: &str, namespace: Option<&str>) -> Result<Vec<ResourceItem>, StoreError> {
        let prefix = namespace.map(namespace_prefix).unwrap_or_default();
        self.resources(Range::all(resource_name_pk(name), prefix)).await
    }

    /// Reads the resources of a namespace, such as the topics of a cluster, with their associations.
    pub async fn resources_in(&self, namespace: &str) -> Result<Vec<ResourceItem>, StoreError> {
        self.resources(Range::all(namespace_pk(namespace), "")).await
    }

    /// Reads the associations of a subject. Each entry has one association and its resource.
    pub async fn associations_with(&self, subject: &Subject) -> Result<Vec<ResourceItem>, StoreError> {
        self.resources(Range::all(subject_pk(subject), ASSOCIATION_PREFIX)).await
    }

    /// Reads the sorted list of the namespaces of associated resources. It may include namespaces without any resource.
    pub async fn namespaces(&self) -> Result<Vec<String>, StoreError> {
        let items = self.query(Range::all(NAMESPACES_PK.to_owned(), "=")).await?;
        let namespaces = items.iter().map(|item| match Partition::Namespaces.key(item.sort_key()) {
            Some(Key::Namespace(namespace)) => Ok(namespace),
            _ => Err(unexpected_key("namespace", item.sort_key())),
        });
        namespaces.collect()
    }

    async fn resources(&self, range: Range) -> Result<Vec<ResourceItem>, StoreError> {
        self.query(range).await?.iter().map(ResourceItem::decode).collect()
    }
}
