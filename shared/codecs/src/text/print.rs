//! Writing JSON on one line.

use super::Json;
use crate::error::{CodecError, Result};
use std::ops::Range;

/// Whether JSON is printed for a Kafka message or for people, which decides what is escaped.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Audience {
    /// The JSON is the payload of a Kafka message, so strings have only the escapes that JSON demands.
    Wire,
    /// The JSON is shown to people, so the control characters U+007F to U+009F are escaped too, which a terminal might
    /// obey.
    People,
}

pub(crate) fn value(out: &mut Vec<u8>, json: &Json<'_>, audience: Audience) {
    match json {
        Json::Null => out.extend_from_slice(b"null"),
        Json::Bool(flag) => boolean(out, *flag),
        Json::Number(number) => out.extend_from_slice(number.text.as_bytes()),
        Json::String(text) => quoted(out, text, audience),
        Json::Array(items) => {
            out.push(b'[');
            for item in items {
                value(out, item, audience);
                out.push(b',');
            }
            close(out, b']');
        }
        Json::Object(members) => {
            out.push(b'{');
            for (name, member) in members {
                quoted(out, name, audience);
                out.push(b':');
                value(out, member, audience);
                out.push(b',');
            }
            close(out, b'}');
        }
    }
}

/// Ends a JSON array or object: removes the comma after its last item, if any, and appends the closing `bracket`.
pub(crate) fn close(out: &mut Vec<u8>, bracket: u8) {
    out.pop_if(|last| *last == b',');
    out.push(bracket);
}

/// Sorts by key the members of a JSON object that were just printed at the end of `out`. `members` has the key and the
/// byte range of each, including its comma. Of several members with one key, only the last is kept.
pub(crate) fn sort_members<K: Ord>(out: &mut Vec<u8>, mut members: Vec<(K, Range<usize>)>) {
    if members.is_sorted_by(|one, next| one.0 < next.0) {
        return;
    }
    let start = members[0].1.start;
    let written = out.split_off(start);
    members.reverse();
    members.sort_by(|one, other| one.0.cmp(&other.0));
    members.dedup_by(|one, other| one.0 == other.0);
    for (_, place) in members {
        out.extend_from_slice(&written[place.start - start..place.end - start]);
    }
}

pub(crate) fn boolean(out: &mut Vec<u8>, flag: bool) {
    out.extend_from_slice(if flag { b"true" } else { b"false" });
}

pub(crate) fn signed(out: &mut Vec<u8>, number: i64) {
    if number < 0 {
        out.push(b'-');
    }
    unsigned(out, number.unsigned_abs());
}

pub(crate) fn unsigned(out: &mut Vec<u8>, mut number: u64) {
    let mut digits = [0; 20];
    let mut at = 20;
    loop {
        at -= 1;
        digits[at] = b'0' + (number % 10) as u8;
        number /= 10;
        if number == 0 {
            return out.extend_from_slice(&digits[at..]);
        }
    }
}

/// Writes a float or double as the shortest JSON number that is read back as the same value. NaN and the infinities
/// become the strings `"NaN"`, `"Infinity"` and `"-Infinity"`.
pub(crate) fn floating<F: Into<f64> + serde::Serialize + Copy>(out: &mut Vec<u8>, number: F) -> Result<()> {
    match number.into() {
        double if double.is_finite() => return serde_json::to_writer(out, &number).map_err(CodecError::new),
        double if double.is_nan() => string(out, "NaN"),
        double => string(out, if double > 0.0 { "Infinity" } else { "-Infinity" }),
    }
    Ok(())
}

/// Returns `name` printed as the key of a JSON object, with its quotes and the colon: `"name":`.
pub(crate) fn label(name: &str) -> Box<[u8]> {
    let mut out = Vec::new();
    string(&mut out, name);
    out.push(b':');
    out.into()
}

pub(crate) fn string(out: &mut Vec<u8>, text: &str) {
    quoted(out, text, Audience::People);
}

/// Writes `bytes` as a quoted and escaped JSON string, with one character from U+0000 to U+00FF for each byte.
pub(crate) fn latin1(out: &mut Vec<u8>, bytes: &[u8]) {
    out.push(b'"');
    for &byte in bytes {
        match byte {
            ..b' ' | b'"' | b'\\' | 0x7f..=0x9f => escape(out, byte),
            0xa0.. => out.extend_from_slice(char::from(byte).encode_utf8(&mut [0; 2]).as_bytes()),
            _ => out.push(byte),
        }
    }
    out.push(b'"');
}

fn quoted(out: &mut Vec<u8>, text: &str, audience: Audience) {
    let mut rest = text.as_bytes();
    out.push(b'"');
    while let Some(at) = rest.iter().position(|byte| matches!(byte, ..b' ' | b'"' | b'\\' | 0x7f | 0xc2)) {
        out.extend_from_slice(&rest[..at]);
        let byte = rest[at];
        rest = &rest[at + 1..];
        match (byte, rest) {
            (0xc2, [control @ 0x80..=0x9f, after @ ..]) if audience == Audience::People => {
                escape(out, *control);
                rest = after;
            }
            (0xc2, _) => out.push(byte),
            (0x7f, _) if audience == Audience::Wire => out.push(byte),
            _ => escape(out, byte),
        }
    }
    out.extend_from_slice(rest);
    out.push(b'"');
}

fn escape(out: &mut Vec<u8>, byte: u8) {
    out.push(b'\\');
    match byte {
        b'"' | b'\\' => out.push(byte),
        8 => out.push(b'b'),
        b'\t' => out.push(b't'),
        b'\n' => out.push(b'n'),
        12 => out.push(b'f'),
        b'\r' => out.push(b'r'),
        _ => {
            out.extend_from_slice(b"u00");
            crate::hex::append(out, &[byte]);
        }
    }
}
