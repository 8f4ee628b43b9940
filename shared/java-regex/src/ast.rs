//! The syntax tree of a regular expression.

use crate::fold::CaseFolding;
use crate::set::Set;

/// A node in the syntax tree of a regular expression, such as a character, a group or a repetition.
#[derive(Debug)]
pub(crate) enum Node {
    Nothing,
    /// A literal character, and whether it also matches in upper and lower case.
    Char(char, CaseFolding),
    Set(Set),
    Assert(Assert),
    Sequence(Vec<Self>),
    Either(Vec<Self>),
    Group(Box<Self>, usize),
    Repeat(Box<Repeat>),
    Look(Box<Look>),
    /// An atomic group `(?>…)` or a possessive repetition: once it has matched, the matcher never backtracks into it.
    Atomic(Box<Self>),
    Back(usize, CaseFolding),
}

#[derive(Debug)]
pub(crate) struct Repeat {
    pub(crate) node: Node,
    pub(crate) min: u32,
    /// The maximum number of repetitions, or `None` if there is no limit.
    pub(crate) max: Option<u32>,
    pub(crate) greedy: bool,
}

#[derive(Debug)]
pub(crate) struct Look {
    pub(crate) node: Node,
    pub(crate) negative: bool,
    /// For a lookbehind, the minimum and maximum length of its match in characters. `None` for a lookahead.
    pub(crate) behind: Option<(usize, usize)>,
}

/// An anchor such as `^`, `$` or `\b`, which tests the position in the text and consumes no character.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Assert {
    Start,
    LineStart,
    /// Matches at the end of the text, or before a line terminator that ends the text, as `\Z` does.
    LastLineEnd,
    LineEnd,
    End,
    WordBoundary,
    NoWordBoundary,
}

impl Node {
    /// Returns the minimum and maximum length of a match in characters. Returns `None` if the maximum is not obvious,
    /// because of an unbounded repetition or a back reference.
    pub(crate) fn lengths(&self) -> Option<(usize, usize)> {
        let empty = Some((0, 0));
        match self {
            Self::Nothing | Self::Assert(_) | Self::Look(_) => empty,
            Self::Char(..) | Self::Set(_) => Some((1, 1)),
            Self::Sequence(parts) => parts.iter().try_fold((0_usize, 0_usize), |(min, max), part| {
                let (least, greatest) = part.lengths()?;
                Some((min.saturating_add(least), max.saturating_add(greatest)))
            }),
            Self::Either(parts) => {
                let lengths: Option<Vec<(usize, usize)>> = parts.iter().map(Self::lengths).collect();
                let lengths = lengths?;
                let min = lengths.iter().map(|(min, _)| *min).min().unwrap_or(0);
                Some((min, lengths.iter().map(|(_, max)| *max).max().unwrap_or(0)))
            }
            Self::Group(inner, _) | Self::Atomic(inner) => inner.lengths(),
            Self::Repeat(repeat) => {
                let (min, max) = repeat.node.lengths()?;
                let times = usize::try_from(repeat.max?).ok()?;
                let least = min.saturating_mul(usize::try_from(repeat.min).ok()?);
                Some((least, max.saturating_mul(times)))
            }
            Self::Back(..) => None,
        }
    }
}
