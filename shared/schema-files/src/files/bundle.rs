//! Embeds into a JSON Schema the documents that it refers to by URL, so that a validator need not fetch them, and
//! recognizes such a file.

use super::input::json::{self, object, quoted};
use super::invalid::InvalidText;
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
    let (holder, id) = keywords_of(top.root());
    let mut definitions = top.root().get(holder).map(|own| members_but(own, "")).unwrap_or_default();
    for (url, text) in documents {
        definitions.push((url.clone(), embedded(text, id, url)?));
    }
    Ok(object(members_but(top.root(), holder).into_iter().chain([(holder.to_owned(), object(definitions))])))
}

/// Returns the keywords by which the draft of a schema holds definitions, and gives a schema its id.
fn keywords_of(schema: Value<'_>) -> (&'static str, &'static str) {
    let draft = schema.get("$schema").and_then(Value::as_str).unwrap_or_default();
    let holder = if draft.contains("/draft/20") { "$defs" } else { "definitions" };
    (holder, if draft.contains("draft-04") { "id" } else { "$id" })
}

/// Returns the document `text` as it is embedded, with `url` under the keyword `id`.
fn embedded(text: &str, id: &str, url: &str) -> Result<String, InvalidText> {
    let document = json::read(text)?;
    let mut members = vec![(id.to_owned(), quoted(url))];
    if document.root().kind() == JsonKind::Object {
        members.extend(members_but(document.root(), id));
    } else {
        members.push(("allOf".to_owned(), format!("[{text}]")));
    }
    Ok(object(members))
}

/// Returns whether the JSON Schema `file` is exactly `top` with some of `documents` embedded.
pub(crate) fn is_bundle_of(file: &str, top: &str, documents: &[&str]) -> bool {
    let Ok(file) = json::read(file) else { return false };
    let (holder, id) = keywords_of(file.root());

    let mut by_url = BTreeMap::new();
    for (url, definition) in file.root().get(holder).into_iter().flat_map(Value::members) {
        let is_embedded = |text: &&&str| embedded(text, id, url) == Ok(definition.to_text(KeyOrder::Kept));
        if let Some(text) = documents.iter().find(is_embedded) {
            by_url.insert(url.to_owned(), (*text).to_owned());
        }
    }
    !by_url.is_empty() && bundle_documents(top, &by_url) == Ok(file.root().to_text(KeyOrder::Kept))
}
