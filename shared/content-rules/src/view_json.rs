//! Converts a schema to the JSON values that content rules in CEL and JSON Schema are applied to
//! (`docs/guides/content-rules.md`, "The outline").

use crate::input::RuleInput;
use crate::view::{Entry, SchemaView};
use crate::violation::Undecided;
use registrar_formats::advice::Cardinality;
use registrar_formats::json_text::{self, Json, JsonKind, JsonSyntax};
use registrar_formats::{Budget, SchemaType};
use registrar_model::{Metadata, SchemaContent};
use serde_json::{Map, Value, json};

/// The budget steps for converting one type or field to JSON. They also bound memory, since each takes about 2 KB.
const STEPS_PER_ENTRY: usize = 500;
/// The budget steps for each byte of a text that is parsed as JSON. They also bound the memory of the parsed value.
const STEPS_PER_BYTE: usize = 8;

/// Describes a schema as JSON, with its name, types, fields, references and metadata. CEL rules see the result as
/// `schema`. A member without a value is left out, so that a rule can test for it with `has` or `required`.
pub(crate) fn outline(view: &SchemaView, input: RuleInput<'_>, budget: &mut Budget) -> Result<Value, Undecided> {
    let content = input.content;
    budget.spend((view.types.len() + view.fields.len()) * STEPS_PER_ENTRY)?;
    let references = content.references.iter();
    let references = references.map(|one| json!({ "name": one.name, "subject": one.subject, "version": one.version }));
    let rules = content.rule_set.iter().flat_map(|set| [&set.migration_rules, &set.domain_rules, &set.encoding_rules]);
    let rules = rules.flatten().map(|rule| {
        let tags: Vec<_> = rule.tags.iter().flatten().map(|tag| &tag.0).collect();
        without_nulls(json!({ "name": rule.name, "type": rule.rule_type, "tags": tags, "disabled": rule.disabled }))
    });
    Ok(without_nulls(json!({
        "schemaType": content.schema_type.name(),
        "type": view.top.as_ref().map(|top| &top.facts.plain_type),
        "name": view.outline.name,
        "namespace": view.outline.namespace,
        "doc": view.doc(),
        "size": content.text.len(),
        "types": view.types.iter().map(named_type).collect::<Value>(),
        "fields": view.fields.iter().map(|one| field(one, content.schema_type)).collect::<Value>(),
        "references": references.collect::<Value>(),
        "metadata": metadata(content.metadata.as_ref().unwrap_or(&Metadata::default())),
        "owner": input.owner,
        "firstVersion": input.is_first_version.then_some(true),
        "rules": rules.collect::<Value>(),
    })))
}

fn named_type(Entry { name, path, declared, .. }: &Entry) -> Value {
    let facts = &declared.facts;
    without_nulls(json!({ "name": name, "path": path, "type": facts.plain_type, "doc": facts.doc, "tags": facts.tags }))
}

fn field(Entry { name, path, is_top_level, declared }: &Entry, language: SchemaType) -> Value {
    let facts = &declared.facts;
    let has_default = declared.attributes.contains_key("default");
    let is_required = match language {
        SchemaType::Avro => !has_default,
        SchemaType::Json => declared.attributes.contains_key("required"),
        SchemaType::Protobuf => declared.cardinality == Cardinality::Required,
    };
    without_nulls(json!({
        "name": name,
        "path": path,
        "topLevel": is_top_level,
        "type": facts.plain_type,
        "logicalType": facts.logical_type,
        "declared": declared.kind,
        "nullable": facts.is_nullable,
        "required": is_required,
        "hasDefault": has_default,
        "number": declared.number,
        "doc": facts.doc,
        "tags": facts.tags,
    }))
}

/// Returns metadata as JSON for rules. Sensitive values are blanked, since a message may quote what a rule has read.
fn metadata(metadata: &Metadata) -> Value {
    let properties = metadata.properties.iter();
    let properties = properties
        .map(|(name, value)| (name.0.clone(), json!(if metadata.sensitive.contains(name) { "" } else { value })));
    let tags = metadata.tags.iter().map(|(path, tags)| (path.0.clone(), tags.iter().map(|tag| &*tag.0).collect()));
    json!({ "properties": properties.collect::<Map<_, _>>(), "tags": tags.collect::<Map<_, _>>() })
}

fn without_nulls(mut value: Value) -> Value {
    if let Value::Object(members) = &mut value {
        members.retain(|_, member| !member.is_null());
    }
    value
}

/// Parses the text of an Avro or JSON schema as JSON, so that a rule's JSON Schema can validate it.
pub(crate) fn document(content: &SchemaContent, budget: &mut Budget) -> Result<Value, Undecided> {
    budget.spend(content.text.len() * STEPS_PER_BYTE)?;
    let syntax = JsonSyntax { non_finite: true, ..JsonSyntax::default() };
    Ok(converted(Json::parse(&content.text, syntax).map_err(|error| error.to_string())?.root()))
}

/// Converts a value of `json_text` to one of `serde_json`. A number that is NaN or too large becomes a string. It
/// recurses at most as deep as the reader of `json_text` allows.
fn converted(value: json_text::Value<'_>) -> Value {
    match value.kind() {
        JsonKind::Null | JsonKind::Bool => value.as_bool().into(),
        JsonKind::String => value.as_str().into(),
        JsonKind::Number => {
            value.as_number().map(|text| text.parse().map_or_else(|_| text.into(), Value::Number)).into()
        }
        JsonKind::Array => value.items().map(converted).collect(),
        JsonKind::Object => value.members().map(|(name, member)| (name, converted(member))).collect(),
    }
}
