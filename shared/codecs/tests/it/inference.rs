//! Schemas from samples and tables.

use crate::{assert_refused, codec};
use registrar_codecs::SchemaType::{Avro, Json, Protobuf};
use registrar_codecs::infer::{MAX_SAMPLE_DEPTH, MAX_TYPES, from_samples, from_table};
use registrar_formats::{Strictness, compatibility, parse};
use serde_json::{Value, json};

fn nested(levels: usize) -> Value {
    (0..levels).fold(json!(1), |inner, _| json!({"a": inner}))
}

#[test]
fn samples_in_any_order_give_one_valid_schema_that_they_fit() {
    for samples in [
        json!([{"a": 1, "b": null}, {"c": [], "a": 1.5}]),
        json!([1, "a", null, true, [{"a": 1}], {"item": {}}, u64::MAX]),
        json!([{"a": {"b": {"x": 1}}, "a_b": {"y": 1}}]),
        json!([{"content-type": {"a": 1}, "": {"b": [[1], ["x"]]}}]),
        (0..=MAX_SAMPLE_DEPTH).map(nested).collect(),
    ] {
        for language in [Avro, Json] {
            let mut samples = samples.as_array().unwrap().clone();
            let text = from_samples(language, "n.R", &samples).unwrap().to_string();
            parse(language, &text, &[], Strictness::New).unwrap().validate(true).unwrap();
            samples.reverse();
            assert_eq!(from_samples(language, "n.R", &samples).unwrap().to_string(), text);
            let codec = codec(language, &text);
            assert_eq!(samples.iter().find_map(|sample| codec.encode(sample, None).err()), None, "{text}");
            assert!(codec.encode(&json!({"unseen": false}), None).is_err(), "{text}");
        }
    }
}

#[test]
fn further_samples_give_a_backward_compatible_schema() {
    let samples = [json!({"z": {"n": 1}}), json!({"a": {}, "z": {"n": 1.5}})];
    for language in [Avro, Json] {
        let schema = |samples| {
            parse(language, &from_samples(language, "R", samples).unwrap().to_string(), &[], Strictness::New).unwrap()
        };
        assert!(compatibility(&schema(&samples), &schema(&samples[..1])).is_empty(), "{language:?}");
    }
}

#[test]
fn columns_become_fields() {
    let decimal = json!({"type": "bytes", "logicalType": "decimal", "precision": 10, "scale": 2});
    for (description, expected) in [
        ("a,VARCHAR(20)", json!(["null", "string"])),
        ("a,\"numeric(10, 2)\",NOT NULL", decimal),
        ("Field\tType\tNull\tKey\na\tint(10) unsigned\tNO\tPRI\n", json!("long")),
        ("is_nullable,data_type,column_name\nNO,double precision[],a", json!({"type": "array", "items": "double"})),
        ("a,timestamp(3) without time zone,no", json!({"type": "long", "logicalType": "local-timestamp-micros"})),
    ] {
        assert_eq!(from_table("T", description).unwrap()["fields"][0]["type"], expected, "{description}");
    }
}

#[test]
fn what_gives_no_schema_is_named() {
    let wide = (0..MAX_TYPES).map(|number| (number.to_string(), 1)).collect();
    for (result, expected) in [
        (from_samples(Protobuf, "R", &[json!(1)]), "field numbers"),
        (from_samples(Avro, "a-b", &[json!(1)]), "\"a-b\""),
        (from_samples(Avro, "R", &[nested(MAX_SAMPLE_DEPTH + 1)]), "sample 1 is nested"),
        (from_samples(Json, "R", &[wide]), "10000 types"),
        (from_table("T", "name,type"), "1 to 10000 columns"),
        (from_table("T", "a,int\nb,hstore"), "line 2: the type \"hstore\""),
        (from_table("T", "a,int\na,int"), "twice"),
        (from_table("T", "a b,int"), "not a valid name"),
        (from_table("T", "a,int,maybe"), "\"maybe\""),
    ] {
        assert_refused(result, expected);
    }
}
