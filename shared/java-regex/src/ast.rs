//! The syntax tree of a regular expression.

use crate::fold::CaseFolding;
use crate::set::Set;

/// A part of a regular expression.
#[derive(Debug)]
pub(crate) enum Node {
    Nothing,
    /// A character, with its other cases if the fold says so.
    Char(char, CaseFolding),
    Set(Set),
    Assert(Assert),
    Sequence(Vec<Self>),
    Either(Vec<Self>),
    Group(Box<Self>, usize),
    Repeat(Box<Repeat>),
    Look(Box<Look>),
    /// A part that is tried in one way only: after its first match there is no going back into it.
    Atomic(Box<Self>),
    Back(usize, CaseFolding),
}

#[derive(Debug)]
pub(crate) struct Repeat {
    pub(crate) node: Node,
    pub(crate) min: u32,
    /// `None` is without limit.
    pub(crate) max: Option<u32>,
    pub(crate) greedy: bool,
}

#[derive(Debug)]
pub(crate) struct Look {
    pub(crate) node: Node,
    pub(crate) negative: bool,
    /// The least and greatest length to look back; `None` looks ahead.
    pub(crate) behind: Option<(usize, usize)>,
}

/// A condition on a position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Assert {
    Start,
    LineStart,
    /// The end, or before the line terminator at the end.
    LastLineEnd,
    LineEnd,
    End,
    WordBoundary,
    NoWordBoundary,
}

impl Node {
    /// The least and the greatest length of a match in characters; `None` if there is no greatest.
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
