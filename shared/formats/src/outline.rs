//! `Outline`, a schema as flat lists of types and fields, in the same shape for Avro, Protobuf and JSON Schema.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use registrar_model::SchemaType;

/// The types and fields of a schema, as flat lists that have the same shape for Avro, Protobuf and JSON Schema.
#[derive(Clone, Debug)]
pub struct Outline {
    /// The schema language: Avro, Protobuf or JSON Schema.
    pub schema_type: SchemaType,
    /// The name of the top-level Avro type or of the first Protobuf message, or the `title` of a JSON Schema.
    pub name: Option<String>,
    /// The namespace in Avro, the package in Protobuf, or the `$id` or `id` of a JSON Schema.
    pub namespace: Option<String>,
    /// The definitions of the schema: first the top-level type or the file, then the other named types. For Avro, that
    /// includes the types that it uses from references. A JSON Schema has only one entry.
    pub types: Vec<TypeOutline>,
}

/// One definition of a schema with its members, such as a record, an enum, a message, a service or the whole schema.
#[derive(Clone, Debug, Default)]
pub struct TypeOutline {
    /// The name, kind and attributes of the type itself, without its fields.
    pub head: Declaration,
    /// The type's fields, enum symbols or `rpc`s. For JSON Schema, all subschemas, each named by its JSON pointer.
    pub fields: Vec<Declaration>,
    /// The numbers in the `reserved` statements of a Protobuf type.
    pub reserved_numbers: Vec<RangeInclusive<i32>>,
    /// The names in the `reserved` statements of a Protobuf type.
    pub reserved_names: Vec<String>,
}

/// The name, type and attributes of one element of a schema, such as a record, a field or an enum symbol. The elements
/// nested in it have their own declarations.
#[derive(Clone, Debug, Default)]
pub struct Declaration {
    /// The name of the type or field. That of an Avro type includes its namespace, and that of a Protobuf type omits
    /// its package. A subschema of a JSON Schema is named by its JSON pointer.
    pub name: String,
    /// The number of a Protobuf field or enum constant.
    pub number: Option<i32>,
    /// The declared type as text, such as `record`, `repeated string` or `union<null, long>`.
    pub kind: String,
    /// The `aliases` of an Avro type or field.
    pub aliases: Vec<String>,
    /// The other attributes of the type or field, such as `default`, `doc` and `options`, as texts by their names.
    pub attributes: BTreeMap<String, String>,
    /// How many values a Protobuf field has. Every other declaration has [`Cardinality::Single`].
    pub cardinality: Cardinality,
    /// The options of a Protobuf declaration, each as `name = value`.
    pub options: Vec<String>,
    /// The names and numbers of the constants of a Protobuf field's enum. Only a resolved outline has them.
    pub enum_constants: Option<BTreeSet<(String, i32)>>,
    /// The type, nullability, documentation and tags, in one form for all schema languages.
    pub facts: Facts,
}

/// How many values a Protobuf field has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::Display)]
#[strum(serialize_all = "lowercase")]
#[non_exhaustive]
pub enum Cardinality {
    /// The field has at most one value.
    #[default]
    Single,
    /// The field has exactly one value.
    Required,
    /// The field has any number of values, as in a list or map.
    Repeated,
}

/// The attributes of a type or a field in a form that Avro, Protobuf and JSON Schema share, such as its plain type.
#[derive(Clone, Debug, Default)]
pub struct Facts {
    /// The type without `null` and parameters, such as `long`, `array`, `union` or a name. A repeated Protobuf field
    /// has `array`.
    pub plain_type: String,
    /// The `logicalType` of Avro, or the `format` of JSON Schema.
    pub logical_type: Option<String>,
    /// Whether the declared type names `null` or, in Protobuf, the field has the label `optional`.
    pub is_nullable: bool,
    /// The documentation: Avro's `doc`, JSON Schema's `description`, or the `doc` in an option of
    /// `confluent/meta.proto`.
    pub doc: Option<String>,
    /// The tags that the schema's text gives the type or field. Those of the metadata are not included.
    pub tags: Vec<String>,
    /// In JSON Schema, whether the subschema is a property, a definition or an unnamed part.
    pub role: SubschemaRole,
    /// In JSON Schema, whether the subschema is reached only through `not` or `if`. A property there only tests a
    /// value, and declares no field.
    pub is_condition: bool,
}

/// Whether a subschema of a JSON Schema is a property, a definition or an unnamed part. The name of a property or
/// definition is the last segment of its JSON pointer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SubschemaRole {
    /// A subschema without a name, such as a branch of `anyOf`.
    #[default]
    Part,
    /// The subschema of a property, which is a member of `properties`.
    Property,
    /// A subschema under `definitions` or `$defs`, or a named one elsewhere that only a `$ref` leads to.
    Definition,
}

/// The names that a schema's text defines for other schemas, and those that its references must supply.
#[derive(Clone, Debug, Default)]
pub struct Links {
    /// The names that the schema's text defines: the full names of Avro types, the outermost first, or the id of a JSON
    /// Schema. It is empty for Protobuf.
    pub defined: Vec<String>,
    /// What the schema's references must supply: the full names of Avro types, the Protobuf imports that are not built
    /// in, or the documents that `$ref`s name.
    pub needed: Vec<String>,
}

impl Outline {
    /// Returns the full name of a Protobuf type of this file.
    pub(crate) fn in_package(&self, name: &str) -> String {
        self.namespace.as_ref().map_or_else(|| name.to_owned(), |package| format!("{package}.{name}"))
    }
}

impl TypeOutline {
    pub(crate) fn new(head: Declaration, fields: Vec<Declaration>) -> Self {
        Self { head, fields, ..Self::default() }
    }

    /// Returns the name of `field` with the name of this type in front, such as `Order.total`.
    pub fn path_of(&self, field: &Declaration) -> String {
        let separator = if field.name.starts_with('/') { "" } else { "." };
        format!("{}{separator}{}", self.head.name, field.name)
    }

    pub(crate) fn reserves(&self, number: i32) -> bool {
        self.reserved_numbers.iter().any(|range| range.contains(&number))
    }
}

impl Declaration {
    pub(crate) fn new(name: &str, kind: &str) -> Self {
        let facts = Facts { plain_type: kind.to_owned(), ..Facts::default() };
        Self { name: name.to_owned(), kind: kind.to_owned(), facts, ..Self::default() }
    }

    pub(crate) fn with(mut self, attribute: &str, value: Option<impl ToString>) -> Self {
        self.attributes.extend(value.map(|value| (attribute.to_owned(), value.to_string())));
        self
    }
}
