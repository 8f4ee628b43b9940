//! Schema ids and version numbers.

use std::fmt;

const MAX: i64 = i32::MAX as i64;

/// The id of a schema within one context: 0 to 2³¹−1. The server assigns ids from 1; 0 can only be imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct SchemaId(u32);

impl SchemaId {
    /// The schema id 0, which a server never assigns. It can only be imported.
    pub const ZERO: Self = Self(0);

    /// The first id that a server assigns.
    pub const FIRST: Self = Self(1);

    /// The highest possible schema id, 2³¹−1.
    pub const MAX: Self = Self(i32::MAX.unsigned_abs());

    /// Converts a number to a schema id. Returns `None` outside 0 to 2³¹−1.
    pub fn new(id: i64) -> Option<Self> {
        if id > MAX {
            return None;
        }
        u32::try_from(id).ok().map(Self)
    }

    /// Returns the schema id as a number.
    pub fn get(self) -> u32 {
        self.0
    }
}

impl fmt::Display for SchemaId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// A version number within a subject: 1 to 2³¹−1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Version(u32);

impl Version {
    /// The first version of a subject.
    pub const FIRST: Self = Self(1);

    /// The highest version that there can be.
    pub const MAX: Self = Self(i32::MAX.unsigned_abs());

    /// Converts a number to a version. Returns `None` outside 1 to 2³¹−1.
    pub fn new(number: i64) -> Option<Self> {
        u32::try_from(number).ok().filter(|&n| n >= 1 && i64::from(n) <= MAX).map(Self)
    }

    /// Returns the version as a number.
    pub fn get(self) -> u32 {
        self.0
    }

    /// The version after this one; `None` at the end of the range.
    pub fn next(self) -> Option<Self> {
        Self::new(i64::from(self.0) + 1)
    }
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Which version a request means (rest-api.md §2.6).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VersionSpec {
    /// The subject's latest version, which a request writes as `latest` in any case, or as `-1`. For an ordinary read,
    /// that is the highest version that is neither deleted nor disabled.
    Latest,
    /// The version with exactly this number.
    Number(Version),
}

impl VersionSpec {
    /// Parses the version in a request's path: `latest`, `-1` or a number from 1 to 2³¹−1, ignoring blanks around it
    /// (rest-api.md §2.6). Returns `None` for anything else.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        if text.eq_ignore_ascii_case("latest") {
            return Some(Self::Latest);
        }
        match text.parse::<i64>().ok()? {
            -1 => Some(Self::Latest),
            number => Version::new(number).map(Self::Number),
        }
    }
}

impl fmt::Display for VersionSpec {
    /// Prints the version as error messages show it, with −1 for the latest.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Latest => f.write_str("-1"),
            Self::Number(version) => version.fmt(f),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_specs() {
        let number = |n| Version::new(n).map(VersionSpec::Number);
        for (text, expected) in [
            ("latest", Some(VersionSpec::Latest)),
            (" LATEST ", Some(VersionSpec::Latest)),
            ("-1", Some(VersionSpec::Latest)),
            ("1", number(1)),
            (" 7 ", number(7)),
            ("+7", number(7)),
            ("2147483647", number(2_147_483_647)),
            ("2147483648", None),
            ("0", None),
            ("-2", None),
            ("abc", None),
            ("", None),
            ("1.0", None),
        ] {
            assert_eq!(VersionSpec::parse(text), expected, "{text:?}");
        }
    }

    #[test]
    fn bounds() {
        assert_eq!(SchemaId::new(-1), None);
        assert_eq!(SchemaId::new(0).map(SchemaId::get), Some(0));
        assert_eq!(SchemaId::new(1 << 31), None);
        assert_eq!(Version::new(0), None);
        assert_eq!(Version::new(MAX).and_then(Version::next), None);
    }
}
