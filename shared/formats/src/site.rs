//! `Site`, which names a type or field of a schema.

/// The place of a type or field in a schema or in one of its references.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Site {
    /// The name of the schema reference whose text has the declaration. `None` if the schema's own text has it.
    pub reference: Option<String>,
    /// The name of the type that is or encloses the declaration, as an `Outline` spells it. In JSON Schema, it is `#`
    /// and a JSON pointer.
    pub owner: String,
    /// The name of a field, constant or oneof of the type `owner`, or `None` for the type itself. The new version of
    /// the schema may have removed that member.
    pub member: Option<String>,
}
