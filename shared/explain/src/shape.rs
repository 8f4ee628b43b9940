//! Classifies a JSON document by its members: as an Avro schema, a JSON Schema, a registry's response or something
//! else. Nearly every document is a valid JSON Schema that accepts everything, so the documents in a folder count as
//! schemas only if they look like one.

use registrar_formats::json_text::{Json, JsonKind, JsonSyntax, Value};

/// The JSON syntax that Avro's parser accepts, which allows comments and non-finite numbers.
pub const LENIENT_JSON: JsonSyntax = JsonSyntax { comments: true, non_finite: true };

const JSON_TYPES: [&str; 7] = ["null", "boolean", "integer", "number", "string", "array", "object"];

/// The names of the JSON members that a registry's request or response with a schema can have. They tell such a
/// document from a bare schema.
const ENVELOPE: [&str; 14] = [
    "schema",
    "schemaType",
    "references",
    "metadata",
    "ruleSet",
    "subject",
    "version",
    "id",
    "guid",
    "ts",
    "deleted",
    "maxId",
    "state",
    "createdBy",
];

/// JSON Schema keywords that constrain values. A document that has only these keys and annotations may be a schema.
pub(crate) const ASSERTIONS: [&str; 26] = [
    "type",
    "enum",
    "const",
    "required",
    "items",
    "prefixItems",
    "contains",
    "properties",
    "patternProperties",
    "additionalProperties",
    "propertyNames",
    "dependencies",
    "not",
    "if",
    "then",
    "else",
    "pattern",
    "format",
    "minimum",
    "maximum",
    "multipleOf",
    "minLength",
    "maxLength",
    "minItems",
    "maxItems",
    "uniqueItems",
];
const ANNOTATIONS: [&str; 6] = ["id", "title", "description", "default", "examples", "$comment"];

/// What a JSON document seems to be, judged by its members: a kind of schema, a registry's request or response, or
/// something else.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// An Avro schema.
    Avro,
    /// An Avro protocol.
    Protocol,
    /// A JSON Schema that names its draft, or has subschemas or a `$ref`.
    JsonSchema,
    /// A document that has a JSON Schema `type`, or nothing but keywords. Plain data can look like this too.
    LikelyJsonSchema,
    /// A request or response of a registry, with the schema in `schema`.
    Envelope,
    /// A JSON array whose first item is a registry's request or response with a schema, as in the result of
    /// `GET /schemas`.
    Envelopes,
    /// A document that does not look like a schema.
    Other,
}

/// Classifies a JSON document by its members, as a kind of schema, a registry's response, or something else.
pub fn of(root: Value<'_>) -> Shape {
    let text = |key| root.get(key).and_then(Value::as_str);
    let has = |key, kind| root.get(key).is_some_and(|value| value.kind() == kind);
    if text("$schema").is_some_and(|url| url.contains("json-schema.org")) {
        Shape::JsonSchema
    } else if is_envelope(root) {
        Shape::Envelope
    } else if root.item(0).is_some_and(is_envelope) {
        Shape::Envelopes
    } else if is_avro(root) || root.items().any(is_avro) {
        Shape::Avro
    } else if text("protocol").is_some() && (has("types", JsonKind::Array) || has("messages", JsonKind::Object)) {
        Shape::Protocol
    } else if has_subschemas(root) || text("$ref").is_some() {
        Shape::JsonSchema
    } else if text("$schema").is_none() && (has_json_type(root) || has_only_keywords(root)) {
        Shape::LikelyJsonSchema
    } else {
        Shape::Other
    }
}

/// Returns whether a JSON text that was given as a JSON Schema is clearly a data record instead, such as
/// `{"name": "Ann"}`. Of an array, the first item is judged.
pub fn is_message(text: &str) -> bool {
    let Ok(json) = Json::parse(text, LENIENT_JSON) else { return false };
    let is_keyword = |key: &str| key.starts_with('$') || matches!(key, "definitions" | "allOf" | "anyOf" | "oneOf");
    let is_data =
        |(key, value): (&str, Value<'_>)| !ANNOTATIONS.contains(&key) || (key == "id" && value.as_str().is_none());
    let record = json.root().item(0).unwrap_or(json.root());
    of(record) == Shape::Other && record.members().any(is_data) && !record.members().any(|(key, _)| is_keyword(key))
}

/// Returns whether a value is an object that only describes itself, and so is a JSON Schema that accepts everything. An
/// `id` does not count, because plain data often has one.
pub fn has_only_annotations(value: Value<'_>) -> bool {
    value.kind() == JsonKind::Object
        && value.members().all(|(key, _)| key == "$id" || (key != "id" && ANNOTATIONS.contains(&key)))
}

fn is_envelope(value: Value<'_>) -> bool {
    value.get("schema").is_some_and(|schema| matches!(schema.kind(), JsonKind::String | JsonKind::Object))
        && value.members().all(|(key, _)| ENVELOPE.contains(&key))
}

fn is_avro(mut value: Value<'_>) -> bool {
    loop {
        match value.get("type").and_then(Value::as_str) {
            Some("record" | "error") => return value.get("fields").is_some(),
            Some("enum") => return value.get("symbols").is_some(),
            Some("fixed") => return value.get("size").is_some() && value.get("name").is_some(),
            Some("map") => return value.get("values").is_some(),
            Some("long" | "int" | "bytes" | "float" | "double") => {
                return value.members().len() == 1 || value.get("logicalType").is_some();
            }
            Some("array") => match value.get("items") {
                Some(items) if items.kind() == JsonKind::Object => value = items,
                items => return items.is_some_and(|items| items.as_str().is_some()),
            },
            _ => return false,
        }
    }
}

fn has_json_type(value: Value<'_>) -> bool {
    let kind = value.get("type").and_then(|kind| kind.item(0).unwrap_or(kind).as_str());
    kind.is_some_and(|kind| JSON_TYPES.contains(&kind))
}

fn has_only_keywords(value: Value<'_>) -> bool {
    value.members().any(|(key, _)| ASSERTIONS.contains(&key) && key != "type" && key != "dependencies")
        && value.members().all(|(key, _)| ASSERTIONS.contains(&key) || ANNOTATIONS.contains(&key))
}

fn has_subschemas(value: Value<'_>) -> bool {
    let named = ["properties", "definitions", "$defs"].into_iter().filter_map(|key| value.get(key));
    let listed = ["allOf", "anyOf", "oneOf"].into_iter().filter_map(|key| value.get(key));
    let mut parts = named.flat_map(Value::members).map(|(_, part)| part).chain(listed.flat_map(Value::items));
    let is_description = ["swagger", "openapi", "asyncapi"].iter().any(|key| value.get(key).is_some());
    !is_description && parts.any(|part| has_json_type(part) || has_only_keywords(part) || part.get("$ref").is_some())
}
