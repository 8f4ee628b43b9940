//! What a rule sees of each language.

use crate::{cel, found};
use registrar_model::SchemaType;

#[track_caller]
fn hold(schema_type: SchemaType, text: &str, expressions: &[&str]) {
    for expression in expressions {
        assert_eq!(found(cel(expression), schema_type, text), [""; 0]);
        assert_eq!(found(cel(&format!("!({expression})")), schema_type, text).len(), 1, "{expression}");
    }
}

/// What the three schemas below have in common.
const COMMON: [&str; 8] = [
    "schema.name == 'Order' && schema.doc == 'An order' && subject == 's' && context == '.c'",
    "schema.fields.map(f, f.name) == ['id', 'mail', 'items', 'home', 'city']",
    "schema.fields.filter(f, !f.topLevel).map(f, f.name) == ['city']",
    "schema.fields.filter(f, f.nullable).map(f, [f.type, f.doc, f.tags]) == [['string', 'Where to write', ['PII']]]",
    "schema.fields[2].type == 'array' && !has(schema.fields[2].doc)",
    "schema.fields.exists_one(f, f.name.matches('^i.$')) && matches(schema.name, '(?i)ORDER')",
    "schema.types.exists(t, t.name == 'Address') && size(schema.references) == 0",
    "{'b': 1, 'a': 2, 'c': 3}.map(key, key) == ['a', 'b', 'c']",
];

#[test]
fn avro() {
    let text = r#"{"type":"record","name":"Order","namespace":"shop","doc":"An order","fields":[
        {"name":"id","type":{"type":"long","logicalType":"timestamp-millis"}},
        {"name":"mail","type":["null","string"],"default":null,"doc":"Where to write","confluent:tags":["PII"]},
        {"name":"items","type":{"type":"array","items":"int"}},
        {"name":"home","type":{"type":"record","name":"Address","fields":[{"name":"city","type":["int","string"]}]}}]}"#;
    hold(SchemaType::Avro, text, &COMMON);
    let own = [
        "schema.type == 'record' && schema.namespace == 'shop' && schema.schemaType == 'AVRO'",
        "schema.fields[0].type == 'long' && schema.fields[0].logicalType == 'timestamp-millis' && schema.fields[0].required",
        "schema.fields[1].declared == 'union<null, string>' && schema.fields[1].hasDefault",
        "schema.fields[3].type == 'shop.Address' && schema.fields[4].type == 'union'",
        "schema.fields[4].path == 'shop.Address.city'",
    ];
    hold(SchemaType::Avro, text, &own);
    hold(SchemaType::Avro, r#""string""#, &["schema.type == 'string' && !has(schema.name) && schema.types == []"]);
}

#[test]
fn json() {
    let text = r##"{"title":"Order","description":"An order","type":"object","required":["id"],"properties":{
        "id":{"type":"string","format":"uuid"},
        "mail":{"oneOf":[{"type":"null"},{"type":"string"}],"description":"Where to write","confluent:tags":["PII"]},
        "items":{"type":"array","items":{"type":"integer"}},
        "home":{"$ref":"#/definitions/Address"}},
        "definitions":{"Address":{"type":"object","properties":{"city":{"type":["integer","string"]}}}}}"##;
    hold(SchemaType::Json, text, &COMMON);
    let own = [
        "schema.fields[0].logicalType == 'uuid' && schema.fields[0].required && !schema.fields[1].required",
        "schema.fields[4].path == '#/definitions/Address/properties/city' && schema.fields[4].type == 'union'",
    ];
    hold(SchemaType::Json, text, &own);
    let misleading = r#"{"properties":{"properties":{"items":{}},"a/b":{}}}"#;
    hold(SchemaType::Json, misleading, &["schema.fields.map(f, f.name) == ['properties', 'a/b']"]);
}

#[test]
fn protobuf() {
    let text = r#"syntax = "proto3"; package shop; import "confluent/meta.proto";
        message Order { option (confluent.message_meta).doc = "An order";
          int64 id = 1;
          optional string mail = 2 [(confluent.field_meta) = {doc: "Where to write", tags: ["PII"]}];
          repeated int32 items = 3; Address home = 4; }
        message Address { map<string, string> city = 1; } enum Kind { NONE = 0; }"#;
    hold(SchemaType::Protobuf, text, &COMMON);
    let own = [
        "schema.type == 'message' && schema.namespace == 'shop' && schema.types.map(t, t.name) == ['Order', 'Address', 'Kind']",
        "schema.fields[2].number == 3 && schema.fields[2].declared == 'repeated int32' && schema.fields[4].type == 'map'",
    ];
    hold(SchemaType::Protobuf, text, &own);
}
