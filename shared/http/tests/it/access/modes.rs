//! Tests the authentication modes, the health probes, and the explanations of access decisions.

use crate::access::closed::{Closed, NONE, record};
use registrar_harness::{TestTable, over_every_table};
use serde_json::json;

over_every_table!(
    what_a_stranger_gets_in_each_mode,
    report_only_lets_through_and_marks_the_event,
    probes_read_the_table_once_a_second,
    the_policies_of_the_documentation_are_explained
);

async fn what_a_stranger_gets_in_each_mode(table: TestTable) {
    let closed = Closed::new(table).await;
    let modes = [
        ("ACCESS", "keys"),
        ("ACCESS", "iam"),
        ("ANONYMOUS_READ", "true"),
        ("ACCESS", "report-only"),
        ("ACCESS", "anonymous"),
    ];
    for (line, statuses) in [
        ("GET /live", [200; 5]),
        ("GET /health", [200; 5]),
        ("GET /ready", [200; 5]),
        ("GET /", [401, 401, 200, 200, 200]),
        ("GET /nothing", [401, 401, 404, 404, 404]),
        ("GET /live/../subjects", [401, 401, 404, 404, 404]),
        ("OPTIONS /subjects", [401, 401, 200, 200, 200]),
        ("DELETE /config", [401, 401, 401, 200, 200]),
        ("GET /x/audit", [401, 401, 401, 401, 200]),
        ("POST /x/keys", [401, 401, 401, 401, 403]),
        ("PUT /x/policy", [401, 401, 401, 401, 403]),
    ] {
        for (mode, status) in modes.into_iter().zip(statuses) {
            assert_eq!(closed.beside(&[mode]).status("", line).await, status, "{line} with {mode:?}");
        }
    }
    assert_eq!(closed.beside(&[modes[1]]).status(&closed.admin, "GET /").await, 401);
}

async fn report_only_lets_through_and_marks_the_event(table: TestTable) {
    let closed = Closed::new(table).await.beside(&[("ACCESS", "report-only")]);
    let ann = closed.key(&["developer=a"]).await;
    for (key, subject, principal, mark) in
        [(&*ann, "a", "key:ann", None), (&ann, "b", "key:ann", Some(true)), ("wrong", "c", "anonymous", Some(true))]
    {
        assert_eq!(
            closed.ask(key, &format!("POST /subjects/{subject}/versions"), &record("A", "int")).await.status(),
            200
        );
        let events = closed.done(&format!("GET /x/audit?subject={subject}"), NONE).await;
        assert_eq!((events[0]["principal"].as_str(), events[0]["unauthorized"].as_bool()), (Some(principal), mark));
    }
    assert_eq!(closed.pages(&ann, "/subjects").await, [["a", "b", "c"]]);
}

async fn probes_read_the_table_once_a_second(table: TestTable) {
    let closed = Closed::new(table).await;
    for (seconds, line, calls) in
        [(0, "GET /live", 0), (0, "GET /subjects", 0), (0, "GET /ready", 1), (0, "GET /ready", 0), (1, "GET /ready", 1)]
    {
        closed.wait(seconds);
        closed.at.meter.take();
        closed.status("", line).await;
        assert_eq!(closed.at.meter.take().total_calls(), calls, "{line}");
    }
}

async fn the_policies_of_the_documentation_are_explained(table: TestTable) {
    let closed = Closed::new(table).await;
    let cedar = include_str!("../../../../../docs/security/authorization.md")
        .split("```")
        .find_map(|block| block.strip_prefix("cedar"))
        .unwrap();
    closed.done("PUT /x/policy", &json!({"cedar": cedar, "grants": {"jwt:corp:*": ["viewer"]}})).await;
    let id =
        closed.done("POST /x/keys", &json!({"principal": "a", "attributes": {"context": ".t"}})).await["id"].clone();
    let key = format!("keyId={}", id.as_str().unwrap());
    for (who, subject, allowed, reason) in [
        (&*key, ":.t:a", true, "The policy table/own-context permits it."),
        (&key, "a", false, "No role or policy permits it. The role viewer for subject 'a' would."),
        ("principal=jwt:corp:b", "salary", false, "The policy table/salaries forbids it."),
        ("principal=jwt:corp:b&group=jwt:corp:hr", "salary", true, "The role viewer permits it."),
    ] {
        let answer = closed.done(&format!("GET /x/explain?action=readSubject&resource={subject}&{who}"), NONE).await;
        assert_eq!(
            (&answer["allowed"], answer["reasons"].as_array().unwrap().last().unwrap()),
            (&json!(allowed), &json!(reason))
        );
    }
    assert_eq!(closed.status(&closed.key(&["operator"]).await, &format!("GET /x/explain?{key}")).await, 403);
}
