//! Tests that a search shows only the subjects that the caller may read.

use crate::access::closed::{Closed, record, referring};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use registrar_harness::{TestTable, over_every_table};
use serde_json::json;

over_every_table!(a_search_shows_only_readable_subjects);

async fn found(closed: &Closed, key: &str, query: &str) -> String {
    let all = closed.pages(key, &format!("/search?{query}")).await.concat();
    all.iter().map(|entry| entry["subject"].as_str().unwrap()).collect::<Vec<_>>().join(" ")
}

async fn a_search_shows_only_readable_subjects(table: TestTable) {
    let closed = Closed::new(table).await;
    for subject in "a ab abc b ba c :.t:a :.t:b :.u:c".split(' ') {
        closed.register(subject, &record("Salary", "int")).await;
    }
    closed.register("bh", &referring("Holder", "Salary", "c")).await;
    let key = closed.key(&["viewer=ab", "viewer=b*", "viewer=:*:a", "viewer=:.u:*"]).await;
    for limit in [1, 100] {
        assert_eq!(found(&closed, &key, &format!("q=record:Salary&limit={limit}")).await, "a ab b ba :.t:a :.u:c");
    }
    assert_eq!(found(&closed, &key, "q=record:Salary&offset=4").await, ":.t:a :.u:c");
    assert_eq!(found(&closed, &key, "q=subject:c&subjectPrefix=").await, "");
    let forged = format!("q=record:Salary&subjectPrefix=a&cursor={}", URL_SAFE_NO_PAD.encode("0 abc"));
    assert_eq!(found(&closed, &key, &forged).await, "");

    let cedar = r#"forbid (principal, action, resource is Subject) when { resource.name like "a*" };"#;
    closed.done("PUT /x/policy", &json!({ "grants": {}, "cedar": cedar })).await;
    assert_eq!(found(&closed, &key, "q=record:Salary&limit=1").await, "b ba :.u:c");
}
