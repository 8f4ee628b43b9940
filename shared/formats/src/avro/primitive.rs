//! Enums for Avro's primitive types and for the sort orders of fields.

/// A primitive type of Avro. Its name in schema texts is that of the variant in lower case.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::EnumString, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub(crate) enum Primitive {
    Null,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Bytes,
    String,
}

/// The `order` of an Avro field, which says how it affects the sorting of records. Schema texts spell the variant in
/// lower case.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::EnumString, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase", ascii_case_insensitive)]
pub(crate) enum Order {
    Ascending,
    Descending,
    Ignore,
}

impl Primitive {
    pub(crate) fn name(self) -> &'static str {
        self.into()
    }

    pub(crate) fn from_name(name: &str) -> Option<Self> {
        name.parse().ok()
    }
}

impl Order {
    pub(crate) fn name(self) -> &'static str {
        self.into()
    }

    /// Parses the value of a field's `order`, such as `ascending`, ignoring case.
    pub(crate) fn from_name(name: &str) -> Option<Self> {
        name.parse().ok()
    }
}
