//! The document against the route table and the checked-in file.

use super::*;
use crate::routes::ROUTES;
use std::collections::BTreeSet;
use std::path::Path;

const REWRITE: &str = "REGISTRAR_WRITE_OPENAPI=1 cargo test -p registrar-http openapi";

fn printed() -> String {
    serde_json::to_string_pretty(&document().unwrap()).unwrap() + "\n"
}

#[test]
fn the_checked_in_file_is_the_document() {
    let printed = printed();
    if std::env::var_os("REGISTRAR_WRITE_OPENAPI").is_some() {
        std::fs::write(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/reference/openapi.json"), printed)
            .unwrap();
        return;
    }
    assert!(
        printed == DOCUMENT,
        "docs/reference/openapi.json is not what the routes say. To write it anew:\n  {REWRITE}"
    );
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

#[test]
fn every_error_has_a_meaning() {
    for code in crate::ErrorCode::ALL {
        assert!(!prose::meaning(code.number()).is_empty(), "{code:?}");
    }
}
