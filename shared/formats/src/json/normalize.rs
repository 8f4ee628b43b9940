//! Prints a JSON Schema in normalized form, which is the stored text with the members of every object sorted
//! (json-canonical.md, normalize).

use crate::json_text::{Json, KeyOrder};

/// Prints a JSON Schema in its normalized form: compact, with the members of every object sorted.
pub(super) fn print(json: &Json) -> String {
    json.root().to_text(KeyOrder::Sorted)
}
