//! The inputs of the schema parsers besides the text: the referenced schemas, and how strictly to parse.

/// A schema that another one refers to. A list of them has dependencies first (rest-api.md §6.9).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedText {
    /// The name by which the referring schema knows this one, such as a Protobuf import path.
    pub name: String,
    /// The stored text of the referenced schema.
    pub text: String,
}

/// How strictly a schema is read (rest-api.md §7.5).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Strictness {
    /// Reads a schema with the checks of a registration. In Avro, names must be ASCII, namespaces must be valid, and
    /// defaults must fit their types. A JSON Schema must have valid keywords and references.
    New,
    /// Reads a schema more leniently than a new one: Avro's names may have more characters, and its namespaces and
    /// defaults are not checked. It is used for lookups, IMPORT and stored rows, and always while `validateNewSchemas`
    /// is false.
    Existing,
}
