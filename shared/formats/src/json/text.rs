//! Reads and prints a JSON Schema as the registry stores it: compact, with numbers as Java prints them
//! (json-canonical.md, stored text).

use super::number;
use crate::SchemaError;
use crate::json_text::{Json, JsonKind, JsonSyntax, KeyOrder};

/// The syntax in which a JSON Schema is read. Like Confluent, it accepts `NaN` and the infinities, which are then
/// stored as strings.
const SYNTAX: JsonSyntax = JsonSyntax { comments: false, non_finite: true };

/// Parses a schema's text as JSON, and rewrites its numbers into their stored spelling. Text after the first value is
/// dropped without an error. Any JSON value passes, since IMPORT mode does not validate schemas. See [`check_root`].
pub(super) fn read(text: &str) -> Result<Json, SchemaError> {
    if text.trim_matches(|c: char| c <= ' ').is_empty() {
        return Err(SchemaError::new("Empty schema"));
    }
    let (mut stored, _) = Json::parse_prefix(text, SYNTAX)
        .map_err(|error| SchemaError::new(error.to_string()).with_line(error.line()))?;
    stored.rewrite_numbers(number::stored);
    if !text.contains("NaN") && !text.contains("Infinity") {
        return Ok(stored);
    }
    // They are strings now and count as such, also where a number is expected.
    Json::parse(&print(&stored), SYNTAX).map_err(|error| SchemaError::new(error.to_string()))
}

/// Checks that the root of a JSON Schema is an object or a boolean.
pub(super) fn check_root(json: &Json) -> Result<(), SchemaError> {
    if matches!(json.root().kind(), JsonKind::Object | JsonKind::Bool) {
        return Ok(());
    }
    let found = format!("{:?}", json.root().kind()).to_uppercase();
    Err(SchemaError::new(format!("expected an object or boolean at the root, found {found}")))
}

/// Prints a JSON Schema that [`read`] has parsed as the registry stores it: compact, with its members in their order.
pub(super) fn print(json: &Json) -> String {
    json.root().to_text(KeyOrder::Kept)
}
