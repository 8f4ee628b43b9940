//! Indexes subschemas by `$id` or `id`, so that `$ref` can find them in JSON Schema drafts 4 to 7.

use std::sync::Arc;

use super::location::base_within;
use super::read::Reader;
use super::tolerance::Tolerance;
use crate::SchemaError;
use crate::fast_map::FastMap;
use crate::json::draft::Draft;
use crate::json_text::{JsonKind, Value};

/// Maps the text of a subschema's `$id` or `id` to that subschema's position in its JSON tree and its base URI.
pub(super) type LocationsById = FastMap<String, (u32, Arc<str>)>;

/// Indexes all objects at and below `top` by their `$id` or `id`, even objects that are no schemas. If several have the
/// same id, the first one counts. `around` is the base URI that is in effect at `top`.
///
/// Under the strict rules for new schemas, it fails if one of these ids is a string that is no valid URI.
pub(super) fn within(
    draft: Draft,
    tolerance: Tolerance,
    reader: &Reader<'_>,
    top: Value<'_>,
    around: &Arc<str>,
) -> Result<LocationsById, SchemaError> {
    let mut found = LocationsById::default();
    if !is_container(top) {
        return Ok(found);
    }
    let mut stack = vec![(top, Arc::clone(around))];
    while let Some((value, around)) = stack.pop() {
        let base = base_within(draft, tolerance, &around, value).map_err(|what| reader.error(value, &what))?;
        if let Some(id) = value.get(draft.id_keyword()).and_then(Value::as_str) {
            found.entry(id.to_owned()).or_insert_with(|| (value.id(), Arc::clone(&base)));
        }
        let first_below = stack.len();
        let below = value.items().chain(value.members().map(|(_, member)| member));
        stack.extend(below.filter(|value| is_container(*value)).map(|value| (value, Arc::clone(&base))));
        stack[first_below..].reverse();
    }
    Ok(found)
}

fn is_container(value: Value<'_>) -> bool {
    matches!(value.kind(), JsonKind::Object | JsonKind::Array)
}
