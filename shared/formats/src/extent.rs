//! Measures how deeply a schema text nests and about how many values it has, in one pass over its bytes before it is
//! parsed.

use crate::json_text::plain_length;
use registrar_model::SchemaType;

/// The nesting depth of a schema text and about how many values it has, measured without parsing it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Extent {
    /// How deeply the braces and square brackets of the text nest. In Protobuf, only braces count.
    pub nesting: usize,
    /// A slightly low estimate of the number of values, with which the parser's memory grows. It counts the objects,
    /// arrays and commas of JSON, or the bodies, statements and commas of Protobuf.
    pub values: usize,
}

/// Measures the nesting and the values of a JSON text without parsing it. For other texts the result is arbitrary.
pub fn json_extent(text: &[u8]) -> Extent {
    scan(text, Language { quotes: b"\"", separators: b",", comment_ends: Some(b"\n\r"), brackets: true })
}

/// Measures how deeply a schema's text nests and about how many values it has, without parsing it.
pub fn extent(schema_type: SchemaType, text: &str) -> Extent {
    match schema_type {
        SchemaType::Avro => json_extent(text.as_bytes()),
        SchemaType::Json => {
            scan(text.as_bytes(), Language { quotes: b"\"", separators: b",", comment_ends: None, brackets: true })
        }
        SchemaType::Protobuf => scan(
            text.as_bytes(),
            Language { quotes: b"\"'", separators: b",;", comment_ends: Some(b"\n"), brackets: false },
        ),
    }
}

/// The punctuation of a schema language that `scan` must know: its quotes, separators, comments and brackets.
#[derive(Clone, Copy)]
struct Language {
    quotes: &'static [u8],
    separators: &'static [u8],
    /// The bytes that end a `//` comment in the schema language, or `None` if the language has no comments.
    comment_ends: Option<&'static [u8]>,
    /// Whether square brackets count as a level of nesting, as they do in JSON but not in Protobuf.
    brackets: bool,
}

/// Measures how deeply a text nests and about how many values it has. Strings and comments are skipped.
fn scan(text: &[u8], language: Language) -> Extent {
    let mut extent = Extent::default();
    let mut depth = 0_usize;
    let mut offset = 0;

    while let Some(skipped) = text.iter().skip(offset).position(|&byte| is_punctuation(byte)) {
        offset += skipped;
        let byte = text[offset];
        offset = match byte {
            _ if language.quotes.contains(&byte) => after_string(text, offset),
            b'/' => language.comment_ends.map_or(offset + 1, |ends| after_comment(text, offset, ends)),
            b'{' => {
                depth += 1;
                offset + 1
            }
            b'[' if language.brackets => {
                depth += 1;
                offset + 1
            }
            b'}' => {
                depth = depth.saturating_sub(1);
                offset + 1
            }
            b']' if language.brackets => {
                depth = depth.saturating_sub(1);
                offset + 1
            }
            _ => offset + 1,
        };

        let opens_container = byte == b'{' || (byte == b'[' && language.brackets);
        extent.values += usize::from(opens_container || language.separators.contains(&byte));
        extent.nesting = extent.nesting.max(depth);
    }
    extent
}

/// Whether a byte can matter to [`scan`] in any language.
fn is_punctuation(byte: u8) -> bool {
    matches!(byte, b'"' | b'\'' | b',' | b';' | b'/' | b'{' | b'}' | b'[' | b']')
}

/// Returns the byte offset after the quoted string that begins at `start`, or the text's length if it is never closed.
fn after_string(text: &[u8], start: usize) -> usize {
    let quote = text[start];
    let mut at = start + 1;
    while let Some(rest) = text.get(at..) {
        // That search would pass over a single quote.
        at += if quote == b'"' { plain_length(rest) } else { 0 };
        match text.get(at) {
            Some(&byte) if byte == quote => return at + 1,
            Some(b'\\') => at += 2,
            _ => at += 1,
        }
    }
    text.len()
}

/// Skips the comment that the slash at `start` begins, if it begins one. Returns the byte offset at which to continue.
fn after_comment(text: &[u8], start: usize, line_ends: &[u8]) -> usize {
    let rest = &text[start + 1..];
    let end = match rest.first() {
        Some(b'/') => rest.iter().position(|byte| line_ends.contains(byte)),
        Some(b'*') => rest[1..].windows(2).position(|pair| pair == b"*/").map(|at| at + 3),
        _ => Some(0),
    };
    end.map_or(text.len(), |end| start + 1 + end)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts() {
        use SchemaType::{Avro, Json, Protobuf};
        for (schema_type, text, nesting, values) in [
            (Json, "", 0, 0),
            (Json, "1", 0, 0),
            (Json, r#"{"a":[1,2,{"b":"[{,\"[,"}]}"#, 3, 5),
            (Json, "[[[", 3, 3),
            (Json, "]]]}[", 1, 1),
            (Json, r#"["\\",[1]]"#, 2, 3),
            (Json, r#"["unfinished [,"#, 1, 1),
            (Json, r#"["\"#, 1, 1),
            (Avro, "{/* [[ */\"a\":1 // {{\n,\"b\":/1}", 1, 2),
            (Avro, "{/* [[", 1, 1),
            (Avro, "/* a *//* b */ [[[", 3, 3),
            (Avro, "// a\r[[[", 3, 3),
            (Protobuf, "/**//**/ {{ // \r {", 2, 2),
            (Protobuf, "syntax = \"proto3\"; message A { int32 a = 1 [x = '{;']; message B {} /* ; */ } // {", 2, 4),
        ] {
            assert_eq!(extent(schema_type, text), Extent { nesting, values }, "{text}");
        }
    }
}
