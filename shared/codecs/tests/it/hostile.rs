//! Input that would exhaust stack, memory or time without the limits. Each case names the limit that ends it.

use crate::{assert_refused, codec, decode};
use registrar_codecs::SchemaType::{Avro, Json, Protobuf};
use registrar_codecs::limits::{MAX_DEPTH, MAX_MESSAGE_BYTES, MAX_VALUES};
use registrar_codecs::{Codec, NamedText, SchemaType, hex};
use serde_json::{Value, json};

const LIST: &str = r#"{"type":"record","name":"L","fields":[{"name":"next","type":["null","L"]}]}"#;
const NULLS: &str = r#"{"type":"array","items":{"type":"array","items":"null"}}"#;
const TREE: &str = r#"syntax = "proto3"; import "google/protobuf/any.proto";
    message M { repeated M more = 1; repeated int32 numbers = 2; google.protobuf.Any any = 3; }"#;

fn field(number: u8, content: &[u8]) -> Vec<u8> {
    let (mut bytes, mut length) = (vec![number * 8 + 2], content.len());
    while length > 127 {
        bytes.push(length.to_le_bytes()[0] | 128);
        length >>= 7;
    }
    bytes.push(length.to_le_bytes()[0]);
    [&bytes, content].concat()
}

fn nested<T>(levels: usize, core: T, wrap: impl Fn(T) -> T) -> T {
    (0..levels).fold(core, |inner, _| wrap(inner))
}

fn on_small_stack(test: fn()) {
    std::thread::Builder::new().stack_size(256 << 10).spawn(test).unwrap().join().unwrap();
}

#[test]
fn hostile_bytes_meet_a_limit() {
    on_small_stack(|| {
        // The two halves of each `Any` arrive apart, and are merged.
        let in_any = |inner: Vec<u8>| [field(3, &field(1, b"x/M")), field(3, &field(2, &inner))].concat();
        let huge = hex::parse("feffffff01").unwrap();
        let long_name = format!("enum E {{ {} = 0; }} message M {{ repeated E e = 1; }}", "A".repeat(10_000));
        for (language, schema, bytes, expected) in [
            (Avro, LIST, vec![2; 1_000_000], "64 levels"),
            (Avro, r#"{"type":"record","name":"R","fields":[{"name":"r","type":"R"}]}"#, vec![], "64 levels"),
            (Avro, "\"string\"", huge.clone(), "no message holds the length"),
            (Avro, NULLS, [&[2], &huge[..]].concat(), "250000 values"),
            (Avro, NULLS, [2, 0xfe, 0x7f, 0].repeat(100_000), "250000 values"),
            (Avro, "\"int\"", vec![0; MAX_MESSAGE_BYTES + 1], "more than 4194304 bytes"),
            (Protobuf, TREE, nested(5000, vec![], |inner| field(1, &inner)), "64 levels"),
            (Protobuf, TREE, nested(5000, vec![], in_any), "64 levels"),
            (Protobuf, TREE, vec![0x7b; 1_000_000], "64 levels"),
            (Protobuf, TREE, field(2, &vec![0; MAX_VALUES]), "250000 values"),
            (Protobuf, TREE, field(1, &[]).repeat(MAX_VALUES), "250000 values"),
            (Protobuf, &long_name, field(1, &[0; 10_000]), "250000 values"),
            (Json, "{}", vec![b'['; 10_000], "64 levels"),
            (Json, "{}", format!("[{}0]", "0,".repeat(MAX_VALUES)).into(), "250000 values"),
            (Json, r#"{"pattern":"^(?=a)(a+)+$"}"#, format!("\"{}!\"", "a".repeat(100)).into(), "steps"),
            (
                Json,
                r#"{"patternProperties":{"^(?=a)(a+)+$":false}}"#,
                format!("{{\"{}!\":1}}", "a".repeat(100)).into(),
                "steps",
            ),
            (Json, r#"{"pattern":"^(a+)+$"}"#, format!("\"{}!\"", "a".repeat(10_000)).into(), "does not match"),
        ] {
            assert_refused(decode(&codec(language, schema), &bytes), expected);
        }
    });
}

#[test]
fn the_deepest_value_passes_and_the_next_does_not() {
    on_small_stack(|| {
        let list = |levels| nested(levels, Value::Null, |inner| Value::from_iter([("next", inner)]));
        for codec in [codec(Avro, LIST), codec(Json, r##"{"properties":{"next":{"$ref":"#"}}}"##)] {
            assert_eq!(decode(&codec, &codec.encode(&list(MAX_DEPTH), None).unwrap().payload), Ok(list(MAX_DEPTH)));
            assert_refused(codec.encode(&list(MAX_DEPTH + 1), None), "64 levels");
        }
    });
}

#[test]
fn choices_within_choices_end() {
    let record = |name, of| json!({"type": "record", "name": name, "fields": [{"name": "a", "type": of}]});
    let branch = json!({"type": "object", "properties": {"a": {"$ref": "#"}}});
    let deep = nested(60, json!(1), |inner| json!({"a": inner}));
    let long_path = json!({"k".repeat(1_000_000): vec![0; 100_000]});
    let patterns: Value = (0..200).map(|_| json!({"pattern": "^a"})).collect();
    for (language, schema, value, expected) in [
        (Avro, record("A", json!(["A", record("B", json!(["A", "B"]))])), &deep, "250000 values"),
        (Json, json!({"anyOf": [branch, branch]}), &deep, "schema"),
        (Json, json!({"anyOf": [{"additionalProperties": {"items": false}}, false]}), &long_path, "finding the place"),
        (Json, json!({"allOf": patterns}), &"a".repeat(4_000_000).into(), "10000000 steps"),
    ] {
        assert_refused(codec(language, &schema.to_string()).encode(value, None), expected);
    }
}

#[test]
fn long_and_branching_chains_of_references_end() {
    on_small_stack(|| {
        // With the small frames of an optimized build, the long chain fits the stack and uses up the steps instead.
        let limits = ["finding the place", "nests too deeply"];
        for (length, width, levels, expected) in [(4000, 1, 60, &limits[..]), (60, 2, 0, &limits[..1])] {
            let to = |number: usize| json!({"$ref": format!("#/definitions/{number}")});
            let mut links: Value =
                (0..length).map(|at: usize| (at.to_string(), json!({"anyOf": vec![to(at + 1); width]}))).collect();
            links[length.to_string()] = json!({"type": "array", "items": to(0)});
            let codec = codec(Json, &json!({"definitions": links, "allOf": [to(0)]}).to_string());
            let error = codec
                .encode(&nested(levels, json!(1), |inner| Value::Array(vec![inner])), None)
                .unwrap_err()
                .to_string();
            assert!(expected.iter().any(|limit| error.contains(limit)), "{error}");
        }
    });
}

#[test]
fn a_long_name_that_counts_for_many_parts_is_refused() {
    let inner: Value = (0..5000).map(|number| (format!("p{number}"), json!({"type": "string"}))).collect();
    let schema = json!({"properties": {"k".repeat(100_000): {"properties": inner}}});
    assert_refused(Codec::new(Json, &schema.to_string(), &[]), "once it is compiled");
    let fields: Value = (0..5000).map(|number| json!({"name": format!("f{number}"), "type": ["null", "R"]})).collect();
    let schema = json!({"type": "record", "name": "R", "namespace": "n".repeat(990), "fields": fields});
    assert_refused(Codec::new(Avro, &schema.to_string(), &[]), "with full names it has more than");
}

#[test]
fn diamonds_and_circles_of_documents_are_compiled_or_refused() {
    let uses = |names: &[String]| {
        let properties: Value = names.iter().map(|name| (name, json!({"$ref": name}))).collect();
        json!({"type": "object", "properties": properties}).to_string()
    };
    let level = |number: usize| ["a", "b"].map(|side| format!("{side}{number}"));
    let diamonds = |levels: usize| {
        let text = |number| if number == levels { uses(&[]) } else { uses(&level(number + 1)) };
        let named = |number| level(number).map(|name| NamedText { name, text: text(number) });
        Codec::new(Json, &uses(&level(0)), &(0..=levels).rev().flat_map(named).collect::<Vec<_>>())
    };
    assert_refused(diamonds(8).unwrap().encode(&json!({"a0": {"b1": 1}}), None), "at /a0/b1");
    assert_refused(diamonds(30), "once it is compiled");
    let circle = |count: usize| {
        let names: Vec<_> = (0..count).map(|number| format!("d{number}")).collect();
        let documents: Vec<_> = names.iter().map(|name| NamedText { name: name.clone(), text: uses(&names) }).collect();
        Codec::new(Json, &uses(&names), &documents)
    };
    assert!(circle(4).is_ok());
    assert_refused(circle(20), "once it is compiled");
}

#[test]
fn no_changed_byte_panics() {
    for row in include_str!("values.tsv").lines() {
        let [language, schema, "=", _, digits] = row.split('\t').collect::<Vec<_>>()[..] else { continue };
        let codec = Codec::new(SchemaType::parse(language).unwrap(), schema, &[]).unwrap();
        let bytes = hex::parse(digits).unwrap();
        for (at, byte) in (0..bytes.len()).flat_map(|at| (0..=255).map(move |byte| (at, byte))) {
            drop(decode(&codec, &[&bytes[..at], &[byte], &bytes[at + 1..]].concat()));
        }
    }
}
