//! Spellings that the registry has stored and the library refuses, rewritten to mean the same (json-validity.md, Stored texts).

use serde_json::{Map, Value, json};

/// Keywords whose values are data.
const DATA: [&str; 4] = ["const", "default", "enum", "examples"];
/// Keywords whose members are schemas by name.
const NAMED: [&str; 6] =
    ["$defs", "definitions", "dependencies", "dependentSchemas", "patternProperties", "properties"];

/// Rewrites a schema, or a list of schemas, with all below it.
pub(super) fn standardize(value: &mut Value) {
    match value {
        Value::Object(keywords) => standardize_keywords(keywords),
        Value::Array(schemas) => schemas.iter_mut().for_each(standardize),
        _ => {}
    }
}

fn standardize_keywords(keywords: &mut Map<String, Value>) {
    keywords.retain(|keyword, value| keyword != "$schema" || !value.is_null());
    for (keyword, value) in keywords.iter_mut().filter(|(keyword, _)| !DATA.contains(&keyword.as_str())) {
        match (keyword.as_str(), value) {
            ("$id" | "id" | "$ref", Value::String(uri)) => *uri = escaped(uri),
            (keyword, Value::Object(schemas)) if NAMED.contains(&keyword) => {
                for schema in schemas.values_mut() {
                    match schema.as_bool().filter(|_| keyword == "dependencies") {
                        // Draft-04 has no booleans as schemas.
                        Some(holds) => *schema = if holds { json!({}) } else { json!({ "not": {} }) },
                        None => standardize(schema),
                    }
                }
            }
            (_, value) => standardize(value),
        }
    }
}

/// Percent-encodes what a URI cannot have.
fn escaped(uri: &str) -> String {
    let fragment = uri.find('#').unwrap_or(uri.len());
    let byte = |(at, byte): (usize, u8)| {
        let is_legal = byte.is_ascii_graphic() && !b"\"<>\\^`{|}".contains(&byte);
        let is_reserved = at > fragment && b"#[]".contains(&byte);
        if is_legal && !is_reserved { char::from(byte).to_string() } else { format!("%{byte:02X}") }
    };
    uri.bytes().enumerate().map(byte).collect()
}
