//! Serializes a response as JSON, with a fast path for schema texts.
//!
//! Most of an answer is a schema text, which has a quote every few bytes. `serde_json` copies the pieces between them
//! one by one, and that was a sixth of the instructions of a read. Its formatter gets only bytes in one piece, so such
//! texts travel as bytes.

use serde::{Serialize, Serializer};
use serde_json::ser::Formatter;
use std::cell::Cell;
use std::io::{self, Write};

thread_local! {
    /// Whether [`to_json`] is running on this thread, so that a schema text may be passed as bytes. Any other
    /// serializer would write those as numbers, and serde cannot tell which one is in use.
    static TAKES_BYTES: Cell<bool> = const { Cell::new(false) };
}

/// A guard that restores the earlier value of [`TAKES_BYTES`] when it is dropped, also after a panic.
struct Restore(bool);

impl Drop for Restore {
    fn drop(&mut self) {
        TAKES_BYTES.set(self.0);
    }
}

/// Serializes the body of a response as JSON. It gives the same bytes as `serde_json::to_vec`, but is faster for schema
/// texts.
pub fn to_json(body: &impl Serialize) -> serde_json::Result<Vec<u8>> {
    let _restore = Restore(TAKES_BYTES.replace(true));
    // Most answers fit, and are not copied while they grow.
    let mut json = Vec::with_capacity(1_024);
    body.serialize(&mut serde_json::Serializer::with_formatter(&mut json, BytesAsText))?;
    Ok(json)
}

/// Serializes a schema text as a string, for `serialize_with`. Within [`to_json`] it passes the text as bytes, which
/// gives the same JSON faster.
pub(crate) fn schema_text<S: Serializer>(text: &str, serializer: S) -> Result<S::Ok, S::Error> {
    let as_bytes = TAKES_BYTES.get() && text.bytes().min().is_none_or(|lowest| lowest >= b' ');
    if as_bytes { serializer.serialize_bytes(text.as_bytes()) } else { serializer.serialize_str(text) }
}

/// For each byte value, how many backslashes escape it in a JSON string: 1 for a quote or a backslash, otherwise 0.
static BACKSLASHES: [u8; 256] = {
    let mut counts = [0; 256];
    (counts[b'"' as usize], counts[b'\\' as usize]) = (1, 1);
    counts
};

struct BytesAsText;

impl Formatter for BytesAsText {
    fn write_byte_array<W: Write + ?Sized>(&mut self, writer: &mut W, text: &[u8]) -> io::Result<()> {
        writer.write_all(b"\"")?;
        for part in text.chunks(127) {
            // A byte that needs an escape leaves one backslash standing before it.
            let mut escaped = [b'\\'; 256];
            let mut end = 0_u8;
            for &byte in part {
                end += BACKSLASHES[usize::from(byte)];
                escaped[usize::from(end)] = byte;
                end += 1;
            }
            writer.write_all(&escaped[..end.into()])?;
        }
        writer.write_all(b"\"")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Serialize)]
    struct Text<'a>(#[serde(serialize_with = "schema_text")] &'a str);

    #[test]
    fn a_schema_text_is_written_as_any_text() {
        for letter in ('\0'..='\u{ff}').chain(['\u{2028}', '\u{1F600}']) {
            for text in [String::new(), letter.to_string().repeat(300), format!("\"a{letter}\\").repeat(100)] {
                assert_eq!(to_json(&Text(&text)).unwrap(), serde_json::to_vec(&text).unwrap(), "{letter:?}");
                assert_eq!(serde_json::to_value(Text(&text)).unwrap(), text, "{letter:?} by another serializer");
            }
        }
    }
}
