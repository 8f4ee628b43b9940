//! A range of schema ids from which one writer assigns new ids. Writers in different regions have ranges that do not
//! overlap.

use crate::SchemaId;
use std::fmt;

/// A range of schema ids that includes both ends, and starts at 1 or above. Writers in different regions have ranges
/// that do not overlap, so that an acknowledged id never gets another meaning (`docs/operate/regions.md`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct IdRange {
    first: SchemaId,
    last: SchemaId,
}

impl IdRange {
    /// All ids that a server can assign.
    pub const ALL: Self = Self { first: SchemaId::FIRST, last: SchemaId::MAX };

    /// Returns the range from `first` to `last`, or `None` if it is empty or has the id 0, which can only be imported.
    pub fn new(first: SchemaId, last: SchemaId) -> Option<Self> {
        (SchemaId::FIRST <= first && first <= last).then_some(Self { first, last })
    }

    /// Parses a range such as `1000-1999`. Returns `None` for another form, for an empty range, and for ids outside 1
    /// to 2³¹−1.
    pub fn parse(text: &str) -> Option<Self> {
        let id = |text: &str| {
            if !text.bytes().all(|byte| byte.is_ascii_digit()) {
                return None;
            }
            text.parse().ok().and_then(SchemaId::new)
        };

        let (first, last) = text.split_once('-')?;
        Self::new(id(first.trim())?, id(last.trim())?)
    }

    /// Returns the lowest id of the range.
    pub fn first(self) -> SchemaId {
        self.first
    }

    /// Returns the highest id of the range.
    pub fn last(self) -> SchemaId {
        self.last
    }

    /// Whether the range includes an id.
    pub fn contains(self, id: SchemaId) -> bool {
        (self.first..=self.last).contains(&id)
    }
}

impl Default for IdRange {
    fn default() -> Self {
        Self::ALL
    }
}

impl fmt::Display for IdRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.first, self.last)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges() {
        for (text, expected) in [
            ("1-2147483647", Some("1-2147483647")),
            ("1000-1999", Some("1000-1999")),
            ("7-7", Some("7-7")),
            (" 1 - 2 ", Some("1-2")),
            ("0-5", None),
            ("5-4", None),
            ("1-2147483648", None),
            ("-1-5", None),
            ("+1-5", None),
            ("1", None),
            ("1-", None),
            ("", None),
        ] {
            assert_eq!(IdRange::parse(text).map(|range| range.to_string()).as_deref(), expected, "{text}");
        }
        let range = IdRange::parse("5-7").unwrap();
        assert_eq!([4, 5, 7, 8].map(|id| range.contains(SchemaId::new(id).unwrap())), [false, true, true, false]);
        assert_eq!(IdRange::parse("1-2147483647"), Some(IdRange::ALL));
    }
}
