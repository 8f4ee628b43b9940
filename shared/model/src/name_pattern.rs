//! A pattern that matches one exact name, or all names with a prefix, such as `orders-*`. Either can be read from the
//! table as one range of keys.

use crate::java_order;
use std::fmt;

/// A pattern that matches either one exact name, or all names with a prefix.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NamePattern {
    /// Matches only this name.
    Exactly(String),
    /// Matches all names that begin with this prefix.
    Prefix(String),
}

impl NamePattern {
    /// The pattern that matches every name.
    pub const ALL: Self = Self::Prefix(String::new());

    /// Reads a name that may end with `*`. `None` if a `*` stands elsewhere.
    pub fn parse(text: &str) -> Option<Self> {
        let pattern =
            text.strip_suffix('*').map_or_else(|| Self::Exactly(text.into()), |stem| Self::Prefix(stem.into()));
        (!pattern.stem().contains('*')).then_some(pattern)
    }

    /// Returns the pattern's text without a final `*`: the exact name, or the prefix.
    pub fn stem(&self) -> &str {
        let (Self::Exactly(stem) | Self::Prefix(stem)) = self;
        stem
    }

    /// Whether the pattern matches `name`.
    pub fn matches(&self, name: &str) -> bool {
        match self {
            Self::Exactly(only) => name == only,
            Self::Prefix(prefix) => name.starts_with(prefix),
        }
    }

    /// Narrows the pattern to the names that begin with `prefix`. Returns `None` if it matches no such name.
    pub fn within(&self, prefix: &str) -> Option<Self> {
        match self {
            _ if self.stem().starts_with(prefix) => Some(self.clone()),
            Self::Prefix(own) if prefix.starts_with(own) => Some(Self::Prefix(prefix.to_owned())),
            _ => None,
        }
    }

    /// Sorts patterns in Java's order of strings, and drops each that another one covers, so that none overlap.
    pub fn disjoint(mut patterns: Vec<Self>) -> Vec<Self> {
        let is_exact = |pattern: &Self| matches!(pattern, Self::Exactly(_));
        // A prefix sorts before the exact name with the same text, so each pattern follows the one that covers it.
        patterns.sort_by(|a, b| java_order(a.stem(), b.stem()).then(is_exact(a).cmp(&is_exact(b))));
        patterns.dedup_by(|later, kept| kept.matches(later.stem()));
        patterns
    }
}

impl fmt::Display for NamePattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.stem(), if matches!(self, Self::Prefix(_)) { "*" } else { "" })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overlapping_patterns_become_ordered_ranges() {
        for (given, expected) in [("b a a", "a b"), ("ab a a* b", "a* b"), ("ab* a abc", "a ab*"), ("a * b*", "*")] {
            let patterns = NamePattern::disjoint(given.split(' ').filter_map(NamePattern::parse).collect());
            assert_eq!(patterns.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "), expected);
        }
    }
}
