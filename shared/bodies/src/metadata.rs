//! Reads the `metadata` of a request body (rest-api.md §3.5).

use crate::read::{BodyError, Members, map, set, string};
use registrar_api as api;
use registrar_formats::json_text::Value;
use registrar_model::Metadata;

/// Reads a metadata object from a request body. If `tags`, `properties` or `sensitive` is absent or `null`, it is
/// empty.
pub fn read(value: Value<'_>) -> Result<Option<Metadata>, BodyError> {
    let members = Members::like::<api::Metadata<'_>>(value)?;
    Ok(Some(Metadata {
        tags: members.get("tags", |value| map(value, set))?.unwrap_or_default(),
        properties: members.get("properties", |value| map(value, string))?.unwrap_or_default(),
        sensitive: members.get("sensitive", set)?.unwrap_or_default(),
    }))
}
