//! Groups Protobuf field types by which can be read as each other (protobuf-diff-rules.md).

use crate::protobuf::parsing::names::TypeInfo;
use crate::protobuf::type_name::{TypeExpression, read};

/// The kind of a field's type in a compatibility check: a scalar, a map or a message. An enum counts as a scalar.
pub(crate) enum TypeKind<'t> {
    Scalar(ScalarGroup),
    Map((&'t str, &'t str)),
    Message,
}

/// A group of scalar types with the same encoding, such as `sint32` and `sint64`. The compatibility check allows a
/// field's type to change within its group.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ScalarGroup {
    Number,
    Signed,
    Text,
    Fixed32,
    Fixed64,
    Float,
    Double,
}

impl<'t> TypeKind<'t> {
    /// Classifies a field's `written` type, given the definition that it resolves to. An enum counts as a number.
    pub(crate) fn of(written: &'t str, info: Option<&(String, TypeInfo<'_>)>) -> Self {
        let is_enum = info.is_some_and(|(_, info)| info.is_enum());
        match read(written) {
            Ok(TypeExpression::Scalar(_) | TypeExpression::Name(_)) if is_enum => Self::Scalar(ScalarGroup::Number),
            Ok(TypeExpression::Scalar(scalar)) => Self::Scalar(ScalarGroup::of(scalar)),
            Ok(TypeExpression::Map { key, value }) => Self::Map((key, value)),
            Ok(TypeExpression::Name(_)) | Err(_) => Self::Message,
        }
    }
}

impl ScalarGroup {
    pub(crate) fn of(scalar: &str) -> Self {
        match scalar {
            "sint32" | "sint64" => Self::Signed,
            "string" | "bytes" => Self::Text,
            "fixed32" | "sfixed32" => Self::Fixed32,
            "fixed64" | "sfixed64" => Self::Fixed64,
            "float" => Self::Float,
            "double" => Self::Double,
            _ => Self::Number,
        }
    }
}
