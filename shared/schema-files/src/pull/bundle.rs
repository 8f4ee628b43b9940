//! Embeds into a JSON Schema the documents that it refers to by URL, so that a validator need not fetch them.

use crate::files::input::json::{self, object, quoted};
use crate::files::invalid::InvalidText;
use registrar_formats::json_text::{JsonKind, KeyOrder, Value};
use std::collections::BTreeMap;

fn members_but(value: Value<'_>, left_out: &str) -> Vec<(String, String)> {
    let kept = value.members().filter(|(key, _)| *key != left_out);
    kept.map(|(key, inner)| (key.to_owned(), inner.to_text(KeyOrder::Kept))).collect()
}

/// Returns the JSON Schema `top` with `documents` embedded under `$defs` or `definitions`. `documents` maps each URL to
/// its text, and the URL becomes the `$id` of the embedded document.
pub(crate) fn bundle_documents(top: &str, documents: &BTreeMap<String, String>) -> Result<String, InvalidText> {
    let top = json::read(top)?;
    let draft = top.root().get("$schema").and_then(Value::as_str).unwrap_or_default();
    let holder = if draft.contains("/draft/20") { "$defs" } else { "definitions" };
    let id = if draft.contains("draft-04") { "id" } else { "$id" };
    let mut definitions = top.root().get(holder).map(|own| members_but(own, "")).unwrap_or_default();
    for (url, text) in documents {
        let document = json::read(text)?;
        let mut members = vec![(id.to_owned(), quoted(url))];
        if document.root().kind() == JsonKind::Object {
            members.extend(members_but(document.root(), id));
        } else {
            members.push(("allOf".to_owned(), format!("[{text}]")));
        }
        definitions.push((url.clone(), object(members)));
    }
    Ok(object(members_but(top.root(), holder).into_iter().chain([(holder.to_owned(), object(definitions))])))
}
