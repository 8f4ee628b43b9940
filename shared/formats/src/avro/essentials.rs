//! Shortens the stored text of an Avro schema to what a compatibility check looks at. Documentation and custom properties,
//! such as a generator's sample values, can be most of a text, and skipping them is far cheaper than parsing them.

/// The keys whose values are types, or lists of types or of fields.
const NESTING_KEYS: [&str; 4] = ["type", "fields", "items", "values"];
/// The other keys that a verdict can depend on, or whose value must not be `null`.
const KEPT_KEYS: [&str; 7] = ["name", "namespace", "aliases", "symbols", "size", "default", "order"];

/// Returns `text` with `null` as the value of every member that no verdict depends on. Returns `None` if it has what a
/// canonical text lacks, such as a comment or an escape in a key.
pub fn essentials(text: &str) -> Option<String> {
    let bytes = text.as_bytes();
    let mut shortened = String::new();
    let mut copied = 0;
    let mut at = 0;

    while let Some(&byte) = bytes.get(at) {
        if byte != b'"' {
            if byte == b'/' || byte.is_ascii_whitespace() {
                return None;
            }
            at += 1;
            continue;
        }

        let end = end_of_string(bytes, at)?;
        let key = &text[at + 1..end - 1];
        at = end;
        if bytes.get(at) != Some(&b':') || NESTING_KEYS.contains(&key) {
            continue;
        }
        if key.contains('\\') {
            return None;
        }

        let value_start = at + 1;
        at = end_of_value(bytes, value_start)?;
        if !KEPT_KEYS.contains(&key) {
            shortened.push_str(&text[copied..value_start]);
            shortened.push_str("null");
            copied = at;
        }
    }
    shortened.push_str(&text[copied..]);
    Some(shortened)
}

/// Returns the offset after the string whose opening quote is at `start`.
fn end_of_string(bytes: &[u8], start: usize) -> Option<usize> {
    let mut at = start + 1;
    loop {
        at += bytes.get(at..)?.iter().position(|&byte| byte == b'"' || byte == b'\\')?;
        if bytes[at] == b'"' {
            return Some(at + 1);
        }
        at += 2;
    }
}

/// Returns the offset of the comma or brace that follows the value of a member.
fn end_of_value(bytes: &[u8], start: usize) -> Option<usize> {
    let mut depth = 0_usize;
    let mut at = start;
    loop {
        match bytes.get(at)? {
            b'"' => {
                at = end_of_string(bytes, at)?;
                continue;
            }
            b',' | b'}' if depth == 0 => return Some(at),
            b'{' | b'[' => depth += 1,
            b'}' | b']' => depth = depth.checked_sub(1)?,
            b'/' => return None,
            _ => {}
        }
        at += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::essentials;

    #[test]
    fn only_what_a_verdict_needs_stays() {
        let field = r#"{"name":"a","type":{"type":"array","items":"int","x":[{"type":"]\"}"}]},"default":[{"doc":1}],"doc":"ä,"}"#;
        let short = r#"{"name":"a","type":{"type":"array","items":"int","x":null},"default":[{"doc":1}],"doc":null}"#;
        let record = |field| format!(r#"{{"type":"record","name":"A","fields":[{field}],"aliases":["B"]}}"#);
        assert_eq!(essentials(&record(field)), Some(record(short)));
        assert_eq!(essentials(r#""int""#).as_deref(), Some(r#""int""#));
    }

    #[test]
    fn a_text_that_is_not_canonical_is_left_to_the_parser() {
        for text in
            [r#"{"typ\u0065":"int"}"#, r#"{"type" :"int"}"#, r#"{"type":"int"/*"x":*/}"#, r#"{"x":[1"#, r#"{"x":"\"#]
        {
            assert_eq!(essentials(text), None, "{text}");
        }
    }
}
