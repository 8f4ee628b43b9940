//! Removes `"additionalProperties": false` from a JSON Schema that uses `allOf`, so that the check of whether the
//! policy LENIENT would lose data also sees the schema as its producers mean it.
//!
//! Generators write a derived class as an `allOf` of closed objects. No record satisfies such a schema, so without this
//! step no change of it would count as a loss.

use crate::explanation::Version;
use registrar_formats::{NamedText, SchemaType, Strictness, parse};
use serde_json::Value;

/// Returns a JSON Schema and its references with each `"additionalProperties": false` removed. Returns `None` if none
/// of them has an `allOf`, or if the result cannot be parsed.
pub(crate) fn with_open_objects(version: &Version) -> Option<Version> {
    let mut texts = version.references.iter().map(|one| one.text.as_str()).chain([version.schema.text()]);
    if !texts.any(|text| text.contains("\"allOf\"")) {
        return None;
    }

    let open_reference = |one: &NamedText| Some(NamedText { name: one.name.clone(), text: opened(&one.text)? });
    let references = version.references.iter().map(open_reference).collect::<Option<Vec<_>>>()?;
    let schema = parse(SchemaType::Json, &opened(version.schema.text())?, &references, Strictness::Existing).ok()?;
    Some(Version::new(schema, references))
}

fn opened(text: &str) -> Option<String> {
    let mut root: Value = serde_json::from_str(text).ok()?;
    let mut waiting = vec![&mut root];
    while let Some(value) = waiting.pop() {
        match value {
            Value::Array(items) => waiting.extend(items),
            Value::Object(members) => {
                members.retain(|keyword, value| keyword != "additionalProperties" || value.as_bool() != Some(false));
                waiting.extend(members.values_mut());
            }
            _ => {}
        }
    }
    Some(root.to_string())
}
