//! Tests that the web UI does not offer an action that the user may not take, and refuses it if it is sent anyway.

use crate::site::{NONE, Site, record, words};
use registrar_harness::{TestTable, over_every_table};
use serde_json::json;

over_every_table!(
    a_change_is_offered_exactly_if_it_is_let_through,
    hidden_subjects_are_on_no_page,
    an_alias_hides_no_versions_and_names_its_target
);

/// The page with the offer, a text of the offer, where its form goes with what, and the lowest role that may.
type Change = (&'static str, &'static str, &'static str, &'static [(&'static str, &'static str)], usize);

const ROLES: [&str; 3] = ["viewer", "developer", "operator"];
const CHANGES: [Change; 9] = [
    ("subject?subject=a", "Register a version", "register", &[("subject", "a"), ("schema", "")], 1),
    ("version?subject=a", "Deprecate", "state", &[("subject", "a"), ("version", "2"), ("state", "DEPRECATED")], 1),
    (
        "version?subject=a",
        ">Delete the version<",
        "delete",
        &[("subject", "a"), ("version", "2"), ("confirmation", "a")],
        1,
    ),
    ("subject?subject=a", ">Delete the subject<", "delete", &[("subject", "a"), ("confirmation", "a")], 1),
    ("version?subject=a&version=1", ">Undelete<", "restore", &[("subject", "a"), ("restored", "1")], 1),
    (
        "version?subject=a&version=1",
        "Delete the version permanently",
        "delete",
        &[("subject", "a"), ("version", "1"), ("permanent", "true"), ("confirmation", "a")],
        2,
    ),
    (
        "settings?scope=a",
        "Configuration of this scope",
        "settings",
        &[("scope", "a"), ("compatibilityLevel", "NONE")],
        2,
    ),
    ("settings", "Save the settings", "settings", &[("mode", "READONLY")], 2),
    ("contexts", "Save the context", "contexts", &[("name", "new")], 2),
];

async fn a_change_is_offered_exactly_if_it_is_let_through(table: TestTable) {
    let schema = record("long").replacen('{', r#"{"doc":"new","#, 1);
    for (page, offer, target, fields, lowest) in CHANGES {
        let site = Site::new(table).await;
        site.register("a", "int").await;
        site.register("a", "long").await;
        site.done("DELETE /subjects/a/versions/1", NONE).await;
        let fields: Vec<_> =
            fields.iter().map(|&(name, value)| (name, if name == "schema" { &schema } else { value })).collect();
        let replica = site.beside(&[("REPLICA", "true")]);
        let refused = ROLES[..lowest].iter().map(|role| (&site, *role, false)).chain([(&replica, "operator", false)]);
        for (process, role, may) in refused.chain([(&site, ROLES[lowest], true)]) {
            let mut browser = process.with_key(&site.key(&[role]).await).await;
            let events = site.done("GET /x/audit", NONE).await.as_array().unwrap().len();
            // Events are sorted by their time.
            site.clock.turn(1);
            let shown = browser.get(page).await;
            assert_eq!((shown.status().as_u16(), shown.body().contains(offer)), (200, may), "{role}: {offer}");
            let status = browser.post(target, &fields).await.status();
            assert!(if may { status == 303 } else { status.is_client_error() }, "{role}: {offer}: {status}");
            let after = site.done("GET /x/audit", NONE).await;
            let new = &after.as_array().unwrap()[events..];
            assert!(
                new.len() == usize::from(may) && new.iter().all(|event| event["principal"] == "key:ann"),
                "{role}: {offer}"
            );
        }
    }
}

async fn hidden_subjects_are_on_no_page(table: TestTable) {
    let site = Site::new(table).await;
    site.register("own", "int").await;
    let text = json!({"type": "record", "name": "Secret", "fields": [{"name": "secret", "type": "R"}]}).to_string();
    let references = json!([{"name": "R", "subject": "own", "version": 1}]);
    site.done("POST /subjects/secret/versions", json!({"schema": text, "references": references})).await;
    site.register(":.secret:a", "int").await;
    let mut administrator = site.signed_in(&["administrator"]).await;
    let mut restricted = site.signed_in(&["operator=own"]).await;
    for page in [
        "subjects?context=*&state=all",
        "subjects?q=sec",
        "versions",
        "version?subject=own&view=references",
        "contexts",
        "audit",
        "statistics",
    ] {
        assert!(words(administrator.get(page).await.body()).contains("secret"), "{page}");
        assert!(!words(restricted.get(page).await.body()).contains("secret"), "{page}");
    }
    for page in ["subject", "version", "difference", "delete", "restore"] {
        assert_eq!(restricted.get(&format!("{page}?subject=secret")).await.status(), 403, "{page}");
    }
}

async fn an_alias_hides_no_versions_and_names_its_target(table: TestTable) {
    let site = Site::new(table).await;
    for (subject, of) in [("own", "int"), ("target", "string")] {
        site.register(subject, of).await;
    }
    for alias in ["own", "bare"] {
        site.done(&format!("PUT /config/{alias}"), json!({"alias": "target"})).await;
    }
    for (role, page, expected) in [
        ("developer=own", "subjects", "own Avro"),
        ("developer=own", "version?subject=own&version=1", "f int"),
        ("developer=own", "check?subject=own", "Schema Check Or choose"),
        ("developer", "version?subject=own&version=1", "f int"),
        ("developer", "delete?subject=own", "all versions of own ."),
        ("developer", "version?subject=bare&version=1", "f string"),
        ("developer", "check?subject=own", "checked and registered in target ."),
        ("developer", "check?subject=own", "Schema Check Register Or choose"),
    ] {
        let shown = words(site.signed_in(&[role]).await.get(page).await.body());
        assert!(shown.contains(expected), "{role} at {page}: {shown}");
    }
}
