//! The sets of characters that the classes of a regular expression match, such as `[a-z]` or `\d`.

use std::collections::HashMap;
use std::sync::Arc;

use crate::fold::{CaseFolding, other_cases};
use crate::unicode;

/// A set of characters as inclusive ranges, in ascending order.
pub(crate) type Ranges = Arc<[(char, char)]>;

/// A cache of the character ranges of Unicode properties, by the property's name.
pub(crate) type Properties = HashMap<Box<str>, Ranges>;

/// The characters that one character class of a regular expression matches, such as `[a-z]`, `\d` or `\p{L}`.
#[derive(Clone, Debug)]
pub(crate) enum Set {
    Range(char, char),
    /// The characters with the named Unicode property. `resolved` must replace it by its ranges before it can match.
    Unicode(Box<str>),
    /// The characters in these ascending, separate ranges, which come from a Unicode property.
    Ranges(Ranges),
    /// A predefined character class, such as `\d` or `\s`.
    Named(NamedClass),
    Not(Box<Self>),
    Any(Vec<Self>),
    /// The characters that are in all of these sets, as for `&&` in a class. It is a flat list, so that a long chain of
    /// `&&` does not nest deeply.
    All(Vec<Self>),
    /// The inner set, matched without regard to upper and lower case.
    Folded(Box<Self>, CaseFolding),
    Nothing,
}

/// A predefined character class, such as the digits of `\d` or the word characters of `\w`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NamedClass {
    Digit,
    Space,
    Word,
    HorizontalSpace,
    VerticalSpace,
    /// The characters that end a line.
    Terminator,
    Punctuation,
    Alphabetic,
    Lowercase,
    Uppercase,
    Everything,
}

impl Set {
    pub(crate) fn not(self) -> Self {
        Self::Not(Box::new(self))
    }

    /// Replaces each Unicode property in the set by its character ranges, which `known` caches. Also returns the cost
    /// of looking up a character: the number of simple sets within, tripled where case is ignored.
    pub(crate) fn resolved(self, known: &mut Properties) -> (Self, usize) {
        match self {
            Self::Unicode(name) => {
                let ranges = known.entry(name).or_insert_with_key(|name| unicode::ranges(name).into());
                (Self::Ranges(Arc::clone(ranges)), 1)
            }
            Self::Not(set) => {
                let (set, size) = set.resolved(known);
                (set.not(), size)
            }
            Self::Any(sets) => {
                let (sets, sizes): (Vec<Self>, Vec<usize>) = sets.into_iter().map(|set| set.resolved(known)).unzip();
                (Self::Any(sets), sizes.iter().sum())
            }
            Self::All(sets) => {
                let (sets, sizes): (Vec<Self>, Vec<usize>) = sets.into_iter().map(|set| set.resolved(known)).unzip();
                (Self::All(sets), sizes.iter().sum())
            }
            Self::Folded(set, fold) => {
                let (set, size) = set.resolved(known);
                (Self::Folded(Box::new(set), fold), 3 * size)
            }
            set => (set, 1),
        }
    }

    pub(crate) fn contains(&self, c: char) -> bool {
        match self {
            Self::Range(first, last) => (*first..=*last).contains(&c),
            Self::Ranges(ranges) => {
                let place = ranges.partition_point(|(_, last)| *last < c);
                ranges.get(place).is_some_and(|(first, _)| *first <= c)
            }
            Self::Named(named) => named.contains(c),
            Self::Not(set) => !set.contains(c),
            Self::Any(sets) => sets.iter().any(|set| set.contains(c)),
            Self::All(sets) => sets.iter().all(|set| set.contains(c)),
            Self::Folded(set, fold) => set.contains(c) || other_cases(c, *fold).iter().any(|c| set.contains(*c)),
            Self::Nothing | Self::Unicode(_) => false,
        }
    }
}

impl NamedClass {
    fn contains(self, c: char) -> bool {
        match self {
            Self::Digit => c.is_ascii_digit(),
            Self::Space => matches!(c, ' ' | '\t' | '\n' | '\u{b}' | '\u{c}' | '\r'),
            Self::Word => c.is_ascii_alphanumeric() || c == '_',
            Self::HorizontalSpace => {
                matches!(
                    c,
                    ' ' | '\t' | '\u{a0}' | '\u{1680}' | '\u{180e}' | '\u{2000}'
                        ..='\u{200a}' | '\u{202f}' | '\u{205f}' | '\u{3000}'
                )
            }
            Self::VerticalSpace => matches!(c, '\n'..='\r' | '\u{85}' | '\u{2028}' | '\u{2029}'),
            Self::Terminator => matches!(c, '\n' | '\r' | '\u{85}' | '\u{2028}' | '\u{2029}'),
            Self::Punctuation => c.is_ascii_punctuation(),
            Self::Alphabetic => c.is_alphabetic(),
            Self::Lowercase => c.is_lowercase(),
            Self::Uppercase => c.is_uppercase(),
            Self::Everything => true,
        }
    }
}
