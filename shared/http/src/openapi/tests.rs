//! Tests that the checked-in OpenAPI document and error reference are current, and that the document's names are
//! unique.

use super::*;
use crate::endpoints::table::ROUTES;
use registrar_api::describe;
use std::collections::BTreeSet;
use std::path::Path;

/// Fails if a generated file is stale, or writes it anew if the environment asks for that.
#[track_caller]
fn check_or_write(name: &str, generated: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(name);
    if ["REGISTRAR_WRITE_DOCS", "REGISTRAR_WRITE_OPENAPI"].iter().any(|name| std::env::var_os(name).is_some()) {
        std::fs::write(&path, generated).unwrap();
    }
    assert!(
        std::fs::read_to_string(&path).unwrap() == generated,
        "{name} is stale. To write it anew:\n  REGISTRAR_WRITE_DOCS=1 cargo test -p registrar-http openapi"
    );
}

#[test]
fn the_checked_in_file_is_the_document() {
    let document = document(describe::schemas()).unwrap();
    check_or_write("docs/reference/openapi.json", &(serde_json::to_string_pretty(&document).unwrap() + "\n"));
}

#[test]
fn the_error_reference_is_that_of_the_codes() {
    check_or_write("docs/reference/errors.md", &describe::error_reference());
}

#[test]
fn no_table_of_a_request_has_the_name_of_an_answer() {
    let requests = document(serde_json::Map::new()).unwrap();
    for name in describe::schemas().keys() {
        assert!(requests["components"]["schemas"].get(name).is_none(), "{name} is declared twice");
    }
}

#[test]
fn names_are_unique() {
    let ids: BTreeSet<_> = ROUTES.iter().map(|route| route.about.id).collect();
    assert_eq!(ids.len(), ROUTES.len());
    for route in ROUTES {
        let names: BTreeSet<_> = route.query.iter().map(|parameter| parameter.name).collect();
        assert_eq!(names.len(), route.query.len(), "{}", route.pattern);
    }
}
