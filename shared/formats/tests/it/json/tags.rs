//! Tests reading and editing the tags in JSON Schemas. The cases are the rows of `json_tags.tsv` and
//! `json_tag_edits.tsv`.

use registrar_model::SchemaType;

use crate::support::rows::each_row;
use crate::support::tags::{check_edits, check_entities};

#[test]
fn entities() {
    each_row(include_str!("../../data/json_tags.tsv"), |row| check_entities(SchemaType::Json, row));
}

#[test]
fn edits() {
    each_row(include_str!("../../data/json_tag_edits.tsv"), |row| check_edits(SchemaType::Json, row));
}
