//! Warns of Protobuf defaults that a registry stores with another meaning than `protoc` gives them.

use crate::project::graph::SchemaNode;
use registrar_formats::advice::{enums_with_moved_default, rounded_defaults};
use registrar_model::SchemaType;
use registrar_text::tokens;

/// Returns a warning for each default value of a Protobuf file whose meaning changes when a registry stores the file.
pub(super) fn changed_defaults(node: &SchemaNode) -> Vec<String> {
    let source = &node.schema.own;
    let mut warnings = Vec::new();
    if source.schema_type != SchemaType::Protobuf
        || node.normalized_text().is_some_and(|text| text.starts_with("syntax = \"proto3\""))
    {
        return warnings;
    }

    if node.normalized_text().is_some()
        && let Ok(schema) = node.schema.parsed()
    {
        for name in enums_with_moved_default(&schema) {
            warnings.push(format!(
                "normalizing sorts the enum {name}, which changes its default; give its fields a `default`"
            ));
        }
        for (name, value) in rounded_defaults(&schema) {
            warnings.push(format!("normalizing rounds the default of {name} to {value}; `normalize = false` keeps it"));
        }
    }

    for [name, sign, value] in tokens(&source.text).array_windows() {
        if (name.text, sign.text) == ("default", "=") && escapes_high_byte(value.text) {
            warnings.push(format!(
                "the default in line {} changes, because a registry takes each escaped byte for a character",
                value.line
            ));
        }
    }
    warnings
}

fn escapes_high_byte(literal: &str) -> bool {
    literal.to_ascii_lowercase().replace(r"\\", " ").split('\\').skip(1).any(|escape| {
        matches!(
            escape.as_bytes(),
            [b'2' | b'3', b'0'..=b'7', b'0'..=b'7', ..] | [b'x', b'8' | b'9' | b'a'..=b'f', b'0'..=b'9' | b'a'..=b'f', ..]
        )
    })
}
