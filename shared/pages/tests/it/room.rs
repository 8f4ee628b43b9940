//! Tests that a page which is too small for a whole text or list shows its start, and says so.

use crate::site::{Browser, Site, words};
use registrar_harness::TestTable;
use serde_json::{Value, json};

async fn site() -> (Site, Browser) {
    let site = Site::new(TestTable::ALL[0]).await;
    site.done("PUT /config", json!({"compatibility": "NONE"})).await;
    let browser = site.signed_in(&["operator"]).await;
    (site, browser)
}

#[track_caller]
fn assert_says(page: &http::Response<String>, notes: &[&str]) {
    assert!(page.status() == 200 && page.body().len() <= 6_000_000, "{}, {} bytes", page.status(), page.body().len());
    let words = words(page.body());
    for note in notes {
        assert!(words.contains(note), "the page lacks '{note}'");
    }
}

fn record(letter: &str, count: usize) -> Value {
    let fields: Vec<_> = (0..count).map(|number| json!({"name": format!("{letter}{number}"), "type": "int"})).collect();
    json!({"schema": json!({"type": "record", "name": "R", "fields": fields}).to_string()})
}

#[tokio::test]
async fn a_difference_counts_what_it_leaves_out_and_keeps_every_verdict() {
    let (site, mut browser) = site().await;
    for letter in ["a", "b"] {
        site.done("POST /subjects/s/versions", record(letter, 4_000)).await;
    }
    let notes = [
        "of 8000 rows",
        "only 100 of 4000 obstacles",
        "only 200 of 8000 obstacles",
        "FULL_TRANSITIVE incompatible",
        "b3999",
    ];
    assert_says(&browser.get("difference?subject=s").await, &notes);
}

#[tokio::test]
async fn a_tree_counts_the_fields_that_it_leaves_out() {
    let (site, mut browser) = site().await;
    site.done("POST /subjects/s/versions", record("f", 30_000)).await;
    assert_says(&browser.get("version?subject=s").await, &["f0 int", "of 30001 types and fields"]);
}

#[tokio::test]
async fn a_text_is_cut_only_if_it_does_not_fit_once_it_is_escaped() {
    let (site, mut browser) = site().await;
    for (subject, letter) in [("plain", "é"), ("escaped", "&")] {
        let schema = json!({"description": letter.repeat(1_500_000), "title": "end"}).to_string();
        site.done(&format!("POST /subjects/{subject}/versions"), json!({"schemaType": "JSON", "schema": schema})).await;
    }
    for (page, note) in [
        ("version?view=stored&", "only the start of the text"),
        ("version?view=text&", "only the start of the text"),
        ("check?from=1&", "Schema: the text is too long for this page"),
    ] {
        assert_says(&browser.get(&format!("{page}subject=escaped")).await, &[note]);
        let whole = browser.get(&format!("{page}subject=plain")).await;
        assert!(whole.body().contains("&quot;end&quot;") && !whole.body().contains(note), "{page}");
    }
    assert_says(&browser.get("version?subject=plain").await, &["é… (the rest is left out)"]);
}

#[tokio::test]
async fn a_configuration_that_does_not_fit_gets_no_form_that_would_lose_a_part_of_it() {
    let (site, mut browser) = site().await;
    site.done("PUT /config/s", json!({"compatibilityGroup": "g".repeat(40_000)})).await;
    let page = browser.get("settings?scope=s").await;
    assert_says(&page, &["too long for a form"]);
    assert!(!page.body().contains("name=\"compatibilityLevel\""));
}

#[tokio::test]
async fn the_references_of_compared_versions_count_in_the_budget() {
    let (site, _) = site().await;
    let part = json!({"type": "fixed", "name": "Part", "size": 1, "doc": "d".repeat(20_000)}).to_string();
    site.done("POST /subjects/part/versions", json!({"schema": part})).await;
    for doc in 0..6 {
        let schema =
            json!({"type": "record", "name": "R", "doc": doc.to_string(), "fields": [{"name": "f", "type": "Part"}]});
        let references = json!([{"name": "Part", "subject": "part", "version": 1}]);
        site.done("POST /subjects/s/versions", json!({"schema": schema.to_string(), "references": references})).await;
    }
    let mut browser = site.beside(&[("MAX_CHECK_STEPS", "30000")]).signed_in(&["viewer"]).await;
    assert_says(&browser.get("difference?subject=s").await, &["FULL compatible", "FULL_TRANSITIVE undecided"]);
}
