//! Tests of the parser of Avro IDL.

use super::*;
use serde_json::{Value, json};

fn first_type(text: &str) -> Value {
    serde_json::from_str(&parse(text).unwrap().types[0]).unwrap()
}

#[test]
fn each_field_gets_its_type() {
    for (field, expected) in [
        ("int a", json!("int")),
        ("string? a", json!(["null", "string"])),
        ("string? a = null", json!(["null", "string"])),
        ("string? a = \"x\"", json!(["string", "null"])),
        ("union { null, x.Other } a", json!(["null", "x.Other"])),
        ("array<map<long>> a", json!({"type": "array", "items": {"type": "map", "values": "long"}})),
        ("date a", json!({"type": "int", "logicalType": "date"})),
        ("decimal(9, 2) a", json!({"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2})),
        ("@logicalType(\"time-micros\") long a", json!({"type": "long", "logicalType": "time-micros"})),
        ("/* no */ `date` a", json!("date")),
    ] {
        assert_eq!(first_type(&format!("record R {{ {field}; }}"))["fields"][0]["type"], expected, "{field}");
    }
}

#[test]
fn declarations_keep_their_members() {
    for (text, pointer, expected) in [
        ("enum E { A, B } = B;", "/default", json!("B")),
        ("fixed F(16);", "/size", json!(16)),
        ("/** An order. */ record R {}", "/doc", json!("An order.")),
        ("@aliases([\"Old\"]) record R {}", "/aliases", json!(["Old"])),
        ("record R { int a, b = 2; }", "/fields/1/default", json!(2)),
        ("protocol P { void ping(int a) throws E; record R {} }", "/name", json!("R")),
    ] {
        assert_eq!(first_type(text).pointer(pointer), Some(&expected), "{text}");
    }
}

#[test]
fn the_namespace_comes_from_the_file_or_its_protocol() {
    for text in ["namespace a.b;", "protocol a.b.P {}", "@namespace(\"a.b\") protocol P {}"] {
        assert_eq!(parse(text).unwrap().namespace, "a.b", "{text}");
    }
}

#[test]
fn an_error_names_its_line() {
    let deep = format!("record R {{ {}", "array<".repeat(MAX_DEPTH + 1));
    for (text, expected) in [
        ("protocol P {\n", "expected `}` at line 2"),
        ("protocol P {}\n\nrecord", "expected the end of the file at line 3"),
        ("enum E { A\nB }", "expected `,` or `}` at line 2"),
        ("import \"a.avdl\";", "expected idl, schema or protocol at line 1"),
        (&deep, "expected at most 200 levels at line 1"),
    ] {
        assert_eq!(parse(text).err().map(|error| error.to_string()).as_deref(), Some(expected));
    }
}
