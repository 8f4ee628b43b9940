//! Compares strings as Java does, by their UTF-16 code units.

use std::cmp::Ordering;

/// A string ordered by UTF-16 code units, as `java.lang.String` is: hashes over sorted members depend on it
/// (rest-api.md §6.0), and it differs from UTF-8 order where surrogate pairs meet U+E000 to U+FFFF.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct JavaString(pub String);

impl JavaString {
    /// The text itself.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl From<&str> for JavaString {
    fn from(text: &str) -> Self {
        Self(text.to_owned())
    }
}

impl From<String> for JavaString {
    fn from(text: String) -> Self {
        Self(text)
    }
}

/// Compares two texts by their UTF-16 code units, as Java does. This is the order of [`JavaString`].
pub fn java_order(a: &str, b: &str) -> Ordering {
    // The orders of UTF-8 and UTF-16 differ only between two non-ASCII characters, and comparing bytes is faster.
    if a.is_ascii() || b.is_ascii() { a.cmp(b) } else { a.encode_utf16().cmp(b.encode_utf16()) }
}

impl Ord for JavaString {
    fn cmp(&self, other: &Self) -> Ordering {
        java_order(&self.0, &other.0)
    }
}

impl PartialOrd for JavaString {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn surrogate_pairs_sort_before_the_private_use_area() {
        let emoji = JavaString::from("\u{1F600}");
        let private_use = JavaString::from("\u{E000}");
        assert!(emoji < private_use);
        assert!(emoji.0 > private_use.0, "UTF-8 order is the other way round");
    }
}
