//! Prints a JSON tree as compact text, escaped as Java's Jackson library escapes it.

use std::cmp::Ordering;

use super::plain::plain_length;
use super::tree::{JsonKind, Value};

/// The order in which the members of JSON objects are printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyOrder {
    /// The members of an object keep the order in which they were read.
    Kept,
    /// The members of every object, also of nested ones, are sorted by name as Java orders strings.
    Sorted,
}

/// An array or object that is partly printed. `next` is the index of the next item or member. `sorted` has an object's
/// members sorted by name, and is empty if they keep their original order.
enum Pending<'a> {
    Items { array: Value<'a>, next: usize },
    Members { object: Value<'a>, sorted: Vec<(&'a str, Value<'a>)>, next: usize },
}

impl Value<'_> {
    /// Prints this value as JSON without white space, with the members of objects in the given `order`.
    pub fn to_text(self, order: KeyOrder) -> String {
        let mut out = String::new();
        write(self, order, &mut out);
        out
    }

    /// Whether two JSON values are equal, ignoring the order of members. Numbers are compared as text, so `1.0` differs
    /// from `1`.
    pub fn same(self, other: Value<'_>) -> bool {
        self.to_text(KeyOrder::Sorted) == other.to_text(KeyOrder::Sorted)
    }
}

/// Appends the compact text of `value` to `out`.
pub fn write(value: Value<'_>, order: KeyOrder, out: &mut String) {
    let mut stack: Vec<Pending<'_>> = Vec::new();
    start_value(value, order, out, &mut stack);

    while let Some(top) = stack.last_mut() {
        let child = match top {
            Pending::Items { array, next } => {
                let Some(item) = array.item(*next) else {
                    out.push(']');
                    stack.pop();
                    continue;
                };
                if *next > 0 {
                    out.push(',');
                }
                *next += 1;
                item
            }
            Pending::Members { object, sorted, next } => {
                let Some((key, member)) = sorted.get(*next).copied().or_else(|| object.member(*next)) else {
                    out.push('}');
                    stack.pop();
                    continue;
                };
                if *next > 0 {
                    out.push(',');
                }
                *next += 1;
                write_string(key, out);
                out.push(':');
                member
            }
        };
        start_value(child, order, out, &mut stack);
    }
}

/// Writes a scalar completely. Of an array or object it writes the opening bracket, and leaves the rest on `stack`.
fn start_value<'a>(value: Value<'a>, order: KeyOrder, out: &mut String, stack: &mut Vec<Pending<'a>>) {
    match value.kind() {
        JsonKind::Null => out.push_str("null"),
        JsonKind::Bool => out.push_str(if value.as_bool() == Some(true) { "true" } else { "false" }),
        JsonKind::Number => write_number(value.as_number().unwrap_or_default(), out),
        JsonKind::String => write_string(value.as_str().unwrap_or_default(), out),
        JsonKind::Array => {
            out.push('[');
            stack.push(Pending::Items { array: value, next: 0 });
        }
        JsonKind::Object => {
            out.push('{');
            let mut sorted = Vec::new();
            if order == KeyOrder::Sorted {
                sorted.extend(value.members());
                sorted.sort_by(|(left, _), (right, _)| utf16_order(left, right));
            }
            stack.push(Pending::Members { object: value, sorted, next: 0 });
        }
    }
}

/// Appends a number. JSON has no text for `NaN` and the infinities, so they are written as strings, as Jackson does.
fn write_number(text: &str, out: &mut String) {
    if text.ends_with(|last: char| last.is_ascii_digit()) {
        out.push_str(text);
        return;
    }
    write_string(text, out);
}

/// Appends `text` as a JSON string: `"`, `\` and U+0000 to U+001F are escaped, everything else is written raw.
pub fn write_string(text: &str, out: &mut String) {
    out.push('"');
    let mut rest = text;
    loop {
        let (plain, special) = rest.split_at(plain_length(rest.as_bytes()));
        out.push_str(plain);
        let Some(&byte) = special.as_bytes().first() else { break };
        write_escape(byte, out);
        rest = &special[1..];
    }
    out.push('"');
}

fn write_escape(byte: u8, out: &mut String) {
    const HEX: &[u8; 16] = b"0123456789ABCDEF";
    match byte {
        b'"' => out.push_str("\\\""),
        b'\\' => out.push_str("\\\\"),
        0x08 => out.push_str("\\b"),
        b'\t' => out.push_str("\\t"),
        b'\n' => out.push_str("\\n"),
        0x0C => out.push_str("\\f"),
        b'\r' => out.push_str("\\r"),
        control => {
            out.push_str("\\u00");
            out.push(char::from(HEX[usize::from(control >> 4)]));
            out.push(char::from(HEX[usize::from(control & 15)]));
        }
    }
}

/// Compares two strings as Java does, by their UTF-16 code units. For characters above U+FFFF, this can differ from the
/// order of code points.
pub fn utf16_order(left: &str, right: &str) -> Ordering {
    if left.is_ascii() || right.is_ascii() {
        return left.cmp(right);
    }
    left.encode_utf16().cmp(right.encode_utf16())
}
