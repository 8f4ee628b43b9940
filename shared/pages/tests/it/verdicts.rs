//! Tests that the page which compares two versions gives the same compatibility verdicts as the registry.

use crate::site::{NONE, Site, between, record, words};
use registrar_harness::{TestTable, over_every_table};
use registrar_model::Level;
use serde_json::{Value, json};

over_every_table!(
    each_level_judges_as_a_registration_does,
    groups_reserved_fields_and_states_count_as_in_the_registry,
    a_verdict_that_was_not_reached_is_not_given,
    no_verdict_is_given_without_the_configuration
);

/// One row in so many is taken from each file of vectors.
const EVERY: usize = 60;

fn histories() -> Vec<Vec<Value>> {
    let mut histories = Vec::new();
    for (file, language, members) in [
        ("avro", "AVRO", ["writer", "reader"]),
        ("protobuf", "PROTOBUF", ["writer", "reader"]),
        ("json", "JSON", ["original", "update"]),
    ] {
        let rows =
            std::fs::read_to_string(format!("{}/../../tests/vectors/{file}-compat.jsonl", env!("CARGO_MANIFEST_DIR")));
        for row in rows.unwrap().lines().step_by(EVERY) {
            let row: Value = serde_json::from_str(row).unwrap();
            let text = |member| row[member].as_str().map_or_else(|| row[member].to_string(), str::to_owned);
            histories.push(members.map(|member| json!({"schemaType": language, "schema": text(member)})).to_vec());
        }
    }
    let avro = |of| json!({"schema": record(of)});
    histories.push(["string", "int", "long"].map(avro).to_vec());
    histories.push(["long", "bytes", "string"].map(avro).to_vec());
    histories.push(vec![json!({"schemaType": "JSON", "schema": "{}"}), avro("int"), avro("long")]);
    histories
}

async fn each_level_judges_as_a_registration_does(table: TestTable) {
    let site = Site::new(table).await;
    let (mut browser, mut verdicts) = (site.signed_in(&["viewer"]).await, [0, 0]);
    for (number, history) in histories().iter().enumerate() {
        let (new, earlier) = history.split_last().unwrap();
        for (subject, versions) in [("shown", &history[..]), ("asked", earlier)] {
            for version in versions {
                site.api(&format!("POST /subjects/{subject}{number}/versions?force=true"), version.clone()).await;
            }
        }
        // A vector may have an invalid schema, or two equal ones.
        if site.api(&format!("GET /subjects/shown{number}/versions/{}", history.len()), NONE).await.status() != 200 {
            continue;
        }
        let shown =
            words(browser.get(&format!("difference?subject=shown{number}")).await.body()).replace(" in force", "");
        for level in Level::ALL.iter().map(|level| level.name()) {
            site.done(&format!("PUT /config/asked{number}"), json!({"compatibility": level})).await;
            let answer = site.done(&format!("POST /subjects/asked{number}/validate"), new.clone()).await;
            let is_valid = answer["is_valid"] == true;
            let expected: &[_] = if is_valid { &["compatible", "loses"] } else { &["incompatible"] };
            let verdict = between(&shown, &format!(" {level} "), " ").unwrap();
            assert!(expected.contains(&verdict), "{level}: {verdict}: {history:?}");
            verdicts[usize::from(is_valid)] += 1;
        }
    }
    assert!(verdicts.iter().all(|count| *count > 100), "{verdicts:?}");
}

/// Reads a version: the type of its field `f`, then properties as `name=value`. A last word without `=` is its state.
fn version_of(words: &str) -> (Value, Option<&str>) {
    let (of, rest) = words.split_once(' ').unwrap_or((words, ""));
    let property = |(name, value)| (if name == "reserved" { "confluent:reserved" } else { name }, value);
    let properties: Value = rest.split(' ').filter_map(|word| word.split_once('=')).map(property).collect();
    let state = rest.split(' ').find(|word| ["disable", "delete"].contains(word));
    (json!({"schema": record(of), "metadata": {"properties": properties}}), state)
}

async fn fill(site: &Site, subject: &str, history: &[&str]) {
    for version in history {
        site.done(&format!("POST /subjects/{subject}/versions?force=true"), version_of(version).0).await;
    }
    for (number, version) in (1..).zip(history) {
        match version_of(version).1 {
            Some("delete") => site.done(&format!("DELETE /subjects/{subject}/versions/{number}"), NONE).await,
            Some(call) => site.done(&format!("POST /subjects/{subject}/versions/{number}/{call}"), NONE).await,
            None => NONE,
        };
    }
}

const OTHER_GROUP: &str = "Not compared (another compatibility group): version";
const DISABLED: &str = "Not compared (disabled): version";

/// A compatibility group, `validateFields`, versions for [`version_of`], and words of the page.
type History = (Option<&'static str>, Option<bool>, &'static [&'static str], &'static str);

const HISTORIES: [History; 17] = [
    (Some("g"), None, &["string g=1", "int g=2"], OTHER_GROUP),
    (Some("g"), None, &["string g=1", "int g=2"], "BACKWARD in force compatible No version is compared."),
    (Some("g"), None, &["int g=1", "string g=2", "long g=1"], "Compared with version 1 ."),
    (Some("g"), None, &["string g=1", "long g=2", "long g=1"], "cannot read data of version 1"),
    (Some("g"), None, &["string g=2", "int g=1", "long g=1"], OTHER_GROUP),
    (Some("g"), None, &["int", "string g=1", "long"], OTHER_GROUP),
    (Some("g"), None, &["int g=1", "string g=1 disable", "bytes g=2", "long g=1"], DISABLED),
    (None, None, &["string g=1", "int g=2"], "cannot read data of version 1"),
    (None, None, &["int", "string disable", "long"], DISABLED),
    (None, None, &["string disable", "long"], DISABLED),
    (None, None, &["int", "string delete", "long"], "Not compared (soft-deleted): version 2"),
    (None, Some(true), &["int reserved=x", "long"], "reserved field x removed"),
    (None, Some(true), &["int", "long reserved=f"], "conflicts with the reserved field f"),
    (None, Some(true), &["int disable", "long reserved=f"], "conflicts with the reserved field f"),
    (None, Some(true), &["int", "int reserved=x disable", "long"], "NONE compatible"),
    (Some("g"), Some(true), &["int g=1 reserved=x", "long g=2"], "reserved field x removed"),
    (None, Some(false), &["int reserved=x", "long reserved=f"], "NONE compatible"),
];

async fn groups_reserved_fields_and_states_count_as_in_the_registry(table: TestTable) {
    let plain = Site::new(table).await;
    let by_default = (None, None, &["int reserved=x", "long"][..], "reserved field x removed");
    let rows = HISTORIES.into_iter().map(|row| (false, row)).chain([(true, by_default)]);
    for (number, (validates_by_default, (group, validates, history, said))) in rows.enumerate() {
        let site = plain.adjusted(&[], |settings| settings.registry.validate_fields = validates_by_default);
        let (new, earlier) = history.split_last().unwrap();
        for (subject, versions) in [(format!("shown{number}"), history), (format!("asked{number}"), earlier)] {
            fill(&site, &subject, versions).await;
            let config = json!({"compatibilityGroup": group, "validateFields": validates, "compatibility": "BACKWARD"});
            site.done(&format!("PUT /config/{subject}"), config).await;
        }
        let page = site.signed_in(&["viewer"]).await.get(&format!("difference?subject=shown{number}")).await;
        let shown = words(page.body());
        for level in Level::ALL.iter().map(|level| level.name()) {
            site.done(&format!("PUT /config/asked{number}"), json!({"compatibility": level})).await;
            let call = format!("POST /compatibility/subjects/asked{number}/versions");
            let is_compatible = site.done(&call, version_of(new).0).await["is_compatible"].as_bool().unwrap();
            let expected = if is_compatible { "compatible" } else { "incompatible" };
            let shown = shown.replace(" in force", "");
            assert_eq!(between(&shown, &format!(" {level} "), " "), Some(expected), "{level}: {history:?}");
        }
        assert!(shown.contains(said), "{history:?}: {shown}");
    }
}

async fn no_verdict_is_given_without_the_configuration(table: TestTable) {
    let site = Site::new(table).await;
    fill(&site, "a", &["string g=1", "int g=2"]).await;
    site.done("PUT /config/a", json!({"compatibilityGroup": "g"})).await;
    let cedar = r#"forbid (principal, action == Action::"readConfig", resource);"#;
    site.done("PUT /x/policy", json!({"cedar": cedar})).await;
    let shown = words(site.signed_in(&["viewer"]).await.get("difference?subject=a").await.body());
    assert!(shown.contains("By field") && shown.contains("which you may not read"), "{shown}");
    assert!(!shown.contains("compatible"), "{shown}");
}

async fn a_verdict_that_was_not_reached_is_not_given(table: TestTable) {
    let site = Site::new(table).await;
    for number in 0..102 {
        let schema = json!({"type": "record", "name": "R", "doc": number.to_string(), "fields": []});
        site.done("POST /subjects/a/versions", json!({"schema": schema.to_string()})).await;
    }
    for (steps, query, expected) in [
        ("", "new=101", "BACKWARD_TRANSITIVE compatible"),
        ("", "new=102", "BACKWARD_TRANSITIVE undecided"),
        ("", "new=102", "FULL compatible"),
        ("1", "new=2", "FULL undecided"),
    ] {
        let mut browser = site.beside(&[("MAX_CHECK_STEPS", steps)]).signed_in(&["viewer"]).await;
        assert!(
            words(browser.get(&format!("difference?subject=a&{query}")).await.body()).contains(expected),
            "{expected}"
        );
    }
}
