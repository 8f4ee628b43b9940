//! Pretty-prints JSON text with one member on each line. Only white space changes: a parser would change the digits of
//! numbers.

/// The deepest level of nesting that is indented further. Without a limit, a deep text would grow a thousand times.
const MAX_LEVELS: usize = 32;

/// Pretty-prints a JSON text, and ends it with a newline. Only white space changes. Each level of nesting is indented
/// by two more spaces, up to 32 levels.
pub fn indented(json: &str) -> String {
    let mut text = String::new();
    let mut depth = 0_usize;
    let mut in_string = false;
    let mut is_escaped = false;
    for character in json.chars() {
        if in_string {
            in_string = is_escaped || character != '"';
            is_escaped = !is_escaped && character == '\\';
            text.push(character);
        } else if !character.is_ascii_whitespace() {
            let has_opened = text.ends_with(['{', '[']);
            let closes = matches!(character, '}' | ']');
            depth = (depth + usize::from(has_opened)).saturating_sub(usize::from(closes));
            if has_opened != closes || text.ends_with(',') {
                text.extend(["\n", &"  ".repeat(depth.min(MAX_LEVELS))]);
            }
            text.push(character);
            text.extend((character == ':').then_some(' '));
            in_string = character == '"';
        }
    }
    text + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_white_space_outside_strings_changes() {
        for (json, expected) in [
            (r#""a, {b}: \" \\""#, "\"a, {b}: \\\" \\\\\"\n"),
            (r#"{"a\\":[1.10, {}],"b":[]}"#, "{\n  \"a\\\\\": [\n    1.10,\n    {}\n  ],\n  \"b\": []\n}\n"),
        ] {
            assert_eq!(indented(json), expected);
        }
    }
}
