//! Carries the numbers of a schema through `serde_json` as strings, since it would round those with many digits.

/// The start of such a string, as `serde_json` writes it.
const OPENING: &str = "\"\\u0000number ";

/// The start of such a string, as it is read.
const MARK: &str = "\0number ";

/// Returns the number that a string carries.
pub(crate) fn carried(text: &str) -> Option<&str> {
    text.strip_prefix(MARK)
}

/// Turns the numbers that `is_wanted` takes into strings.
pub(crate) fn quoted(json: &str, is_wanted: fn(&str) -> bool) -> String {
    let mut text = String::with_capacity(json.len());
    let mut rest = json;
    while let Some(start) = rest.find(|first: char| matches!(first, '"' | '-' | '0'..='9')) {
        text.push_str(&rest[..start]);
        rest = &rest[start..];

        let length = if rest.starts_with('"') {
            let mut is_escaped = true;
            let end = rest.find(|next| {
                let was_escaped = is_escaped;
                is_escaped = !was_escaped && next == '\\';
                !was_escaped && next == '"'
            });
            let length = end.map_or(rest.len(), |end| end + 1);
            text.push_str(&rest[..length]);
            length
        } else {
            let length =
                rest.find(|next| !matches!(next, '-' | '+' | '.' | 'e' | 'E' | '0'..='9')).unwrap_or(rest.len());
            let number = &rest[..length];
            text.extend(if is_wanted(number) { [OPENING, number, "\""] } else { ["", number, ""] });
            length
        };
        rest = &rest[length..];
    }
    text + rest
}

pub(crate) fn unquoted(json: &str) -> String {
    let mut parts = json.split(OPENING);
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + &part.replacen('"', "", 1))
}
