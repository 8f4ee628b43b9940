//! The input of reading a schema: referenced schemas and strictness.

/// A schema that another one refers to. A list of them has dependencies first (rest-api.md §6.9).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedText {
    /// The name of the reference.
    pub name: String,
    /// The stored text of the referenced schema.
    pub text: String,
}

/// How strictly a schema is read (rest-api.md §7.5).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Strictness {
    /// For a registration: names are ASCII, namespaces are checked, defaults must fit their types.
    New,
    /// Reads a schema without the checks of names, namespaces and defaults that a new one gets. It is used for lookups,
    /// IMPORT and stored rows, and always while `validateNewSchemas` is false.
    Existing,
}
