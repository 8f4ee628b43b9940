//! Percent-encodes text for URLs, and strips control characters from text for terminals.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;
use std::fmt::Display;

/// Returns a value as one line, without the control characters that a terminal would obey. An absent or empty value is
/// `-`.
pub fn plain(value: &Value) -> String {
    let text = match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Array(values) => values.iter().map(plain).collect::<Vec<_>>().join(","),
        other => other.to_string(),
    };
    if text.is_empty() { "-".to_owned() } else { text.replace(char::is_control, " ") }
}

/// Percent-encodes a text for use as a segment of a URL path, or as the value of a query parameter.
pub(crate) fn encoded(text: impl Display) -> String {
    const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');
    utf8_percent_encode(&text.to_string(), RESERVED).to_string()
}
