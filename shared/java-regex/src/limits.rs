//! How much an expression may take.

/// The most steps of one search; the last look at a set may exceed it. A text that needs more steps counts as a text
/// without a match.
pub const MAX_STEPS: usize = 50_000;

/// How deeply groups and classes may nest.
pub const MAX_NESTING: usize = 100;
