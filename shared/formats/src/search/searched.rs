//! Extracts the parts of a schema that a search looks at: names, owners and tags. Indexing and matching both use this,
//! so they agree.

use registrar_model::{Metadata, SchemaContent, SchemaType};

use crate::name_tree::NameTree;
use crate::{SchemaError, avro, json, protobuf};

pub(super) fn name_tree(content: &SchemaContent) -> Result<NameTree, SchemaError> {
    match content.schema_type {
        SchemaType::Avro => avro::name_tree::of(&content.text),
        SchemaType::Json => json::name_tree::of(&content.text),
        SchemaType::Protobuf => protobuf::name_tree::of(&content.text),
    }
}

/// Returns the values of a schema's metadata properties `owner` and `owner_…`, except those marked as sensitive. A
/// search looks at no other metadata property.
pub(super) fn owners(content: &SchemaContent) -> impl Iterator<Item = &str> {
    content.metadata.iter().flat_map(Metadata::owners)
}

/// Returns the tags in a schema's metadata, each as a pair of a path pattern, such as `**.email`, and the tag.
pub(super) fn tags_by_path(content: &SchemaContent) -> impl Iterator<Item = (&str, &str)> {
    let paths = content.metadata.iter().flat_map(|metadata| &metadata.tags);
    paths.flat_map(|(path, tags)| tags.iter().map(|tag| (path.0.as_str(), tag.0.as_str())))
}
