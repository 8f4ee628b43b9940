//! Matches the regular expressions of a JSON Schema that have look-around or back references. It backtracks as Java
//! does, within a limit of steps.

use crate::json::metered::{give_up, step};
use registrar_java_regex::Pattern;

/// The limit on the steps of one regular expression search. Each step may save a backtracking point, which uses memory.
const MAX_SEARCH_STEPS: usize = 1_000_000;
/// What one step of backtracking is charged, in bytes of text, towards a validation's limit of work.
const BYTES_PER_STEP: usize = 16;

pub(in crate::json) struct Backtracking(Pattern);

impl Backtracking {
    /// Compiles a pattern, or returns `None` if it is invalid.
    pub(super) fn new(text: &str) -> Option<Self> {
        Pattern::compile(text).ok().map(Self)
    }

    /// Whether the pattern matches anywhere in `text`. A search that reaches its limit aborts the whole validation.
    pub(in crate::json) fn is_in(&self, text: &str) -> bool {
        let search = self.0.search_within(text, MAX_SEARCH_STEPS);
        if search.steps >= MAX_SEARCH_STEPS {
            give_up();
        }
        step(4 * text.len() + search.steps * BYTES_PER_STEP);
        search.found
    }
}
