//! Finds the comments in a text file, where bytes that are not UTF-8 are tolerated.

use std::ops::Range;

/// How a kind of file writes comments. Bytes that are not UTF-8 are read as Latin-1 within a comment. Elsewhere they
/// are refused, because a wrong guess would change a name or a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Comments {
    /// The file has no comments, as in JSON.
    None,
    /// Comments begin with `#`, as in TOML and plain lists.
    Hash,
    /// Comments are written with `//` or `/* */`, as in Protobuf and Cedar.
    Slashes,
    /// Comments are written with `--` or `/* */`, as in SQL.
    Dashes,
}

impl Comments {
    /// Returns the byte ranges of the comments in a text, in order. A comment marker within quotes begins no comment,
    /// and neither does a `#` within a word.
    pub(crate) fn find(self, bytes: &[u8]) -> Vec<Range<usize>> {
        let mut found = Vec::new();
        let mut at = 0;
        while let Some(rest @ [first, ..]) = bytes.get(at..) {
            let begins_word = at == 0 || bytes[at - 1].is_ascii_whitespace();
            let comment = match (self, rest) {
                (Self::Hash, [b'#', ..]) if begins_word => Some(length_through(rest, b"\n")),
                (Self::Slashes, [b'/', b'/', ..]) | (Self::Dashes, [b'-', b'-', ..]) => {
                    Some(length_through(rest, b"\n"))
                }
                (Self::Slashes | Self::Dashes, [b'/', b'*', inner @ ..]) => Some(2 + length_through(inner, b"*/")),
                _ => None,
            };
            found.extend(comment.map(|length| at..at + length));
            at += comment.unwrap_or_else(|| if matches!(first, b'"' | b'\'') { quoted_length(rest) } else { 1 });
        }
        found
    }
}

fn length_through(bytes: &[u8], end: &[u8]) -> usize {
    bytes.windows(end.len()).position(|window| window == end).map_or(bytes.len(), |at| at + end.len())
}

/// Returns the length of the string that `bytes` begins with. One that is not closed ends with its line.
fn quoted_length(bytes: &[u8]) -> usize {
    let mut at = 1;
    while let Some(&byte) = bytes.get(at) {
        at += if byte == b'\\' { 2 } else { 1 };
        if byte == bytes[0] || byte == b'\n' {
            break;
        }
    }
    at
}
