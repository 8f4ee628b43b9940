//! Expressions that are accepted and refused, and searches. The cases are the rows of `data`.

#![allow(clippy::unwrap_used, reason = "tests")]

use registrar_java_regex::{Pattern, check};

/// The rows of a table. Control characters are written as their pictures.
fn rows(table: &str) -> Vec<Vec<String>> {
    let plain =
        |picture: char| char::from_u32(u32::from(picture).wrapping_sub(0x2400)).filter(|c| *c < ' ').unwrap_or(picture);
    let rows: Vec<Vec<String>> = table
        .lines()
        .filter(|line| !line.starts_with("# "))
        .map(|line| line.split('\t').map(|column| column.chars().map(plain).collect()).collect())
        .collect();
    assert!(!rows.is_empty());
    rows
}

#[test]
fn accepted() {
    for row in rows(include_str!("../data/accepted.txt")) {
        assert_eq!(check(&row[0]), Ok(()), "{}", row[0]);
    }
}

#[test]
fn refused() {
    for row in rows(include_str!("../data/refused.tsv")) {
        let error = check(&row[0]).err().unwrap_or_else(|| panic!("{} is accepted", row[0]));
        assert!(error.message().starts_with(&row[1]), "{}: {error}", row[0]);
    }
}

#[test]
fn searches() {
    for row in rows(include_str!("../data/searches.tsv")) {
        let pattern = Pattern::compile(&row[0]).unwrap_or_else(|error| panic!("{}: {error}", row[0]));
        let found = |text: &str| pattern.search(text).found;
        assert!(row[1] == "∅" || found(&row[1]), "{} is not found in {}", row[0], row[1]);
        assert!(row[2] == "∅" || !found(&row[2]), "{} is found in {}", row[0], row[2]);
    }
}

#[test]
fn a_category_of_one_character_matches_it() {
    for (category, own, other) in [(r"\p{Zl}", "\u{2028}", "\u{2029}"), (r"\p{Zp}", "\u{2029}", "\u{2028}")] {
        let pattern = Pattern::compile(category).unwrap();
        assert!(pattern.search(own).found, "{category}");
        assert!(!pattern.search(other).found, "{category}");
    }
}
