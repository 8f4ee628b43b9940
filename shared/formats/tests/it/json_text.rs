//! Tests the JSON parser and printer. The cases are the rows of `data/json_text.tsv`.

#![allow(clippy::unwrap_used, reason = "tests")]

use crate::support::rows::{column, each_row, same_text};
use crate::support::small_stack::on_small_stack;
use registrar_formats::MAX_NESTING;
use registrar_formats::json_text::{Json, JsonSyntax, KeyOrder, Value};

#[test]
fn texts() {
    each_row(include_str!("../data/json_text.tsv"), |row| {
        let syntax = JsonSyntax { comments: row[0] == "+", non_finite: row[0] == "+" };
        let outcome = Json::parse(row[1], syntax).map(|json| json.root().to_text(KeyOrder::Kept));
        match (outcome, row[2].strip_prefix("! ")) {
            (Ok(written), None) => same_text("written", &written, column(row, 2)),
            (Err(error), Some(expected)) if error.to_string().contains(expected) => Ok(()),
            (outcome, _) => Err(format!("{outcome:?}")),
        }
    });
}

#[test]
fn trees_are_copied_compared_and_dropped_without_the_stack() {
    on_small_stack(|| {
        let text = format!("{}{}", "[".repeat(MAX_NESTING), "]".repeat(MAX_NESTING));
        let json = Json::parse(&text, JsonSyntax::default()).unwrap();
        let copy = json.clone();
        assert!(copy.root().same(json.root()));
        assert_eq!(copy.root().to_text(KeyOrder::Sorted), text);
    });
}

#[test]
fn a_lookup_finds_what_a_search_of_the_members_finds() {
    let name = |number: usize| format!("{}{}", ["", "é", "ab"][number % 3], "x".repeat(number / 3));
    for seed in 0..300 {
        // Objects on both sides of the size from which they have an index, most of them with repeated names.
        let random = &mut fastrand::Rng::with_seed(seed);
        let names: Vec<_> = (0..random.usize(0..40)).map(|_| name(random.usize(0..30))).collect();
        let members: Vec<_> = names.iter().enumerate().map(|(at, name)| format!(r#""{name}":{{"at":{at}}}"#)).collect();
        let json = Json::parse(&format!("{{{}}}", members.join(",")), JsonSyntax::default()).unwrap();
        let copy = json.root().to_json(|number| number.into());

        for object in [json.root(), copy.root()] {
            for wanted in (0..33).map(name) {
                let found = object.get(&wanted);
                let searched = object.members().find(|(name, _)| *name == wanted).map(|(_, value)| value.id());
                assert_eq!(found.map(Value::id), searched, "seed {seed}, {wanted}");
                let last = names.iter().rposition(|name| *name == wanted).map(|at| at.to_string());
                assert_eq!(found.and_then(|value| value.get("at")?.as_number()), last.as_deref(), "seed {seed}");
            }
        }
    }
}
