//! The verdicts of the page of differences are those of the registry.

use crate::site::{NONE, Site, between, record, words};
use registrar_harness::{TestTable, over_every_table};
use registrar_model::Level;
use serde_json::{Value, json};

over_every_table!(each_level_judges_as_a_registration_does, a_verdict_that_was_not_reached_is_not_given);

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
            let expected = if is_valid { "compatible" } else { "incompatible" };
            assert_eq!(between(&shown, &format!(" {level} "), " "), Some(expected), "{level}: {history:?}");
            verdicts[usize::from(is_valid)] += 1;
        }
    }
    assert!(verdicts.iter().all(|count| *count > 100), "{verdicts:?}");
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
