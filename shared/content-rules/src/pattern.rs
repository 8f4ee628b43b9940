//! The regular expressions of content rules. A search takes linear time, and is charged to the rules' budget of work.

use crate::violation::{Undecided, shortened};
use regex_lite::{Regex, RegexBuilder};
use registrar_formats::Budget;

/// The size limits under which a regular expression is compiled, from the smallest, until it fits. A search takes time
/// in proportion to the compiled size, which the library does not tell.
const SIZES: [usize; 8] = [512, 1 << 10, 2 << 10, 4 << 10, 8 << 10, 16 << 10, 32 << 10, 64 << 10];
/// Scales the cost of a search. Each byte of the text costs one budget step for this many bytes of compiled pattern.
const BYTES_PER_STEP: usize = 256;
/// A pattern's estimated size grows by its compiled size for every this many capture groups. Groups multiply the cost,
/// because each state of a search stores all of them.
const GROUPS_PER_FACTOR: usize = 16;

/// A compiled regular expression of a content rule. Its searches take linear time, and are charged to the rules' budget
/// of work.
pub(crate) struct Pattern {
    regex: Regex,
    bytes: usize,
}

impl Pattern {
    pub(crate) fn new(text: &str, budget: &mut Budget) -> Result<Self, Undecided> {
        let mut reason = String::new();
        for size in SIZES {
            budget.spend(text.len() + size / 32)?;
            match RegexBuilder::new(text).size_limit(size).build() {
                Ok(regex) => return Ok(Self { bytes: size * (1 + regex.captures_len() / GROUPS_PER_FACTOR), regex }),
                Err(error) => reason = error.to_string(),
            }
        }
        Err(format!("the pattern '{}' is invalid: {reason}", shortened(text)).into())
    }

    /// Returns whether the regular expression matches anywhere in `text`. It first charges the search to `budget`, and
    /// fails if that runs out.
    pub(crate) fn is_in(&self, text: &str, budget: &mut Budget) -> Result<bool, Undecided> {
        budget.spend((text.len() + 1).saturating_mul(self.bytes / BYTES_PER_STEP))?;
        Ok(self.regex.is_match(text))
    }

    /// Returns an estimate of the bytes that the compiled pattern and one search with it take in memory.
    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns the text of the regular expression, shortened for quoting in a violation's message.
    pub(crate) fn shown(&self) -> String {
        shortened(self.regex.as_str())
    }
}
