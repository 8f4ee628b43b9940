//! Reads and edits the lists of `confluent:tags` in schemas that are written in JSON: Avro and JSON Schema
//! (json-tags-rules.md).

use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};

use crate::json_text::{Json, JsonKind, KeyOrder, Value};
use crate::tags::TagList;
use crate::{SchemaError, TagEdit};

/// The key under which an Avro schema or a JSON Schema lists the tags of a field or type.
pub(crate) const TAGS: &str = "confluent:tags";

/// Returns every tag anywhere in a schema, each once. An object's tags come before those of the objects nested in it.
/// Fails if a `confluent:tags` is not a list.
pub(crate) fn inline(json: &Json) -> Result<Vec<String>, SchemaError> {
    let mut found = Vec::new();
    let mut seen = HashSet::new();
    let mut stack = vec![json.root()];
    while let Some(value) = stack.pop() {
        for tag in list(value)? {
            if seen.insert(tag.clone()) {
                found.push(tag);
            }
        }
        let below: Vec<Value<'_>> = value.items().chain(value.members().map(|(_, member)| member)).collect();
        stack.extend(below.into_iter().rev());
    }
    Ok(found)
}

/// Returns the `confluent:tags` of one JSON object, or none if it lacks that key. Fails if they are not a list.
fn list(value: Value<'_>) -> Result<Vec<String>, SchemaError> {
    match value.get(TAGS) {
        None => Ok(Vec::new()),
        Some(tags) if tags.kind() == JsonKind::Array => Ok(texts(tags)),
        Some(tags) => Err(SchemaError::new(format!("{TAGS} is not a list: {}", tags.to_text(KeyOrder::Kept)))),
    }
}

/// Returns the items of a JSON array as texts, without duplicates. Any other JSON value gives an empty list.
pub(crate) fn texts(tags: Value<'_>) -> Vec<String> {
    let mut seen = HashSet::new();
    let text = |tag: Value<'_>| tag.as_str().map_or_else(|| tag.to_text(KeyOrder::Kept), str::to_owned);
    tags.items().map(text).filter(|tag| seen.insert(tag.clone())).collect()
}

/// Returns a copy of `json` with changed tags. Each edit comes with the id of the JSON object whose tags it changes.
pub(crate) fn apply_edits<'e>(
    json: &Json,
    edits: impl IntoIterator<Item = (&'e TagEdit, u32)>,
) -> Result<Json, SchemaError> {
    let mut lists: HashMap<u32, TagList> = HashMap::new();
    for (edit, place) in edits {
        let tags = match lists.entry(place) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert(TagList::new(list(json.value(place))?)),
        };
        tags.change(edit);
    }
    let lists = lists.into_iter().map(|(place, tags)| (place, tags.into_vec())).collect();
    Ok(json.root().with_lists(TAGS, &lists))
}
