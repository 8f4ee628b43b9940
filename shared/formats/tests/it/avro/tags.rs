//! Tests reading and editing the tags in Avro schemas. The cases are the rows of `avro_tags.tsv` and
//! `avro_tag_edits.tsv`.

use registrar_formats::{NamedText, Schema, Strictness, parse};
use registrar_model::SchemaType;

use crate::support::rows::each_row;
use crate::support::tags::{check_edits, check_entities, edit};

#[test]
fn entities() {
    each_row(include_str!("../../data/avro_tags.tsv"), |row| check_entities(SchemaType::Avro, row));
}

#[test]
fn edits() {
    each_row(include_str!("../../data/avro_tag_edits.tsv"), |row| check_edits(SchemaType::Avro, row));
}

fn read(text: &str, references: &[NamedText]) -> Schema {
    parse(SchemaType::Avro, text, references, Strictness::New).unwrap()
}

#[test]
fn records_of_references_are_found_but_not_changed() {
    let text =
        r#"{"type":"record","name":"R","namespace":"n","fields":[{"name":"a","type":"int","confluent:tags":["T"]}]}"#;
    let references = [NamedText { name: "r".to_owned(), text: text.to_owned() }];
    let schema = read(r#"{"type":"array","items":"n.R"}"#, &references);
    assert_eq!(schema.tagged_entities().unwrap()[0].path, "n.R.a");
    assert_eq!(schema.inline_tags().unwrap(), [""; 0]);
    let error = schema.with_tags(&[edit("sr_field n.R.a -T")]).unwrap_err();
    assert_eq!(error.message(), "No matching path 'n.R.a' found in the schema");
}

#[test]
fn a_namespace_with_a_dot_first() {
    let text = r#"{"type":"record","name":"A","namespace":".n","fields":[{"name":"x","type":"int"}]}"#;
    let schema = parse(SchemaType::Avro, text, &[], Strictness::Existing).unwrap();
    let changed = schema.with_tags(&[edit("sr_field .n.A.x +T")]).unwrap();
    assert_eq!(changed.tagged_entities().unwrap()[0].path, ".n.A.x");
}

#[test]
fn references_stay_with_the_schema() {
    let references =
        [NamedText { name: "r".to_owned(), text: r#"{"type":"enum","name":"E","symbols":[]}"#.to_owned() }];
    let text = r#"{"type":"record","name":"A","fields":[{"name":"e","type":"E"}]}"#;
    let changed = read(text, &references).with_tags(&[edit("sr_field A.e +T")]).unwrap();
    assert_eq!(changed.text(), text.replace("\"E\"}", "\"E\",\"confluent:tags\":[\"T\"]}"));
}
