//! Encodes numbers, texts and lists in the binary format of stored values.

use super::{FORMAT, SEALED_FORMAT};

/// Encodes numbers, texts and lists into the bytes of one stored value, which begin with a format number.
pub(crate) struct Writer(Vec<u8>);

impl Writer {
    pub(crate) fn new() -> Self {
        Self(vec![FORMAT])
    }

    /// Creates a writer in the format that allows encrypted metadata values.
    pub(crate) fn sealed() -> Self {
        Self(vec![SEALED_FORMAT])
    }

    pub(crate) fn finish(self) -> Vec<u8> {
        self.0
    }

    /// Whether this writes the format in which each metadata property says if its value is encrypted.
    pub(crate) fn is_sealed(&self) -> bool {
        self.0.first() == Some(&SEALED_FORMAT)
    }

    pub(crate) fn byte(&mut self, byte: u8) {
        self.0.push(byte);
    }

    /// Writes a number as a varint: seven bits a byte, least significant bits first.
    pub(crate) fn number(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.byte(low_group(number) | 0x80);
            number >>= 7;
        }
        self.byte(low_group(number));
    }

    pub(crate) fn signed(&mut self, number: i32) {
        self.0.extend_from_slice(&number.to_be_bytes());
    }

    pub(crate) fn text(&mut self, text: &str) {
        self.bytes(text.as_bytes());
    }

    pub(crate) fn bytes(&mut self, bytes: &[u8]) {
        self.number(bytes.len() as u64);
        self.0.extend_from_slice(bytes);
    }

    pub(crate) fn flag(&mut self, flag: bool) {
        self.byte(u8::from(flag));
    }

    /// Writes a flag that says whether there is a value, and then the value if there is one.
    pub(crate) fn optional<T>(&mut self, value: Option<T>, mut write: impl FnMut(&mut Self, T)) {
        self.flag(value.is_some());
        if let Some(value) = value {
            write(self, value);
        }
    }

    /// Writes the number of `items`, and then each item with the function `write`.
    pub(crate) fn list<T>(&mut self, items: impl ExactSizeIterator<Item = T>, mut write: impl FnMut(&mut Self, T)) {
        self.number(items.len() as u64);
        items.for_each(|item| write(self, item));
    }
}

/// Returns the lowest seven bits of `number`.
fn low_group(number: u64) -> u8 {
    u8::try_from(number & 0x7f).unwrap_or_default()
}
