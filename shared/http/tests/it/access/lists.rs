//! Tests the pagination of lists that are filtered by granted subject patterns or by custom policies.

use crate::access::closed::{Closed, NONE, next_query, record};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use registrar_harness::{TestTable, over_every_table};
use registrar_model::Subject;
use serde_json::{Value, json};

over_every_table!(offset_limit_and_cursor_count_what_the_patterns_show, own_policies_end_a_page_in_an_encrypted_cursor);

async fn offset_limit_and_cursor_count_what_the_patterns_show(table: TestTable) {
    let closed = Closed::new(table).await;
    for subject in "0 a ab abc b ba bb c ca :.t:a :.t:b :.u:a :.u:c".split(' ') {
        closed.register(subject, &record("A", "int")).await;
    }
    let key = closed
        .key(&["viewer=ab", "viewer=b*", "viewer=ba*", "viewer=ca", "viewer=:*:a", "viewer=:.u:*", "viewer=x"])
        .await;
    for (path, expected) in [
        ("/subjects?", ":.t:a :.u:a :.u:c a ab b ba bb ca"),
        ("/subjects?subjectPrefix=a", "a ab"),
        ("/subjects?subjectPrefix=bb", "bb"),
        ("/schemas?latestOnly=true", "a ab b ba bb ca"),
        ("/schemas/ids/1/subjects?", "a ab b ba bb ca"),
    ] {
        for (offset, limit) in [(0, 1), (1, 2), (4, 100)] {
            let all = closed.pages(&key, &format!("{path}&offset={offset}&limit={limit}")).await.concat();
            assert_eq!(names(&all), expected.split(' ').skip(offset).collect::<Vec<_>>(), "{path} {offset} {limit}");
        }
    }
    let forged = closed.pages(&key, &format!("/schemas?cursor={}", URL_SAFE_NO_PAD.encode("0 c"))).await;
    assert_eq!(names(&forged.concat()), ["ca"]);
}

fn names(entries: &[Value]) -> Vec<&str> {
    entries.iter().map(|entry| entry.get("subject").unwrap_or(entry).as_str().unwrap()).collect()
}

async fn own_policies_end_a_page_in_an_encrypted_cursor(table: TestTable) {
    let closed = Closed::new(table).await;
    closed.at.list_subjects(&(0..1_100).map(|n| Subject::parse(&format!("secret{n:04}"))).collect::<Vec<_>>()).await;
    for subject in ["a", "x", "y"] {
        closed.register(subject, &record("A", "int")).await;
    }
    let cedar = r#"permit (principal, action, resource is Subject) unless { resource.name like "secret*" };"#;
    closed.done("PUT /x/policy", &json!({"cedar": cedar})).await;
    let (key, hurried) = (closed.key(&[]).await, closed.beside(&[("REQUEST_SECONDS", "4")]));
    for (server, target, expected) in [
        (&closed, "/subjects", "a x y"),
        (&closed, "/subjects?limit=1", "a||x|y"),
        (&hurried, "/subjects?offset=2", "|y"),
        (&hurried, "/schemas", "a|x y"),
        (&hurried, "/schemas?latestOnly=true&offset=2", "|y"),
    ] {
        let pages: Vec<String> = server.pages(&key, target).await.iter().map(|page| names(page).join(" ")).collect();
        assert_eq!(pages.join("|"), expected, "{target}");
    }
    let first = hurried.ask(&key, "GET /subjects", NONE).await;
    let cursor = next_query(&first).unwrap().trim_start_matches("?cursor=");
    assert!(!String::from_utf8_lossy(&URL_SAFE_NO_PAD.decode(cursor).unwrap()).contains("secret"));
    for (key, cursor, status) in [
        (&key, cursor, 200),
        (&closed.admin, cursor, 400),
        (&key, &cursor[4..], 400),
        (&key, &URL_SAFE_NO_PAD.encode("0 a"), 400),
    ] {
        assert_eq!(closed.status(key, &format!("GET /subjects?cursor={cursor}")).await, status);
    }
}
