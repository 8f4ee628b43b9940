//! The instructions of a compiled regular expression, which the matcher runs.

use crate::ast::Assert;
use crate::fold::CaseFolding;
use crate::set::Set;

/// A compiled regular expression: blocks of instructions. The first block matches the whole expression.
#[derive(Debug)]
pub(crate) struct Program {
    pub(crate) blocks: Vec<Vec<MatchStep>>,
    /// The number of slots, the variables in which the matcher keeps positions and counters: two for each capturing
    /// group, counting an unused group 0, then two for each repetition.
    pub(crate) slots: usize,
}

/// One instruction of a compiled regular expression.
#[derive(Debug)]
pub(crate) enum MatchStep {
    Char(char, CaseFolding),
    /// Matches one character of the set. The number is the extra cost of the lookup, counted against the step limit.
    Set(Set, usize),
    Assert(Assert),
    /// Branches: continues at the first instruction index, and backtracks to the second if the match then fails.
    Split(usize, usize),
    Jump(usize),
    /// Stores the current position in the text in the given slot, as the start or end of a capturing group.
    Save(usize),
    Back(usize, CaseFolding),
    /// Resets the iteration counter of a repetition, which is kept in the given slot, to zero.
    Clear(usize),
    /// Decides whether a repetition matches its body once more or ends.
    Loop(Box<Loop>),
    /// Begins an iteration of a repetition: increments the slot `counter` and stores the text position in `mark`.
    Enter {
        counter: usize,
        mark: usize,
    },
    /// A lookahead or lookbehind: tests a block of instructions at the current position and consumes no character.
    Look {
        block: usize,
        negative: bool,
        behind: Option<(usize, usize)>,
    },
    /// An atomic group: runs the block of instructions with this index, and never backtracks into it after a match.
    Atomic(usize),
    Done,
}

/// A compiled repetition such as `a*` or `a{2,5}`.
#[derive(Debug)]
pub(crate) struct Loop {
    /// The index of the matcher's slot that counts the iterations of this repetition.
    pub(crate) counter: usize,
    /// The index of the matcher's slot that holds the text position at which the last iteration began.
    pub(crate) mark: usize,
    pub(crate) min: usize,
    pub(crate) max: usize,
    pub(crate) greedy: bool,
    pub(crate) body: usize,
    pub(crate) after: usize,
}
