//! Tests which branches of a combination count as duplicates.

use registrar_formats::{Strictness, compatibility, parse};
use registrar_model::SchemaType;

/// Whether a union of `first` and `second` can be read as a union of `first` alone, which needs them to be one branch.
fn are_duplicates(first: &str, second: &str) -> bool {
    let union = |branches: String| {
        parse(SchemaType::Json, &format!(r#"{{"oneOf":[{branches}]}}"#), &[], Strictness::New).unwrap()
    };
    compatibility(&union(first.to_owned()), &union(format!("{first},{second}"))).is_empty()
}

#[test]
fn the_order_of_members_makes_no_other_branch() {
    assert!(are_duplicates(
        r#"{"title":"t","x":1,"properties":{"a":{},"b":{"description":"d"}}}"#,
        r#"{"properties":{"b":{"description":"d"},"a":{}},"x":1,"title":"t"}"#,
    ));
}

#[test]
fn a_note_or_an_unknown_keyword_makes_another_branch() {
    for (first, second) in [
        (r#"{"type":"string","title":"t"}"#, r#"{"type":"string","description":"t"}"#),
        (r#"{"items":{"title":""}}"#, r#"{"items":{}}"#),
        (r#"{"items":{"title":"t"}}"#, r#"{"items":{"description":"t"}}"#),
        (r#"{"type":"string","x":1}"#, r#"{"type":"string","x":2}"#),
    ] {
        assert!(!are_duplicates(first, second), "{first} {second}");
    }
}
