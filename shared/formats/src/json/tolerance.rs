//! The two sets of rules for ids and references (json-validity.md, Stored texts).

/// How ids, anchors and references are read.
///
/// A text that a release has stored must stay usable. So a rule that refuses more than an earlier release belongs to
/// `Strict` alone, and `Tolerant` must never refuse more than it does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tolerance {
    /// As the libraries of the reference implementation read them. New schemas must pass this.
    Strict,
    /// Only what a reference needs has to be sound. For a text that `Strict` refuses.
    Tolerant,
}
