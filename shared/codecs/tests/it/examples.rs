//! Examples that are made from a schema.

use crate::{assert_refused, codec, decode};
use registrar_codecs::SchemaType::{Avro, Json, Protobuf};
use registrar_codecs::{Codec, NamedText, SchemaType};
use registrar_formats::Strictness;
use serde_json::{Map, Value, json};
use std::collections::HashSet;

#[test]
fn examples_are_as_the_rows_say() {
    let mut wrong = Vec::new();
    for row in include_str!("examples.tsv").lines().filter(|line| !line.starts_with('#')) {
        let [language, schema, way, expected] = row.split('\t').collect::<Vec<_>>().try_into().unwrap();
        match (way, codec(SchemaType::parse(language).unwrap(), schema).example().map(|value| value.to_string())) {
            ("=", Ok(text)) if text == expected => {}
            ("!", Err(error)) if error.to_string().contains(expected) => {}
            (_, found) => wrong.push(format!("{row}\n  found {found:?}")),
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn an_example_reaches_into_references() {
    for (language, schema, name, text) in [
        (
            Avro,
            r#"{"type":"record","name":"Order","fields":[{"name":"total","type":"p.Money"}]}"#,
            "p.Money",
            r#"{"type":"record","name":"p.Money","fields":[{"name":"cents","type":"int"}]}"#,
        ),
        (
            Protobuf,
            r#"import "money.proto"; message Order { optional Money total = 1; }"#,
            "money.proto",
            "message Money { optional int32 cents = 1; }",
        ),
        (
            Json,
            r#"{"$id":"https://example.com/order.json","properties":{"total":{"$ref":"money.json"}}}"#,
            "money.json",
            r##"{"properties":{"cents":{"$ref":"#/definitions/n"}},"definitions":{"n":{"type":"integer"}}}"##,
        ),
    ] {
        let codec = Codec::new(language, schema, &[NamedText { name: name.into(), text: text.into() }]).unwrap();
        assert_eq!(codec.example(), Ok(json!({"total": {"cents": 1}})), "{schema}");
    }
}

/// Returns a schema of each language in which every type has the fields `a` and `b` of the next type.
fn doubling(levels: usize, is_optional: bool) -> [(SchemaType, String); 3] {
    let field = |name, of| json!({"name": name, "type": if is_optional { json!(["null", of]) } else { of }});
    let avro =
        (0..levels).rev().fold(json!({"type": "record", "name": format!("T{levels}"), "fields": []}), |inner, n| {
            let again = inner["name"].clone();
            json!({"type": "record", "name": format!("T{n}"), "fields": [field("a", inner), field("b", again)]})
        });
    let label = if is_optional { "optional" } else { "required" };
    let message = |n| format!("message T{n} {{ {label} T{0} a = 1; {label} T{0} b = 2; }}", n + 1);
    let protobuf = format!("{} message T{levels} {{}}", (0..levels).map(message).collect::<String>());
    let required = if is_optional { json!([]) } else { json!(["a", "b"]) };
    let json =
        chain(levels, |next| json!({"type": "object", "properties": {"a": next, "b": next}, "required": required}));
    [(Avro, avro.to_string()), (Protobuf, protobuf), (Json, json)]
}

/// Returns a JSON Schema of definitions, each made by `link` from a `$ref` to the next.
fn chain(length: usize, link: impl Fn(Value) -> Value) -> String {
    let to = |n| json!({"$ref": format!("#/definitions/{n}")});
    let mut definitions: Map<_, _> = (0..length).map(|n| (n.to_string(), link(to(n + 1)))).collect();
    definitions.insert(length.to_string(), json!({"type": "string", "minLength": 1}));
    json!({"allOf": [to(0)], "definitions": definitions}).to_string()
}

#[test]
fn a_schema_that_expands_gets_a_shallow_example_or_meets_a_limit() {
    let test = || {
        for (language, schema) in doubling(25, false) {
            assert_refused(codec(language, &schema).example(), "more than 5000 values");
        }
        for (language, schema) in doubling(25, true) {
            let example = codec(language, &schema).example().unwrap();
            assert!(example["b"]["b"]["b"].is_object() && example["b"]["b"]["b"]["b"].is_null(), "{example}");
        }
        let messages = (0..500).map(|n| format!("message T{n} {{ required T{} a = 1; }}", n + 1));
        let deep = format!("{} message T500 {{}}", messages.collect::<String>());
        for (language, schema, expected) in [
            (Protobuf, deep, "64 levels"),
            (Json, chain(100, |next| json!({"type": "array", "items": next, "minItems": 1})), "64 levels"),
            (Json, chain(2000, |next| json!({"anyOf": [next]})), "200000 steps"),
            (Json, chain(40, |next| json!({"anyOf": [next, next], "type": "null"})), "200000 steps"),
            (Json, chain(40, |next| json!({"oneOf": [next, next]})), "500000 steps"),
        ] {
            assert_refused(codec(language, &schema).example(), expected);
        }
    };
    std::thread::Builder::new().stack_size(256 << 10).spawn(test).unwrap().join().unwrap();
}

/// Returns the codecs of the distinct schemas in a file of vectors, without the schemas that are refused. Avro that
/// the registry reads is never refused.
fn vectors(file: &str, member: &str, language: Option<SchemaType>) -> Vec<(String, Codec)> {
    let text_of = |json: &Value| json.as_str().map_or_else(|| json.to_string(), str::to_owned);
    let named = |one: &Value| NamedText { name: text_of(&one["name"]), text: text_of(&one["schema"]) };
    let rows = std::fs::read_to_string(format!("{}/../../tests/vectors/{file}.jsonl", env!("CARGO_MANIFEST_DIR")));
    let mut seen = HashSet::new();
    let read = |line: &str| {
        let row: Value = line.parse().unwrap();
        let schema = Some(text_of(&row[member])).filter(|schema| seen.insert(schema.clone()))?;
        let references: Vec<_> = row["references"].as_array().into_iter().flatten().map(named).collect();
        let language = language.or_else(|| SchemaType::parse(row["type"].as_str()?)).unwrap();
        let codec = Codec::new(language, &schema, &references);
        if language == Avro && registrar_formats::parse(Avro, &schema, &references, Strictness::Existing).is_ok() {
            assert_eq!(codec.as_ref().err(), None, "{schema}");
        }
        codec.ok().map(|codec| (schema, codec))
    };
    rows.unwrap().lines().filter_map(read).collect()
}

#[test]
fn most_schemas_of_the_vectors_get_an_example_that_encodes_and_decodes() {
    for (file, member, language, least_percent) in [
        ("avro-canonical", "input", Some(Avro), 90),
        ("avro-compat", "reader", Some(Avro), 90),
        ("avro-protobuf-validity", "input", None, 90),
        ("protobuf-canonical", "input", Some(Protobuf), 85),
        ("protobuf-compat", "reader", Some(Protobuf), 90),
        ("json-validity", "input", Some(Json), 90),
        ("json-compat", "update", Some(Json), 90),
    ] {
        let (codecs, mut made) = (vectors(file, member, language), 0);
        for (schema, codec) in &codecs {
            let example = match codec.example() {
                Ok(example) => example,
                Err(error) => {
                    println!("  {error}: {schema:.200?}");
                    let has_no_value =
                        ["without an end", "no branch", "no symbol"].iter().any(|why| error.to_string().contains(why));
                    assert!(language != Some(Avro) || has_no_value, "{schema}: {error}");
                    continue;
                }
            };
            let decoded = codec.encode(&example, None).and_then(|encoded| decode(codec, &encoded.payload));
            assert!(decoded.is_ok(), "{schema}: {example}: {decoded:?}");
            made += 1;
        }
        println!("{file}: {made} of {} schemas have an example", codecs.len());
        assert!(made > 0 && made * 100 >= codecs.len() * least_percent, "{file}");
    }
}
