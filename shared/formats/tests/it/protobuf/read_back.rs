//! Tests that validation, which reads only unusual files back, passes no schema that reading it back would refuse.

use registrar_formats::{NamedText, Strictness, parse};
use registrar_fuzz_formats::corpus;
use registrar_model::SchemaType;

use crate::support::vector_files::vectors;
use crate::support::vectors::{references, text};

/// Asserts that validation has the verdict of normalizing `text` and of reading its stored form back. Returns that
/// verdict, or `None` if the text does not parse.
fn verdict(text: &str, references: &[NamedText]) -> Option<bool> {
    let read = |text: &str| parse(SchemaType::Protobuf, text, references, Strictness::New).ok();
    let schema = read(text)?;
    let is_sound =
        schema.normalized().is_ok() && read(schema.text()).is_some_and(|again| again.text() == schema.text());
    assert_eq!(schema.validate(false).is_ok(), is_sound, "{text}");
    Some(is_sound)
}

#[test]
fn vectors_and_fuzzed_texts() {
    let rows = ["protobuf-canonical.jsonl", "avro-protobuf-validity.jsonl"].into_iter().flat_map(vectors);
    let of_vectors = rows.filter_map(|row| verdict(text(&row, "input"), &references(&row, "references")));
    assert!(of_vectors.count() > 0);

    let inputs = corpus("protobuf_text").unwrap();
    assert!(inputs.values().filter_map(|input| verdict(&String::from_utf8_lossy(input), &[])).count() > 0);
}

const NAMES: [&str; 9] = ["a", "b", "_c", "d", "e", "a.b", "(.a)", "[-]", "(message)"];
const TYPES: [&str; 9] = ["string", "bytes", "int32", "double", "A", ".p.A", "p .A", "E", "Unknown"];
const OPTIONS: [&str; 14] = [
    "default",
    "default",
    "json_name",
    "deprecated",
    "(o)",
    "(.p.o)",
    "(o).a.b",
    "(o).(a)",
    "(o).a .(b)",
    "(o).a..b",
    "a .b",
    "a .(b)",
    "[a]",
    "map_entry",
];
const VALUES: [&str; 13] = [
    "true",
    "1e400",
    "-0x1F",
    "''",
    "'x'",
    "'x, y = 1'",
    r#"'\n"\\'"#,
    "[]",
    "[1, [2], {}]",
    "{ a: 1 a: [2] b { c: 'd' } }",
    "{ (a).b: 1 }",
    "{ (a).b.c: 1 }",
    "{ [p.o]: 1 }",
];

/// Returns a file whose names, types and options are drawn from usual and unusual ones.
fn random_file(random: &mut fastrand::Rng) -> String {
    let mut pick = |choices: &[&'static str]| choices[random.usize(..choices.len())];
    let [first, second] = [(); 2].map(|()| format!("{} = {}", pick(&OPTIONS), pick(&VALUES)));
    let field = format!("{} {} = 1", pick(&TYPES), pick(&NAMES));
    let member = pick(&[
        "optional FIELD [FIRST];",
        "optional FIELD [FIRST, SECOND];",
        "option FIRST; option SECOND; repeated FIELD;",
        "oneof u { option FIRST; FIELD; }",
        "map<string, E> m = 2 [FIRST];",
        "enum F { option FIRST; Z = 0 [SECOND]; }",
        "extend A { optional FIELD [FIRST]; }",
    ]);
    let member = member.replace("FIELD", &field).replace("FIRST", &first).replace("SECOND", &second);
    format!(
        "syntax = '{}'; package p; extend A {{ optional A o = 9; }}
         message A {{ {member} message E {{ option map_entry = true; optional {} key = 1; optional A value = 2; }} }}",
        pick(&["proto2", "proto3"]),
        pick(&["string", "string", "bytes"]),
    )
}

#[test]
fn unusual_names_and_options() {
    let verdicts: Vec<_> =
        (0..3000).filter_map(|seed| verdict(&random_file(&mut fastrand::Rng::with_seed(seed)), &[])).collect();
    let valid = verdicts.iter().filter(|is_valid| **is_valid).count();
    assert!(valid > 300 && verdicts.len() - valid > 300, "{valid} of {} files are valid", verdicts.len());
}
