//! Replaces unpaired UTF-16 surrogates in JSON. Java and Python store them, but UTF-8 text cannot have one.

use std::borrow::Cow;

/// The temporary placeholder for half a UTF-16 surrogate pair in JSON that was read. It stays until the schema version
/// that contains it is known, so that a note to the user can name that version. The placeholder consists of
/// noncharacters, which Unicode reserves for such use.
pub(crate) const MARK: &str = "\u{fdd0}\u{fdef}\u{fdd0}";
/// The text that replaces half a surrogate pair. Java writes the same in UTF-8, so the schema keeps its guid.
pub(crate) const REPLACEMENT: &str = "?";

/// Replaces each escape of half a surrogate pair in a JSON text by [`MARK`].
pub(crate) fn marked(json: &str) -> Cow<'_, str> {
    if !json.contains("\\ud") && !json.contains("\\uD") {
        return json.into();
    }
    let unit = |at: usize| u16::from_str_radix(json.get(at..at + 6)?.strip_prefix("\\u")?, 16).ok();
    let mut text = String::new();
    let mut copied = 0;
    let mut at = 0;
    while let Some(found) = json.as_bytes().get(at..).and_then(|rest| rest.iter().position(|&byte| byte == b'\\')) {
        at += found;
        at += match (unit(at), unit(at + 6)) {
            (Some(0xD800..=0xDBFF), Some(0xDC00..=0xDFFF)) => 12,
            (Some(0xD800..=0xDFFF), _) => {
                text.extend([&json[copied..at], MARK]);
                copied = at + 6;
                6
            }
            // This skips the escaped character too, so that the second backslash of `\\` starts no escape.
            _ => 2,
        };
    }
    if copied == 0 { json.into() } else { (text + &json[copied..]).into() }
}
