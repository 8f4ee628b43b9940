//! Tests that subjects which a caller may not read have no effect on that caller's responses.

use crate::access::closed::{Closed, NONE, next_query, record, referring};
use registrar_harness::{TestTable, over_every_table};
use serde_json::{Value, json};

over_every_table!(
    hidden_subjects_change_no_answer,
    no_detour_shows_a_hidden_schema,
    a_namesake_wins_only_if_it_is_readable_and_searched,
    a_forbid_holds_on_every_way_to_its_action,
    a_change_of_a_scope_does_not_reach_a_forbidden_subject,
    the_search_for_a_readable_user_of_an_id_is_bounded
);

const ONLY_MINE: &str = r#"forbid (principal == Principal::"key:ann", action, resource) when {
    (resource is Subject && !(resource.name like "mine*")) || resource in Context::".other" };"#;

fn topic(id: &str, subject: &str) -> Value {
    json!({"resourceName": id, "resourceNamespace": "n", "resourceId": id, "associations": [{"subject": subject}]})
}

/// Ids 2 and 3 are those of hidden subjects.
const LINES: &str = "/subjects /subjects?deleted=true /subjects?offset=1 /subjects?limit=1 /subjects?subjectPrefix=s /contexts /contexts/other
    /schemas?subjectPrefix=:*: /schemas?aliases=true /schemas?latestOnly=true&offset=1 /schemas?resourceType=topic
    /subjects/secret/versions /subjects/secret/versions/1 /config/secret /mode/secret /subjects/mine/versions/1/referencedby
    /subjects/mine2/versions/1 /subjects/mine2/versions/latest/referencedby /subjects/:.other:/versions
    /schemas/ids/1 /schemas/ids/1?subject=secret-twin /schemas/ids/1/subjects /schemas/ids/1/versions?deleted=true
    /schemas/ids/1?subject=:.other: /schemas/ids/1/versions?subject=:.other:mine2 /schemas/guids/OTHER /schemas/guids/OTHER/ids
    /associations /associations/resources/t /associations/resources/n/t /associations/subjects/secret
    /schemas/ids/1?subject=secret-way";
const BY_SUBJECT: &str = " /schemas/ids/2 /schemas/ids/2/schema /schemas/ids/2?subject=secret /schemas/ids/2?subject=mine
    /schemas/ids/2/subjects /schemas/ids/3/versions /schemas/ids/1?fetchMaxId=true /schemas/guids/SECRET /schemas/guids/SECRET/ids";

async fn answers(closed: &Closed, key: &str, paths: &str) -> Vec<String> {
    let mut latest = referring("N", "Secret", "secret");
    latest["references"][0]["version"] = json!(-1);
    let others = [
        ("POST /subjects/mine2", record("Other", "int")),
        ("POST /compatibility/subjects/mine3/versions", referring("N", "Secret", "secret")),
        ("POST /subjects/mine3/versions", latest),
        ("POST /subjects/mine2/versions/1/tags", json!({})),
        ("POST /associations:batchGet?includeSchemas=true", json!({"requests": [{"resourceId": "t"}]})),
        ("DELETE /associations/resources/t", Value::Null),
        ("POST /associations", topic("u", "secret")),
        ("DELETE /subjects/secret", Value::Null),
    ];
    let mut answers = Vec::new();
    for (line, body) in paths
        .split_whitespace()
        .map(|path| (format!("GET {path}"), Value::Null))
        .chain(others.map(|(line, body)| (line.to_owned(), body)))
    {
        let answer = closed.ask(key, &line, &body).await;
        answers.push(format!("{line}: {} {} {:?}", answer.status(), answer.body(), next_query(&answer)));
    }
    answers
}

async fn hidden_subjects_change_no_answer(table: TestTable) {
    for (role, cedar) in [("developer=mine*", ""), ("developer", ONLY_MINE)] {
        let (bare, full) = (Closed::new(table).await, Closed::new(table).await);
        for closed in [&bare, &full] {
            closed.done("PUT /x/policy", &json!({"cedar": cedar})).await;
            closed.register("mine", &record("Mine", "int")).await;
            closed.done("PUT /config/mine-alias", &json!({"alias": "secret"})).await;
        }
        let secret = full.register("secret", &record("Secret", "int")).await;
        let other = full.register(":.other:mine2", &record("Other", "int")).await;
        full.register("a-secret", &referring("R", "Mine", "mine")).await;
        full.register("secret-twin", &record("Mine", "int")).await;
        full.done("PUT /config/secret-way", &json!({"alias": ":.other:x"})).await;
        full.done("POST /associations", &topic("t", "secret")).await;
        full.done("PUT /config/secret-alias", &json!({"alias": "mine"})).await;
        for (by, more) in [("context", ""), ("subject", BY_SUBJECT)] {
            let paths = [LINES, more]
                .concat()
                .replace("SECRET", secret["guid"].as_str().unwrap())
                .replace("OTHER", other["guid"].as_str().unwrap());
            let of = async |closed: &Closed| {
                answers(&closed.beside(&[("IDS_BY", by)]), &closed.key(&[role]).await, &paths).await
            };
            let without = of(&bare).await;
            assert!(without[0].contains("200 OK [\"mine\"]"), "{}", without[0]);
            for (without, with) in without.into_iter().zip(of(&full).await) {
                assert_eq!(without, with, "{role}, ids by {by}");
            }
        }
    }
}

async fn no_detour_shows_a_hidden_schema(table: TestTable) {
    let closed = Closed::new(table).await;
    let key = closed.key(&["operator=mine*"]).await;
    closed.register("secret", &json!({"schema": r#"{"type":"enum","name":"T","symbols":["SALARY"]}"#})).await;
    closed.register("mine", &referring("Mine", "T", "secret")).await;
    closed.register(":.other:mine2", &record("Other", "int")).await;
    closed.done("PUT /config/mine-alias", &json!({"alias": "secret"})).await;
    closed.done("POST /associations", &topic("t", "secret")).await;
    let probe = json!({"schema": r#"{"type":"record","name":"Mine","fields":[{"name":"f","type":{"type":"enum","name":"T","symbols":["X"]}}]}"#});
    let check = "POST /compatibility/subjects/mine/versions?verbose=true";
    assert!(closed.done(check, &probe).await.to_string().contains("SALARY"));
    for (line, body, status, untold) in [
        (check, &probe, 200, "SALARY"),
        ("POST /subjects/mine/versions", &probe, 409, "SALARY"),
        ("GET /subjects/mine/versions/1?format=RESOLVED", NONE, 403, "SALARY"),
        ("GET /schemas/ids/2/schema?format=resolved", NONE, 403, "SALARY"),
        ("GET /subjects/mine/versions/1?findTags=*", NONE, 403, "SALARY"),
        ("POST /subjects/mine3/versions?format=resolved", &referring("N", "Mine", "mine"), 422, "SALARY"),
        ("GET /subjects/mine-alias/versions/1", NONE, 403, "SALARY"),
        ("DELETE /subjects/mine-alias", NONE, 403, "SALARY"),
        ("PUT /config/mine4", &json!({"alias": "secret"}), 403, "SALARY"),
        ("GET /schemas/ids/1", NONE, 404, "secret"),
        ("GET /schemas/ids/1?subject=mine2", NONE, 404, "other"),
        ("POST /associations", &topic("t", "mine"), 403, "secret"),
    ] {
        let answer = closed.ask(&key, line, body).await;
        assert!(answer.status() == status && !answer.body().to_string().contains(untold), "{line}: {}", answer.body());
    }
}

async fn a_change_of_a_scope_does_not_reach_a_forbidden_subject(table: TestTable) {
    // Only with this setting does the switch to IMPORT delete anything.
    let closed = Closed::new(table).await.beside(&[("EXACT_CONFLUENT", "true")]);
    closed.done("PUT /x/policy", &json!({"cedar": ONLY_MINE})).await;
    closed.register("secret", &record("Secret", "int")).await;
    closed.done("DELETE /subjects/secret", NONE).await;
    closed.done("PUT /mode/secret", &json!({"mode": "READONLY"})).await;
    for (line, body) in [("PUT /mode", &json!({"mode": "IMPORT"})), ("DELETE /mode?recursive=true", NONE)] {
        let answer = closed.ask(&closed.key(&["operator"]).await, line, body).await;
        assert!(answer.status() == 403 && !answer.body().to_string().contains("secret"), "{line}: {}", answer.body());
    }
}

async fn the_search_for_a_readable_user_of_an_id_is_bounded(table: TestTable) {
    let closed = Closed::new(table).await.beside(&[("IDS_BY", "subject")]);
    for subject in ["a", "z"] {
        closed.register(subject, &record("A", "int")).await;
    }
    for (patterns, query, status) in [(99, "", 200), (100, "", 404), (100, "?subject=a", 200)] {
        let roles: Vec<String> = (0..patterns).map(|n| format!("viewer=b{n}")).collect();
        let key = closed.key(&roles.iter().map(String::as_str).chain(["viewer=a"]).collect::<Vec<_>>()).await;
        assert_eq!(closed.status(&key, &format!("GET /schemas/ids/1{query}")).await, status);
    }
}

async fn a_namesake_wins_only_if_it_is_readable_and_searched(table: TestTable) {
    let closed = Closed::new(table).await;
    for subject in ["plain", ":.a:pay", ":.prod:pay"] {
        closed.register(subject, &record("A", "int")).await;
    }
    for (searched, role, expected) in [
        ("*", "viewer", Some(":.a:pay")),
        ("*", "viewer=:.prod:*", Some(":.prod:pay")),
        ("*", "viewer=*", None),
        (".b, .p*", "viewer", Some(":.prod:pay")),
        (".", "viewer=*", Some("plain")),
    ] {
        let (server, key) = (closed.beside(&[("SEARCHED_CONTEXTS", searched)]), closed.key(&["viewer=*", role]).await);
        let answer = server.ask(&key, "GET /schemas/ids/1?subject=pay", NONE).await;
        assert_eq!(answer.body()["subject"].as_str(), expected, "{searched} for {role}");
        assert_eq!(answer.headers()["cache-control"], if expected.is_some() { "private" } else { "no-store" });
    }
}

async fn a_forbid_holds_on_every_way_to_its_action(table: TestTable) {
    let closed = Closed::new(table).await.beside(&[("IDS_BY", "subject")]);
    closed.register("a", &record("A", "int")).await;
    closed.done("PUT /mode/a?force=true", &json!({"mode": "IMPORT"})).await;
    let over = json!({"schema": r#""long""#, "id": 9, "version": 1});
    let forbid = r#"forbid (principal, action in [Action::"readById", Action::"deletePermanently"], resource);"#;
    for (cedar, status) in [(forbid, 403), ("", 200)] {
        closed.done("PUT /x/policy", &json!({"cedar": cedar})).await;
        for (line, body) in [("GET /schemas/ids/1", NONE), ("POST /subjects/a/versions", &over)] {
            assert_eq!(closed.ask(&closed.admin, line, body).await.status(), status, "{line}");
        }
    }
    assert!(closed.done("GET /x/audit?subject=a", NONE).await.to_string().contains("replaces version 1 with id 1"));
}
