//! A regular expression, ready for searches.

use crate::error::SyntaxError;
use crate::program::Program;
use crate::{compiler, matcher, parser};

/// Checks that `text` is a valid regular expression in Java's syntax, without compiling it.
///
/// # Errors
/// [`SyntaxError`] with Java's reason, or if it nests more than [`MAX_NESTING`](crate::MAX_NESTING) levels deep.
pub fn check(text: &str) -> Result<(), SyntaxError> {
    parser::parse(text).map(|_| ())
}

/// A compiled regular expression in Java's syntax, whose searches have a limit on their work.
#[derive(Debug)]
pub struct Pattern {
    program: Program,
}

/// The result of searching a text with a regular expression: whether it matched, and how much work that took.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Search {
    /// Whether a match was found. It is also `false` if the search gave up at its work limit, which by default is
    /// [`MAX_STEPS`](crate::MAX_STEPS).
    pub found: bool,
    /// How much work the search took, in steps. A step is about one instruction of the matcher.
    pub steps: usize,
}

impl Pattern {
    /// Compiles a regular expression in Java's syntax.
    ///
    /// # Errors
    /// As [`check`].
    pub fn compile(text: &str) -> Result<Self, SyntaxError> {
        Ok(Self { program: compiler::compile(&parser::parse(text)?) })
    }

    /// Searches for a match anywhere in `text`. It gives up without a match after `MAX_STEPS` steps of work.
    pub fn search(&self, text: &str) -> Search {
        self.search_within(text, crate::limits::MAX_STEPS)
    }

    /// Searches for a match anywhere in `text`, like [`search`](Self::search), but gives up after `most_steps` steps.
    pub fn search_within(&self, text: &str, most_steps: usize) -> Search {
        let (found, steps) = matcher::search(&self.program, text, most_steps);
        Search { found, steps }
    }
}
