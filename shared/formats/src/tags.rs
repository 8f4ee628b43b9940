//! The types for the tags inside a schema: tagged fields and records, and edits of their tags (rest-api.md §3.7, §6.6).

use std::collections::HashSet;

use strum::VariantArray as _;

use crate::SchemaError;

/// The limit on the total bytes in the paths of a schema's tagged fields and records. Listing them fails beyond it.
const MAX_PATH_BYTES: usize = 8 << 20;

/// Whether the element of a schema that carries tags is a field or a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, strum::VariantArray)]
pub enum EntityKind {
    /// A field of Avro or Protobuf, or a property of a JSON Schema.
    Field,
    /// An Avro record, a Protobuf message, or an object of a JSON Schema.
    Record,
}

impl EntityKind {
    /// Returns both kinds of element that can carry tags: fields and records.
    pub fn all() -> &'static [Self] {
        Self::VARIANTS
    }

    /// Returns the name in requests and responses: `sr_field` or `sr_record`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Field => "sr_field",
            Self::Record => "sr_record",
        }
    }
}

/// A field or record of a schema, with the tags that it has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TaggedEntity {
    /// The path of the field or record, such as `shop.Order.email` in Avro, or `object.address.object.street` in JSON
    /// Schema.
    pub path: String,
    /// Whether the tagged element is a field or a record.
    pub kind: EntityKind,
    /// The tags of the field or record, each once.
    pub tags: Vec<String>,
}

/// A change of the tags of one field or record. The tags in `add` are added before those in `remove` are removed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TagEdit {
    /// The path of the field or record whose tags are changed, such as `shop.Order.email`.
    pub path: String,
    /// Whether `path` names a field or a record.
    pub kind: EntityKind,
    /// The tags to add. One that the field or record already has is not added again.
    pub add: Vec<String>,
    /// The tags to remove. One that the field or record does not have is ignored.
    pub remove: Vec<String>,
}

impl TagEdit {
    /// Returns the path of the edited field or record without its leading dot, which is optional (rest-api.md §3.7).
    pub(crate) fn plain_path(&self) -> &str {
        self.path.strip_prefix('.').unwrap_or(&self.path)
    }

    /// Returns the error for a path at which the schema has no field or record, in Confluent's words.
    pub(crate) fn no_match(&self) -> SchemaError {
        SchemaError::new(format!("No matching path '{}' found in the schema", self.path))
    }
}

/// The ordered tags of one field or record, to which edits are applied.
#[derive(Default)]
pub(crate) struct TagList {
    tags: Vec<String>,
    known: HashSet<String>,
}

impl TagList {
    /// Creates the list of a field or record that has `tags`, in their order.
    pub(crate) fn new(tags: Vec<String>) -> Self {
        Self { known: tags.iter().cloned().collect(), tags }
    }

    /// Appends the tags of `edit.add` that the list lacks, and then removes those of `edit.remove`.
    pub(crate) fn change(&mut self, edit: &TagEdit) {
        self.extend(edit.add.clone());
        let removed: HashSet<&String> = edit.remove.iter().filter(|tag| self.known.remove(*tag)).collect();
        if !removed.is_empty() {
            self.tags.retain(|tag| !removed.contains(tag));
        }
    }

    /// Appends each of `tags` that the list does not have yet.
    pub(crate) fn extend(&mut self, tags: Vec<String>) {
        let known = &mut self.known;
        self.tags.extend(tags.into_iter().filter(|tag| known.insert(tag.clone())));
    }

    pub(crate) fn into_vec(self) -> Vec<String> {
        self.tags
    }
}

/// Collects the tagged fields and records of a schema, and fails once their paths are too long in all.
#[derive(Default)]
pub(crate) struct EntityCollector {
    entities: Vec<TaggedEntity>,
    bytes: usize,
}

impl EntityCollector {
    /// Adds a field or record, unless it has no tags. Fails once all paths together are longer than `MAX_PATH_BYTES`.
    pub(crate) fn add(&mut self, path: String, kind: EntityKind, tags: Vec<String>) -> Result<(), SchemaError> {
        if tags.is_empty() {
            return Ok(());
        }
        self.bytes += path.len();
        if self.bytes > MAX_PATH_BYTES {
            return Err(SchemaError::new(format!("the paths of the tags have more than {MAX_PATH_BYTES} bytes")));
        }
        self.entities.push(TaggedEntity { path, kind, tags });
        Ok(())
    }

    pub(crate) fn into_vec(self) -> Vec<TaggedEntity> {
        self.entities
    }
}
