//! Lets an Avro file that has a shared type inside, as after `pull`, keep its subject's reference to that type.

use crate::files::input::json::{list, object, quoted, read};
use crate::files::text::{Import, LinkedSchema, SchemaText};
use crate::project::config::settings::Settings;
use crate::review::history::stored_subject::StoredSubject;
use registrar_api::SchemaReference;
use registrar_client::{Failure, RegistryClient};
use registrar_explain::assess::SubjectReader;
use registrar_formats::json_text::{JsonKind, KeyOrder, Value};
use registrar_model::SchemaType;
use std::collections::HashSet;
use std::rc::Rc;

/// The text of a file with the names of its shared types in place of their definitions, and the references for those.
#[derive(Clone)]
pub(crate) struct ReferringText {
    pub(crate) text: Rc<SchemaText>,
    pub(crate) references: Vec<SchemaReference<'static>>,
}

impl ReferringText {
    /// Returns `file` in the form that keeps the references of the subject's latest version. Returns `None` if it has
    /// none of their types inside, if one of them differs, or if `inline = true` drops them on purpose.
    pub(crate) async fn find(
        client: &RegistryClient,
        state: &StoredSubject,
        file: &LinkedSchema,
        settings: &Settings,
    ) -> Result<Option<Self>, Failure> {
        let has_references = matches!(&state.latest_response, Ok(Some(latest)) if !latest.typed.references.is_empty());
        let is_whole_avro = file.own.schema_type == SchemaType::Avro && file.own.links.needed.is_empty();
        if !has_references || !is_whole_avro || settings.inline == Some(true) {
            return Ok(None);
        }
        match state.latest(client).await {
            // The assessment then says that the change is not judged.
            Err(why) if RegistryClient::is_gap(&why) => Ok(None),
            latest => Ok(latest?.and_then(|latest| Self::with_references_of(&latest.schema, file))),
        }
    }

    /// Returns the text of a whole Avro `file` with only the names of the types that `imports` define. Returns `None` if
    /// it has none of those types inside, or if one of them differs.
    pub(crate) fn text_for(file: &LinkedSchema, imports: &[Import]) -> Option<Rc<SchemaText>> {
        let shared = imports.iter().flat_map(|import| &import.schema.links.defined).map(String::as_str).collect();
        let text = without_definitions(read(&file.own.text).ok()?.root(), "", &shared);
        let text = Rc::new(SchemaText::new(file.own.label.clone(), SchemaType::Avro, text));

        let referring = LinkedSchema::new(Rc::clone(&text), imports.to_vec());
        let is_same = referring.parsed().ok()?.formatted("resolved") == file.parsed().ok()?.formatted("resolved");
        (is_same && !text.links.needed.is_empty()).then_some(text)
    }

    fn with_references_of(latest: &LinkedSchema, file: &LinkedSchema) -> Option<Self> {
        let text = Self::text_for(file, &latest.imports)?;

        // A reference goes with the last field that has used it, unless it supplies a type that still is used.
        let mut references = latest.registered.clone();
        let is_needed = |reference: &SchemaReference<'_>| text.links.needed.iter().any(|name| *name == reference.name);
        if references.iter().filter(|reference| is_needed(reference)).count() == text.links.needed.len() {
            references.retain(is_needed);
        }
        Some(Self { text, references })
    }
}

/// Writes the Avro type `schema`, which lies in `namespace`, with only the name of each type that is `shared`.
fn without_definitions(schema: Value<'_>, namespace: &str, shared: &HashSet<&str>) -> String {
    if schema.kind() == JsonKind::Array {
        return list(schema.items().map(|branch| without_definitions(branch, namespace, shared)));
    }
    if schema.kind() != JsonKind::Object {
        return schema.to_text(KeyOrder::Kept);
    }

    let name = full_name(schema, namespace);
    if let Some(name) = name.as_deref().filter(|name| shared.contains(name)) {
        return quoted(name);
    }
    let inner = name.as_deref().map_or(namespace, |name| name.rsplit_once('.').map_or("", |(namespace, _)| namespace));
    object(schema.members().map(|(key, member)| match key {
        "type" | "items" | "values" => (key, without_definitions(member, inner, shared)),
        "fields" => (key, list(member.items().map(|field| field_without_definitions(field, inner, shared)))),
        _ => (key, member.to_text(KeyOrder::Kept)),
    }))
}

fn field_without_definitions(field: Value<'_>, namespace: &str, shared: &HashSet<&str>) -> String {
    object(field.members().map(|(key, member)| match key {
        "type" => (key, without_definitions(member, namespace, shared)),
        _ => (key, member.to_text(KeyOrder::Kept)),
    }))
}

/// Returns the full name of the type that `schema` defines, or `None` if it is no named type.
fn full_name(schema: Value<'_>, enclosing: &str) -> Option<String> {
    let text_of = |key| schema.get(key).and_then(Value::as_str);
    let name = text_of("name").filter(|_| matches!(text_of("type"), Some("record" | "error" | "enum" | "fixed")))?;
    let namespace = text_of("namespace").unwrap_or(enclosing);
    Some(if name.contains('.') || namespace.is_empty() { name.to_owned() } else { format!("{namespace}.{name}") })
}
