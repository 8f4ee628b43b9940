//! The steps by which a regular expression is matched.

use crate::ast::Assert;
use crate::fold::CaseFolding;
use crate::set::Set;

/// A compiled regular expression: blocks of steps, of which the first is the whole expression.
#[derive(Debug)]
pub(crate) struct Program {
    pub(crate) blocks: Vec<Vec<MatchStep>>,
    /// How many slots a match needs: two for each group, then two for each repetition.
    pub(crate) slots: usize,
}

/// A step of a program.
#[derive(Debug)]
pub(crate) enum MatchStep {
    Char(char, CaseFolding),
    /// A set, and how many steps it costs to look a character up.
    Set(Set, usize),
    Assert(Assert),
    /// Goes on at the first step, and at the second if that fails.
    Split(usize, usize),
    Jump(usize),
    /// Notes the position in a slot.
    Save(usize),
    Back(usize, CaseFolding),
    /// Sets the counter in a slot to zero.
    Clear(usize),
    /// Goes into the body once more, or past it.
    Loop(Box<Loop>),
    /// Counts a round of a loop and notes where it begins.
    Enter {
        counter: usize,
        mark: usize,
    },
    /// Matches the block from here, or back from here, without moving on.
    Look {
        block: usize,
        negative: bool,
        behind: Option<(usize, usize)>,
    },
    /// Matches the block; once it has matched, no other way is tried.
    Atomic(usize),
    Done,
}

/// A repetition.
#[derive(Debug)]
pub(crate) struct Loop {
    /// The slot of the number of rounds.
    pub(crate) counter: usize,
    /// The slot of the position where the last round began.
    pub(crate) mark: usize,
    pub(crate) min: usize,
    pub(crate) max: usize,
    pub(crate) greedy: bool,
    pub(crate) body: usize,
    pub(crate) after: usize,
}
