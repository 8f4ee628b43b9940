//! Tests that `may_misread`, which spares a check the search for losses, never hides a misreading that the search finds.

#![allow(clippy::unwrap_used, reason = "tests")]

use fastrand::Rng;
use registrar_formats::advice::{ADVICE_STEPS, losses, may_misread};
use registrar_formats::{Budget, Policy, Schema, SchemaType, Strictness, parse};
use registrar_model::Level;
use serde_json::{Value, json};

fn leaf(random: &mut Rng) -> Value {
    let decimal = |scale: u8| json!({"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": scale});
    let leaves = [
        json!("long"),
        json!("string"),
        json!("bytes"),
        json!({"type": "int", "logicalType": "date"}),
        json!({"type": "long", "logicalType": "timestamp-millis"}),
        json!({"type": "long", "logicalType": "timestamp-micros"}),
        json!({"type": "long", "connect.name": "io.debezium.time.NanoTimestamp"}),
        json!({"type": "long", "logicalType": "timestamp-millis", "connect.name": "io.debezium.time.MicroTimestamp"}),
        json!({"type": "bytes", "connect.name": "org.apache.kafka.connect.data.Decimal", "connect.parameters": {"scale": "2"}}),
        json!({"type": "fixed", "name": format!("F{}", random.u8(..4)), "size": 8, "logicalType": "decimal", "precision": 9, "scale": random.u8(1..3)}),
        decimal(2),
        decimal(3),
    ];
    random.choice(leaves).unwrap()
}

/// Draws a type. Two versions have the same `shape`, and `edits` changes a few of their leaves and names.
fn drawn_type(shape: &mut Rng, edits: &mut Rng, depth: u8) -> Value {
    match if depth == 0 { 0 } else { shape.u8(..6) } {
        0 | 1 => {
            let usual = leaf(shape);
            if edits.u8(..5) == 0 { leaf(edits) } else { usual }
        }
        2 => json!(["null", drawn_type(shape, edits, 0)]),
        3 => json!({"type": "array", "items": drawn_type(shape, edits, depth - 1)}),
        4 => json!({"type": "map", "values": drawn_type(shape, edits, depth - 1)}),
        _ => {
            let fields: Vec<_> = ["a", "b"].map(|name| drawn_field(name, shape, edits, depth - 1)).into();
            json!({"type": "record", "name": format!("R{}", shape.u16(..)), "fields": fields})
        }
    }
}

fn drawn_field(name: &str, shape: &mut Rng, edits: &mut Rng, depth: u8) -> Value {
    let field_type = drawn_type(shape, edits, depth);
    if edits.u8(..8) == 0 {
        json!({"name": format!("{name}2"), "aliases": [name], "type": field_type})
    } else {
        json!({"name": name, "type": field_type})
    }
}

fn version(shape: u64, edits: &mut Rng) -> Option<Schema> {
    let text = drawn_type(&mut Rng::with_seed(shape), edits, 3).to_string();
    parse(SchemaType::Avro, &text, &[], Strictness::New).ok()
}

#[test]
fn a_spared_search_would_find_no_misreading() {
    let (mut edits, mut spared, mut misread) = (Rng::with_seed(1), 0, 0);
    for shape in 0..5_000 {
        let (Some(old), Some(new)) = (version(shape, &mut edits), version(shape, &mut edits)) else { continue };
        let search = losses((&new, &[]), &[(&old, &[])], Level::Full, Policy::Strict, &mut Budget::new(ADVICE_STEPS));
        let is_misread = search.found.iter().any(|loss| loss.cause.misreading.is_some());
        let is_spared = !may_misread(&new, &old);

        assert!(!(is_spared && is_misread), "{}\n{}", old.text(), new.text());
        spared += usize::from(is_spared);
        misread += usize::from(is_misread);
    }
    assert!(spared > 1_000 && misread > 100, "{spared} searches are spared, and {misread} find a misreading");
}
