//! Tests the JSON parser and printer. The cases are the rows of `data/json_text.tsv`.

#![allow(clippy::unwrap_used, reason = "tests")]

use crate::support::rows::{column, each_row, same_text};
use crate::support::small_stack::on_small_stack;
use registrar_formats::MAX_NESTING;
use registrar_formats::json_text::{Json, JsonSyntax, KeyOrder};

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
