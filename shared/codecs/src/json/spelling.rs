//! Rewrites the non-standard parts of a stored JSON Schema, which the registry has accepted and the `jsonschema`
//! library would refuse, into standard ones with the same meaning (json-validity.md, Stored texts).

use super::BASE;
use super::pattern::with_plain_escapes;
use crate::error::{CodecError, Result};
use serde_json::{Map, Value, json};
use std::collections::HashSet;

/// The JSON Schema keywords whose values are plain data, and so must not be rewritten as if they were subschemas.
pub(super) const DATA_KEYWORDS: [&str; 4] = ["const", "default", "enum", "examples"];
/// The JSON Schema keywords whose value is an object that maps names or patterns to subschemas.
pub(super) const SCHEMA_MAP_KEYWORDS: [&str; 6] =
    ["$defs", "definitions", "dependencies", "dependentSchemas", "patternProperties", "properties"];

/// Rewrites the non-standard spellings in a schema or a list of schemas, at every depth, so that the `jsonschema`
/// library accepts them. `is_in_urn` says that the nearest enclosing `$id` is a URN, which has no path.
pub(super) fn standardize(value: &mut Value, is_in_urn: bool) -> Result<()> {
    match value {
        Value::Object(keywords) => standardize_keywords(keywords, is_in_urn),
        Value::Array(schemas) => schemas.iter_mut().try_for_each(|schema| standardize(schema, is_in_urn)),
        _ => Ok(()),
    }
}

/// Whether a JSON Schema keyword has a non-standard value that has no effect, such as a negative `minLength`, so that
/// the keyword can be removed.
fn is_ignored(keyword: &str, value: &Value) -> bool {
    match keyword {
        "$schema" => value.is_null(),
        "format" | "contentEncoding" | "contentMediaType" => !value.is_string() && !value.is_object(),
        "minLength" | "minItems" | "minProperties" => value.as_i64().is_some_and(i64::is_negative),
        // Draft 3 has this flag in the property.
        "required" => value == false,
        _ => false,
    }
}

/// Returns what follows the scheme of an absolute URI.
fn after_scheme(uri: &str) -> Option<&str> {
    uri.split_once(':').filter(|(scheme, _)| !scheme.contains(['/', '#', '?'])).map(|(_, rest)| rest)
}

fn is_relative_path(uri: &str) -> bool {
    !uri.is_empty() && !uri.starts_with('#') && after_scheme(uri).is_none()
}

/// Rewrites one schema object and its subschemas, so that the `jsonschema` library accepts spellings that the registry
/// has stored. `outer_is_urn` says that the nearest `$id` around it is a URN, which has no path.
fn standardize_keywords(keywords: &mut Map<String, Value>, outer_is_urn: bool) -> Result<()> {
    keywords.retain(|keyword, value| !is_ignored(keyword, value));

    let is_in_urn = has_urn_as_id(keywords).unwrap_or(outer_is_urn);

    if let Some(Value::Object(schemas)) = keywords.get_mut("patternProperties") {
        *schemas =
            std::mem::take(schemas).into_iter().map(|(name, schema)| (with_plain_escapes(&name), schema)).collect();
    }

    for (keyword, value) in keywords.iter_mut().filter(|(keyword, _)| !DATA_KEYWORDS.contains(&keyword.as_str())) {
        match (keyword.as_str(), value) {
            ("$id" | "id", Value::String(uri)) => standardize_uri(uri, outer_is_urn),
            ("$ref", Value::String(uri)) => standardize_uri(uri, is_in_urn),
            (keyword, Value::Object(schemas)) if SCHEMA_MAP_KEYWORDS.contains(&keyword) => {
                for schema in schemas.values_mut() {
                    match (keyword, schema.as_bool()) {
                        // Draft-04 has no booleans as schemas.
                        ("dependencies", Some(true)) => *schema = json!({}),
                        ("dependencies", Some(false)) => *schema = json!({ "not": {} }),
                        _ => standardize(schema, is_in_urn)?,
                    }
                }
            }
            // The library assumes what the meta-schema demands: that `required` repeats no name, because it counts the
            // names that it finds, and that `multipleOf` is above zero, because it divides by it.
            ("required", Value::Array(names)) => {
                let mut seen = HashSet::new();
                names.retain(|name| seen.insert(name.to_string()));
            }
            ("multipleOf", Value::Number(number)) if number.as_f64().is_some_and(|divisor| divisor <= 0.0) => {
                return Err(CodecError::of_schema(format_args!("multipleOf is {number}, and must be above zero")));
            }
            (_, value) => standardize(value, is_in_urn)?,
        }
    }
    Ok(())
}

/// Returns whether the `$id` of a schema object is a URN, or `None` if it has no `$id`, or only a fragment.
fn has_urn_as_id(keywords: &Map<String, Value>) -> Option<bool> {
    let id = keywords.get("$id").or_else(|| keywords.get("id"))?.as_str()?;
    if id.starts_with('#') {
        return None;
    }
    Some(after_scheme(id).is_some_and(|rest| !rest.starts_with('/')))
}

/// Percent-encodes an `$id` or `$ref`. A relative path cannot be resolved against a URN, so if the base is one, the
/// path is first made absolute under `BASE`. It then names the schema reference that has this path as its name.
fn standardize_uri(uri: &mut String, is_base_urn: bool) {
    if is_base_urn && is_relative_path(uri) {
        *uri = format!("{BASE}{}", uri.trim_start_matches('/'));
    }
    *uri = escaped(uri);
}

/// Percent-encodes the characters of `uri` that are not allowed in a URI, such as spaces.
fn escaped(uri: &str) -> String {
    let fragment = uri.find('#').unwrap_or(uri.len());
    let byte = |(at, byte): (usize, u8)| {
        let is_legal = byte.is_ascii_graphic() && !b"\"<>\\^`{|}".contains(&byte);
        let is_reserved = at > fragment && b"#[]".contains(&byte);
        if is_legal && !is_reserved { char::from(byte).to_string() } else { format!("%{byte:02X}") }
    };
    uri.bytes().enumerate().map(byte).collect()
}
