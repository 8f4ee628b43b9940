//! Tests reading and editing the tags in Protobuf schemas. The cases are the rows of `protobuf_tags.tsv` and
//! `protobuf_tag_edits.tsv`.

use registrar_formats::{NamedText, Schema, Strictness, parse};
use registrar_model::SchemaType;

use crate::support::rows::each_row;
use crate::support::tags::{check_edits, check_entities, edit};

#[test]
fn entities() {
    each_row(include_str!("../../data/protobuf_tags.tsv"), |row| check_entities(SchemaType::Protobuf, row));
}

#[test]
fn edits() {
    each_row(include_str!("../../data/protobuf_tag_edits.tsv"), |row| check_edits(SchemaType::Protobuf, row));
}

fn read(text: &str, references: &[NamedText]) -> Schema {
    parse(SchemaType::Protobuf, text, references, Strictness::New).unwrap()
}

#[test]
fn references_stay_with_the_schema() {
    let references = [NamedText { name: "r.proto".to_owned(), text: "message R {}".to_owned() }];
    let text = "import \"r.proto\"; message A { optional R r = 1; }";
    let schema = read(text, &references);
    let changed = schema.with_tags(&[edit("sr_record A +T")]).unwrap();
    changed.validate(true).unwrap();
    assert_eq!(changed.tagged_entities().unwrap()[0].path, ".A");
}
