//! The code that the generators of example messages share for Avro, Protobuf and JSON Schema: limits on their work, and
//! retries with fewer optional parts.

pub(crate) mod words;

use crate::error::{CodecError, Result};
use crate::limits::{BYTES_PER_VALUE, MAX_DEPTH, MAX_EXAMPLE_VALUES};
use serde_json::Value;

/// For each attempt at an example, how many levels of nesting get their optional parts. A schema that is too wide for
/// one attempt gets a shallower example from the next.
const FILLED_LEVELS: [usize; 4] = [MAX_DEPTH / 2, 3, 1, 0];
/// The limit on the work of one attempt at building an example message, in steps. Looking at one part of the schema, or
/// at 64 bytes of a name, is one step.
const MAX_STEPS: usize = 200_000;

/// Calls `attempt` until it builds an example, each time with optional parts filled in at fewer levels of nesting.
/// If even the last call fails, which fills in none, its error is returned.
pub(crate) fn fullest(attempt: impl Fn(&mut Budget) -> Result<Value>) -> Result<Value> {
    let run = |filled_levels| attempt(&mut Budget { filled_levels, values: 0, steps: 0 });
    let [first, others @ ..] = FILLED_LEVELS;
    let found = others.into_iter().fold(run(first), |found, levels| found.or_else(|_| run(levels)));
    found.map_err(|error| error.prefixed("no example can be made"))
}

/// Counts and limits the work of one attempt at building an example. A value that is made and dropped counts too.
pub(crate) struct Budget {
    filled_levels: usize,
    values: usize,
    steps: usize,
}

impl Budget {
    /// Returns a fresh budget for an example without optional parts.
    pub(crate) fn smallest() -> Self {
        Self { filled_levels: 0, values: 0, steps: 0 }
    }

    pub(crate) fn spent(&self) -> usize {
        self.steps
    }
    /// Whether the example includes optional values at this depth of nesting.
    pub(crate) fn fills(&self, depth: usize) -> bool {
        depth <= self.filled_levels
    }

    /// Charges the budget for a value with `bytes` of text, nested `depth` deep. Call this before the text is made.
    pub(crate) fn value(&mut self, bytes: usize, depth: usize) -> Result<()> {
        self.values = self.values.saturating_add(1);
        self.text(bytes)?;
        if depth > MAX_DEPTH {
            return Err(CodecError::new(format_args!("it needs more than {MAX_DEPTH} levels")));
        }
        Ok(())
    }

    /// Charges the example's budget for `bytes` more bytes of text in a value that has already been charged.
    pub(crate) fn text(&mut self, bytes: usize) -> Result<()> {
        self.values = self.values.saturating_add(bytes / BYTES_PER_VALUE);
        self.steps(1)
    }

    pub(crate) fn steps(&mut self, steps: usize) -> Result<()> {
        self.steps = self.steps.saturating_add(steps);
        self.check()
    }

    /// Resets the count of values, before the example is built anew. The count of work steps is not reset.
    pub(crate) fn restart(&mut self) {
        self.values = 0;
    }

    /// Turns the failure to build an optional `part` of an example into `None`, so that the part is left out. If the
    /// budget is used up, the error is returned instead.
    pub(crate) fn optional<T>(&self, part: Result<T>) -> Result<Option<T>> {
        part.map(Some).or_else(|error| self.unless_used_up(error).map(|_| None))
    }

    /// Returns `Ok(error)` while the budget lasts, so that the caller can try another value, and else `Err(error)`.
    pub(crate) fn unless_used_up(&self, error: CodecError) -> Result<CodecError> {
        if self.check().is_ok() { Ok(error) } else { Err(error) }
    }

    fn check(&self) -> Result<()> {
        if self.values > MAX_EXAMPLE_VALUES {
            return Err(CodecError::new(format_args!("it needs more than {MAX_EXAMPLE_VALUES} values")));
        }
        if self.steps > MAX_STEPS {
            return Err(CodecError::new(format_args!("the search takes more than {MAX_STEPS} steps")));
        }
        Ok(())
    }
}

/// Returns the error for a type that always contains itself, so that no finite example of it exists.
pub(crate) fn endless() -> CodecError {
    CodecError::new("a type contains itself without an end")
}
