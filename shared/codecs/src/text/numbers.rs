//! Wraps the numbers in a schema's JSON text in marked strings, and unwraps them again, so that `serde_json` does not
//! round those with many digits.

/// The start of a string that stands in for a number, as it is spelled in JSON text, with its opening quote.
const OPENING: &str = "\"\\u0000number ";

/// The start of a string that stands in for a number, after the JSON has been parsed.
const MARK: &str = "\0number ";

/// Returns the text of a number that `quoted` has wrapped in a marked string, or `None` for an ordinary string.
pub(crate) fn carried(text: &str) -> Option<&str> {
    text.strip_prefix(MARK)
}

/// Replaces each number for which `should_quote` is true by a marked string, which [`carried`] reads.
pub(crate) fn quoted(json: &str, should_quote: fn(&str) -> bool) -> String {
    let mut text = String::with_capacity(json.len());
    let mut rest = json;
    while let Some(start) = rest.find(|first: char| matches!(first, '"' | '-' | '0'..='9')) {
        text.push_str(&rest[..start]);
        rest = &rest[start..];

        let is_string = rest.starts_with('"');
        let length = if is_string { string_length(rest) } else { number_length(rest) };
        let token = &rest[..length];
        if !is_string && should_quote(token) {
            text.extend([OPENING, token, "\""]);
        } else {
            text.push_str(token);
        }
        rest = &rest[length..];
    }
    text + rest
}

/// Returns the length of the string at the start of `json`, with both its quotes.
fn string_length(json: &str) -> usize {
    let mut is_escaped = false;
    for (offset, byte) in json.bytes().enumerate().skip(1) {
        if byte == b'"' && !is_escaped {
            return offset + 1;
        }
        is_escaped = byte == b'\\' && !is_escaped;
    }
    json.len()
}

fn number_length(json: &str) -> usize {
    json.find(|next| !matches!(next, '-' | '+' | '.' | 'e' | 'E' | '0'..='9')).unwrap_or(json.len())
}

pub(crate) fn unquoted(json: &str) -> String {
    let mut parts = json.split(OPENING);
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + &part.replacen('"', "", 1))
}
