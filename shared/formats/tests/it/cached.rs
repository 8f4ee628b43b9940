//! Tests what a cache of parsed schemas relies on: a schema as it was sent stands for its stored text, and it knows how
//! much memory it takes.

#![allow(clippy::unwrap_used, reason = "tests")]

use registrar_formats::advice::{ADVICE_STEPS, losses, outline};
use registrar_formats::search::{hint_of, hint_of_parsed};
use registrar_formats::{Budget, NamedText, Policy, ProtobufRules, Schema, Strictness, compatibility_within, parse};
use registrar_model::{Level, SchemaContent, SchemaType};
use serde_json::{Value, json};

use crate::support::vector_files::vectors;
use crate::support::vectors::items;

/// A compatibility vector's schemas: the old one as it was sent and as it is stored, and the new one.
struct Change {
    sent: Schema,
    stored: Schema,
    new: Schema,
}

/// Returns the text of a schema, which a vector of JSON Schema has as a JSON value.
fn text(schema: &Value) -> String {
    schema.as_str().map_or_else(|| schema.to_string(), str::to_owned)
}

fn references(row: &Value, key: &str) -> Vec<NamedText> {
    items(row, key).iter().map(|one| NamedText { name: text(&one["name"]), text: text(&one["schema"]) }).collect()
}

fn change(schema_type: SchemaType, row: &Value) -> Option<Change> {
    let read = |text: &str, references: &[NamedText]| parse(schema_type, text, references, Strictness::Existing).ok();
    let (old, new) = if schema_type == SchemaType::Json { ("original", "update") } else { ("writer", "reader") };
    let old_references =
        references(row, if row["writer_references"].is_array() { "writer_references" } else { "references" });

    let sent = read(&text(&row[old]), &old_references).filter(|sent| sent.validate(false).is_ok())?.as_stored()?;
    let stored = read(sent.text(), &old_references)?;
    Some(Change { sent, stored, new: read(&text(&row[new]), &references(row, "references"))? })
}

fn changes() -> Vec<Change> {
    let files = [(SchemaType::Avro, "avro"), (SchemaType::Json, "json"), (SchemaType::Protobuf, "protobuf")];
    let mut changes = Vec::new();
    for (schema_type, name) in files {
        let before = changes.len();
        changes.extend(vectors(&format!("{name}-compat.jsonl")).iter().filter_map(|row| change(schema_type, row)));
        assert!(changes.len() > before, "no vector of {name} parses");
    }
    changes
}

/// Returns all that a server says about the change from `old` to `new`, with the steps that it takes.
fn verdicts(new: &Schema, old: &Schema) -> String {
    let mut budget = Budget::new(ADVICE_STEPS);
    let differences = [(new, old), (old, new)].map(|(reader, writer)| {
        compatibility_within(&mut budget, Policy::Strict, ProtobufRules::default(), reader, writer)
    });
    let steps = budget.spent();
    let found = losses((new, &[]), &[(old, &[])], Level::Full, Policy::Strict, &mut budget).found;
    let sentences: Vec<_> = found.into_iter().map(|loss| loss.cause.sentence).collect();
    format!("{} {differences:?} {steps} {sentences:?}", old.text())
}

#[test]
fn a_sent_schema_is_compared_as_its_stored_text_is() {
    for Change { sent, stored, new } in changes() {
        assert_eq!(verdicts(&new, &sent), verdicts(&new, &stored));
    }
}

#[test]
fn a_sent_protobuf_file_takes_the_order_of_its_stored_text() {
    let read = |text: &str| parse(SchemaType::Protobuf, text, &[], Strictness::Existing).unwrap();
    let sent = read("enum E { Z = 0; } message A { enum F { Y = 0; } message B {} } message C {}");
    let [kept, stored] = [sent.as_stored().unwrap(), read(sent.text())].map(|schema| format!("{:?}", outline(&schema)));
    assert_eq!(kept, stored);
    assert_ne!(format!("{:?}", outline(&sent)), stored);
}

#[test]
fn a_sent_schema_gives_the_search_hint_of_its_stored_text() {
    let described = r#"{"type":"record","name":"shop.Order","doc":"A Bücher order","confluent:tags":["X"],"fields":[
        {"name":"homeURL","doc":"whereTo","confluent:tags":["PII",1],"type":{"type":"map","values":"Later"}},
        {"name":"b","type":[{"type":"enum","name":"Later","doc":"kinds","symbols":["A"]},
                            {"type":"fixed","name":"Id","namespace":"","size":1,"confluent:tags":["Y"]}]}]}"#;
    let described = parse(SchemaType::Avro, described, &[], Strictness::New).unwrap();

    for schema in changes().into_iter().map(|change| change.sent).chain([described]) {
        let (schema_type, text) = (schema.schema_type(), schema.text().to_owned());
        let content = SchemaContent { schema_type, text, references: Vec::new(), metadata: None, rule_set: None };
        assert_eq!(hint_of_parsed(&content, &schema), hint_of(&content), "{}", content.text);
    }
}

/// Returns a schema of each language with `count` fields of several kinds.
fn schemas(count: usize) -> [(SchemaType, String); 3] {
    let avro_field = |n: usize| match n % 3 {
        0 => json!({"name": format!("f{n}"), "type": ["null", "string"], "default": null, "doc": "What it is."}),
        1 => json!({"name": format!("f{n}"), "type": {"type": "string", "samples": ["a", {"b": 1}]}}),
        _ => json!({"name": format!("f{n}"), "type": {"type": "enum", "name": format!("E{n}"), "symbols": ["A", "B"]}}),
    };
    let avro = json!({"type": "record", "name": "a.R", "fields": (0..count).map(avro_field).collect::<Vec<_>>()});

    let property = |n: usize| match n % 4 {
        0 => json!({"type": "string", "description": "What it is."}),
        1 => json!({"type": "object", "properties": {"a": {"type": "integer", "minimum": 0}}, "required": ["a"]}),
        2 => json!({"enum": ["a", "b", "c", "d"]}),
        _ => json!({"anyOf": [{"$ref": "#/properties/f0"}, {"type": "null"}]}),
    };
    let properties: serde_json::Map<_, _> = (0..count).map(|n| (format!("f{n}"), property(n))).collect();

    let message = |n| format!("message M{n} {{ string a = 1 [deprecated = true]; M0 b = 2; enum E {{ Z = 0; }} }}");
    let messages: Vec<_> = (0..count).map(message).collect();
    [
        (SchemaType::Avro, avro.to_string()),
        (SchemaType::Json, json!({"type": "object", "properties": properties}).to_string()),
        (SchemaType::Protobuf, format!("syntax = 'proto3'; {}", messages.concat())),
    ]
}

#[test]
fn a_parsed_schema_knows_its_memory() {
    for (schema_type, text) in [4, 100, 3_000].into_iter().flat_map(schemas) {
        let compared = || {
            let schema = parse(schema_type, &text, &[], Strictness::New).unwrap();
            verdicts(&schema, &schema);
            schema
        };
        // The first use fills tables that the whole process shares.
        let estimate = compared().memory();
        let mut kept = None;
        let held = allocation_counter::measure(|| kept = Some(compared())).bytes_current;

        let percent = 100 * estimate / usize::try_from(held).unwrap();
        assert!((85..=160).contains(&percent), "{schema_type:?} of {} bytes: {estimate} for {held}", text.len());
    }
}
