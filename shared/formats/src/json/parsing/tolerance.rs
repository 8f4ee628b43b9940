//! `Tolerance`, which selects how a JSON Schema's ids and references are parsed: strictly for new schemas, or
//! tolerantly for stored ones (json-validity.md, Stored texts).

/// How strictly a JSON Schema is parsed, above all its ids, anchors and references.
///
/// A text that an earlier release has stored must stay usable. So a rule that refuses more than that release did
/// belongs to `Strict` alone, and `Tolerant` must never become stricter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tolerance {
    /// Ids, anchors and references are read as Confluent's libraries read them. New schemas must pass these rules.
    Strict,
    /// The rules for a stored text that `Strict` refuses. For example, the ids of nested subschemas may be duplicates
    /// or invalid URIs.
    Tolerant,
}
