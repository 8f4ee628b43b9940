//! The limits on the nesting of a regular expression, and on the steps of one search.

/// The default limit on the work of one search, in steps, each of which is about one instruction of the matcher. A text
/// that needs more steps counts as a text without a match.
///
/// The count can end above the limit, because a lookup in a large character class costs several steps at once.
pub const MAX_STEPS: usize = 50_000;

/// How many levels deep groups and character classes may be nested in a regular expression.
pub const MAX_NESTING: usize = 100;
