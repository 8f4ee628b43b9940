//! The patterns of JSON Schema: their verdicts, and the budget that they share.

use crate::{assert_refused, codec};
use registrar_codecs::SchemaType::Json;
use registrar_codecs::{Codec, NamedText};
use serde_json::{Value, json};

const TOO_LARGE: &str = "its patterns need more than 67108864 bytes in all";

fn letters(count: usize) -> impl Iterator<Item = String> {
    (0..count).map(|number| format!(r"^\p{{Lu}}[\p{{L}} ]{{1,{}}}$", 120 + number))
}

fn with_properties(patterns: impl Iterator<Item = String>) -> String {
    let property = |(number, pattern)| (format!("p{number}"), json!({"type": "string", "pattern": pattern}));
    json!({"type": "object", "properties": patterns.enumerate().map(property).collect::<Value>()}).to_string()
}

fn with_names(patterns: impl Iterator<Item = String>) -> String {
    json!({"patternProperties": patterns.map(|pattern| (pattern, true)).collect::<Value>()}).to_string()
}

#[test]
fn a_pattern_matches_what_it_matches_in_the_library() {
    let parts = r"a b é . ^ $ \b \B \d \w \s \S \p{Lu} [ab] [^a] (a|bé) (a|) (?:) (a*)* (?i:B) (?m:^) \u00e9 \cJ";
    let repeated = |part: &str| ["", "*", "+?", "{2}", "{1,2}", "{2,}"].map(|times| format!("(?:{part}){times}"));
    let letters = ["", "a", "b", "é", "B", "1", " ", "\n"];
    let texts: Vec<Value> =
        letters.iter().flat_map(|one| letters.map(|other| format!("{one}{other}{other}").into())).collect();
    let around = [("", ""), ("^", "$"), ("a", "b"), ("^b|", "$")];
    for pattern in parts.split(' ').flat_map(repeated).flat_map(|core| around.map(|(a, b)| format!("{a}{core}{b}"))) {
        let schema = json!({ "pattern": pattern });
        let library = jsonschema::options().with_pattern_options(jsonschema::PatternOptions::regex()).build(&schema);
        let own = Codec::new(Json, &schema.to_string(), &[]);
        let (Ok(library), Ok(own)) = (&library, &own) else {
            assert!(library.is_err(), "{pattern}");
            continue;
        };
        for text in &texts {
            assert_eq!(own.encode(text, None).is_ok(), library.is_valid(text), "{pattern} in {text}");
        }
    }
}

#[test]
fn hundreds_of_patterns_with_large_classes_are_checked() {
    let codec = codec(Json, &with_properties(letters(350)));
    assert!(codec.encode(&json!({"p0": "Émile Zola", "p349": format!("Ж{}", "ж".repeat(469))}), None).is_ok());
    assert_refused(codec.encode(&json!({"p349": format!("Ж{}", "ж".repeat(470))}), None), "does not match");
}

#[test]
fn all_patterns_share_one_budget() {
    let repeats = |count| (0..count).map(|number| format!("((a{{100}}){{100}}){{20}}b{number}"));
    assert!(Codec::new(Json, &with_properties(repeats(2)), &[]).is_ok());
    assert!(Codec::new(Json, &with_names(letters(1)), &[]).is_ok());
    for schema in [
        with_properties(repeats(10)),
        with_names(letters(50)),
        with_names((0..1000).map(|number| format!("[ab]*c{number}"))),
        with_names([String::from("(a*)").repeat(5000)].into_iter()),
        with_properties([r"\p{L}".repeat(100_000)].into_iter()),
        with_properties([r"\cA".repeat(6000)].into_iter()),
    ] {
        assert_refused(Codec::new(Json, &schema, &[]), TOO_LARGE);
    }
    let other = NamedText { name: "other".into(), text: with_names(letters(50)) };
    assert_refused(Codec::new(Json, r#"{"$ref": "other"}"#, &[other]), TOO_LARGE);
}

#[test]
fn a_search_counts_its_steps() {
    let (slow, text) = ("a[ab]{2000}c", "a".repeat(1_000_000));
    // Each of these takes a step for every 64 bytes at once, which leaves the search few steps and keeps the test
    // short.
    let all: Vec<_> = std::iter::repeat_n("^a", 630).chain([slow]).map(|pattern| json!({"pattern": pattern})).collect();
    for (schema, value) in
        [(json!({"allOf": all}), json!(text)), (json!({"patternProperties": {slow: false}}), json!({&text: 1}))]
    {
        assert_refused(codec(Json, &schema.to_string()).encode(&value, None), "10000000 steps");
    }
    assert!(codec(Json, r#"{"pattern": "^[A-Za-z0-9+/]*={0,2}$"}"#).encode(&json!(text), None).is_ok());
}
