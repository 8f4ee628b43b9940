//! Questions about a declared type, such as which names it has and whether it agrees with another.

use crate::outline::{Declaration, TypeOutline};

/// The characters that separate the names in the printed type of a field, as in `map<string, Item>`.
const SEPARATORS: [char; 6] = [' ', ',', '<', '>', '(', ')'];
/// The type names that `Declaration::kind` can have in JSON Schema. Any other kind is a list of types or a `$ref`.
const JSON_KINDS: [&str; 9] = ["any", "array", "boolean", "integer", "nothing", "null", "number", "object", "string"];

/// The kind of a definition in a schema, such as a record, an enum or a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::EnumString)]
#[strum(serialize_all = "lowercase")]
#[non_exhaustive]
pub enum TypeCategory {
    /// An Avro record.
    Record,
    /// An Avro or Protobuf enum.
    Enum,
    /// An Avro fixed type.
    Fixed,
    /// A Protobuf file.
    File,
    /// A Protobuf message.
    Message,
    /// A proto2 group.
    Group,
    /// A Protobuf `extend` block.
    Extend,
    /// A Protobuf service.
    Service,
    /// A definition of no other category, such as a JSON Schema, or an Avro schema that is a union or a primitive type.
    Unnamed,
}

impl TypeOutline {
    /// Returns what kind of type this is, such as a record, an enum or a message.
    pub fn category(&self) -> TypeCategory {
        self.head.kind.parse().unwrap_or(TypeCategory::Unnamed)
    }
}

impl Declaration {
    /// Returns the declared type without a Protobuf label, such as `string` for `repeated string`.
    pub(crate) fn unlabelled_type(&self) -> &str {
        match self.kind.split_once(' ') {
            Some(("optional" | "required" | "repeated", rest)) => rest,
            _ => &self.kind,
        }
    }

    /// Returns the names in the declared type, outermost first: `map`, `string` and `Item` for `map<string, Item>`.
    pub fn type_names(&self) -> impl DoubleEndedIterator<Item = &str> {
        self.unlabelled_type().split(SEPARATORS).filter(|name| !name.is_empty())
    }

    /// Splits the declared type into words, each with the separator after it. `array<Item>` gives `("array", "<")` and
    /// `("Item", ">")`. The word between two adjacent separators is empty.
    #[doc(hidden)]
    pub fn type_words(&self) -> impl Iterator<Item = (&str, &str)> {
        self.kind.split_inclusive(SEPARATORS).map(|piece| piece.split_at(piece.trim_end_matches(SEPARATORS).len()))
    }

    /// Returns the `$ref` of a JSON subschema that has no `type` beside it. The result has no meaning for Avro or
    /// Protobuf.
    #[doc(hidden)]
    pub fn bare_reference(&self) -> Option<&str> {
        if JSON_KINDS.contains(&self.kind.as_str()) || self.kind.starts_with('[') { None } else { Some(&self.kind) }
    }

    /// Whether this Protobuf field's enum has every constant of the enum of the field `other`, by name and number. It
    /// is false unless both fields are of a resolved outline.
    pub(crate) fn has_enum_constants_of(&self, other: &Self) -> bool {
        matches!((&self.enum_constants, &other.enum_constants), (Some(own), Some(others)) if own.is_superset(others))
    }

    /// Returns the option `idempotency_level` of a Protobuf `rpc`, with its value.
    pub(crate) fn idempotency_option(&self) -> Option<&str> {
        self.options.iter().map(String::as_str).find(|option| option.starts_with("idempotency_level"))
    }

    /// Whether two Protobuf declarations have the same type, apart from labels such as `repeated`. Two type names agree
    /// if they are equal, if one is written with more of its package, as in `shop.Item` and `Item`, or if `also`
    /// accepts them.
    pub(crate) fn has_type_of(&self, other: &Self, also: fn(&str, &str) -> bool) -> bool {
        let shortens = |short: &str, long: &str| long.strip_suffix(short).is_some_and(|rest| rest.ends_with('.'));
        let agree = |(own, other)| own == other || shortens(own, other) || shortens(other, own) || also(own, other);
        self.type_names().count() == other.type_names().count() && self.type_names().zip(other.type_names()).all(agree)
    }
}
