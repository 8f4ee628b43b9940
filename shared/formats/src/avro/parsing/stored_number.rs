//! Decides how a JSON number is spelled in a stored Avro schema (avro-canonical.md).

use crate::number::integer::is_integer;
use crate::number::java_double::java_double;

/// Returns how a JSON number is spelled in a stored Avro schema. An integer keeps its digits, and `-0` becomes `0`. Any
/// other number is read as a double and printed as Java does.
pub(super) fn stored(text: &str) -> Box<str> {
    if text == "-0" {
        return "0".into();
    }
    if is_integer(text) {
        return text.into();
    }
    java_double(text.parse().unwrap_or(f64::NAN)).into()
}
