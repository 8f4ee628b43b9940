//! The table keys of associations (links from a topic to a subject), of their topics, and of the topics' namespaces.

use crate::protocol::key::escape;
use registrar_model::{AssociationType, ContextName, Resource, TOPIC};

pub(crate) const NAMESPACES_PK: &str = "AS";
pub(crate) const ASSOCIATION_PREFIX: &str = "A#";

pub(crate) fn association_sk(id: &str, association_type: AssociationType) -> String {
    format!("{ASSOCIATION_PREFIX}{}#{}", escape(id), association_type.name())
}

pub(crate) fn associated_pk(context: &ContextName) -> String {
    format!("{}/D/A", escape(context.as_str()))
}

pub(crate) fn resource_pk(id: &str) -> String {
    format!("A/{TOPIC}/{}", escape(id))
}

pub(crate) fn resource_name_pk(name: &str) -> String {
    format!("AN/{TOPIC}/{}", escape(name))
}

pub(crate) fn by_name_sk(resource: &Resource) -> String {
    format!("{}#{}", escape(&resource.namespace), escape(&resource.id))
}

/// Returns the prefix of the sort keys that selects one namespace among the resources of one name
/// ([`resource_name_pk`]).
pub(crate) fn namespace_prefix(namespace: &str) -> String {
    format!("{}#", escape(namespace))
}

pub(crate) fn namespace_pk(namespace: &str) -> String {
    format!("AS/{TOPIC}/{}", escape(namespace))
}

pub(crate) fn by_namespace_sk(resource: &Resource) -> String {
    format!("{}#{}", escape(&resource.name), escape(&resource.id))
}

pub(crate) fn namespace_sk(namespace: &str) -> String {
    format!("={namespace}")
}
