//! Builds parse errors that point to a place in the text of an Avro schema.

use crate::SchemaError;
use crate::json_text::{Json, KeyOrder, Value};

/// How many characters of the text of a schema a message quotes at most.
const SHOWN: usize = 200;

/// Shortens `text` to the length that an error message may quote.
pub(super) fn shorten(text: &str) -> String {
    registrar_text::shorten(text, SHOWN)
}

/// Returns an error that says `what`, followed by the JSON pointer of the value in `json` whose id is `source`.
pub(super) fn error_at(json: &Json, source: u32, what: &str) -> SchemaError {
    let pointer = json.root().pointer_to(source);
    let place = if pointer.is_empty() { "/" } else { &pointer };
    SchemaError::new(format!("{what} (at {place})")).with_pointer(&pointer)
}

/// Returns a JSON value as text, shortened to the length that an error message may quote.
pub(super) fn show(value: Value<'_>) -> String {
    shorten(&value.to_text(KeyOrder::Kept))
}
