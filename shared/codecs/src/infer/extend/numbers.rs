//! Carries the numbers of a schema through `serde_json` as strings, since it would round those with many digits.

/// The start of such a string, as `serde_json` writes it.
const OPENING: &str = "\"\\u0000number ";

pub(super) fn quoted(json: &str) -> String {
    let (mut text, mut rest) = (String::with_capacity(json.len()), json);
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
            text.extend([OPENING, &rest[..length], "\""]);
            length
        };
        rest = &rest[length..];
    }
    text + rest
}

pub(super) fn unquoted(json: &str) -> String {
    let mut parts = json.split(OPENING);
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + &part.replacen('"', "", 1))
}
