//! Parses the type of a Protobuf field as it is written: a scalar, a map, or the name of a message or enum.

use super::limits::MAX_DEPTH;
use crate::SchemaError;

const SCALARS: [&str; 15] = [
    "bool", "bytes", "double", "fixed32", "fixed64", "float", "int32", "int64", "sfixed32", "sfixed64", "sint32",
    "sint64", "string", "uint32", "uint64",
];

/// The type of a field as it is written: a scalar, a map, or the unresolved name of a message or enum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TypeExpression<'a> {
    Scalar(&'a str),
    Map { key: &'a str, value: &'a str },
    Name(&'a str),
}

pub(crate) fn is_scalar(name: &str) -> bool {
    SCALARS.contains(&name)
}

/// Returns a name without its package and the messages around it.
pub(crate) fn simple_name(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or(name)
}

/// Parses the written type of a field as a scalar, a map or the name of a type. Names are not resolved.
///
/// # Errors
/// If a name or a map is malformed, if maps nest too deeply, or if a map's key is not an integer, `bool` or `string`.
pub(super) fn read(text: &str) -> Result<TypeExpression<'_>, SchemaError> {
    let written = split(text)?;
    // The value of a map may be a map again.
    let mut inner = written;
    for _ in 0..MAX_DEPTH {
        match inner {
            TypeExpression::Map { value, .. } => inner = split(value)?,
            _ => return Ok(written),
        }
    }
    Err(SchemaError::new(format!("maps nested more than {MAX_DEPTH} levels deep")))
}

fn split(text: &str) -> Result<TypeExpression<'_>, SchemaError> {
    if is_scalar(text) {
        return Ok(TypeExpression::Scalar(text));
    }
    let Some(inner) = text.strip_prefix("map<").and_then(|rest| rest.strip_suffix('>')) else {
        if text.is_empty() || text.contains('#') {
            return Err(SchemaError::new(format!("unexpected name: {text}")));
        }
        return Ok(TypeExpression::Name(text));
    };
    let Some((key, value)) = inner.split_once(',') else {
        return Err(SchemaError::new(format!("expected ',' in map type: {text}")));
    };
    let key = key.trim();
    let value = value.trim();
    if !is_scalar(key) || matches!(key, "bytes" | "double" | "float") {
        return Err(SchemaError::new(format!("map key must be non-byte, non-floating point scalar: {key}")));
    }
    Ok(TypeExpression::Map { key, value })
}

/// How the `default` of a field is printed: as a quoted string, as a number, or as a bare word such as `true`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DefaultKind {
    Text,
    Number,
    Bare,
}

/// Returns how the default of a field of the type `text` is printed. As in Confluent's registry, only the last part of
/// the type's name decides, and `bytes` counts as a number.
pub(super) fn default_kind(text: &str) -> DefaultKind {
    match text.rsplit('.').next().unwrap_or(text) {
        "string" => DefaultKind::Text,
        "bool" => DefaultKind::Bare,
        simple if is_scalar(simple) => DefaultKind::Number,
        _ => DefaultKind::Bare,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_scalars_are_sorted() {
        assert!(SCALARS.is_sorted());
    }
}
