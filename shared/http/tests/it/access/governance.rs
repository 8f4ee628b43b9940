//! Tests that callers cannot bypass the permissions on encryption keys, or required approval.

use crate::access::closed::{Closed, NONE, record};
use registrar_harness::{TestTable, over_every_table};
use serde_json::json;

over_every_table!(
    the_deks_of_another_subject_are_out_of_reach,
    report_only_lets_nobody_without_the_right_change_a_key,
    a_disabled_version_returns_only_with_approval
);

const KEKS: &str = "/dek-registry/v1/keks";

async fn the_deks_of_another_subject_are_out_of_reach(table: TestTable) {
    let closed = Closed::new(table).await.beside(&[("LOCAL_KMS_SECRET", "only for tests")]);
    let reporting = closed.beside(&[("LOCAL_KMS_SECRET", "only for tests"), ("ACCESS", "report-only")]);
    for (name, shared) in [("shared", true), ("own", false)] {
        let kek = json!({"name": name, "kmsType": "local-kms", "kmsKeyId": name, "shared": shared});
        closed.done(&format!("POST {KEKS}"), &kek).await;
    }
    let theirs = closed.done(&format!("POST {KEKS}/shared/deks/victim"), &json!({})).await;
    let wrapped = |version| json!({"version": version, "encryptedKeyMaterial": theirs["encryptedKeyMaterial"]});
    let (operator, developer) = (closed.key(&["operator=a*"]).await, closed.key(&["developer=a*"]).await);
    for (server, key, line, body, status) in [
        (&closed, &operator, "PUT /config/a1".to_owned(), json!({"aliasForDeks": "victim"}), 403),
        (&closed, &operator, "PUT /config/a1".to_owned(), json!({"aliasForDeks": "a2"}), 200),
        (&closed, &operator, format!("POST {KEKS}/shared/deks/a"), wrapped(1), 403),
        (&reporting, &operator, format!("POST {KEKS}/shared/deks/a"), wrapped(1), 403),
        (&reporting, &operator, format!("PUT {KEKS}/shared"), json!({"shared": false}), 403),
        (&closed, &developer, format!("POST {KEKS}/own/deks/a"), wrapped(-2), 403),
        (&closed, &developer, format!("POST {KEKS}/own/deks/a"), wrapped(1), 200),
    ] {
        assert_eq!(server.ask(key, &line, &body).await.status(), status, "{line} {body}");
    }
}

async fn report_only_lets_nobody_without_the_right_change_a_key(table: TestTable) {
    let closed = Closed::new(table).await;
    let reporting = closed.beside(&[("ACCESS", "report-only")]);
    closed.done(&format!("POST {KEKS}"), &json!({"name": "k", "kmsType": "local-kms", "kmsKeyId": "k"})).await;
    for subject in ["live", "gone"] {
        closed.done(&format!("POST {KEKS}/k/deks/{subject}"), &json!({"encryptedKeyMaterial": "YQ=="})).await;
    }
    closed.done(&format!("DELETE {KEKS}/k/deks/gone"), NONE).await;
    let keys = async || {
        let mut read = Vec::new();
        for path in ["", "/deks/live/versions/-1", "/deks/gone/versions/-1"] {
            read.push(closed.done(&format!("GET {KEKS}/k{path}?deleted=true"), NONE).await);
        }
        read
    };
    let (before, viewer) = (keys().await, closed.key(&["viewer"]).await);
    for (method, path, body) in [
        ("PUT", "", json!({"doc": "changed"})),
        ("DELETE", "", json!(null)),
        ("DELETE", "?permanent=true", json!(null)),
        ("POST", "/undelete", json!(null)),
        ("DELETE", "/deks/live", json!(null)),
        ("DELETE", "/deks/live/versions/1", json!(null)),
        ("DELETE", "/deks/gone?permanent=true", json!(null)),
        ("DELETE", "/deks/gone/versions/1?permanent=true", json!(null)),
        ("POST", "/deks/gone/undelete", json!(null)),
        ("POST", "/deks/gone/versions/1/undelete", json!(null)),
        ("POST", "/deks/gone", json!({"encryptedKeyMaterial": "YQ=="})),
        ("POST", "/deks/live", json!({"encryptedKeyMaterial": "YQ==", "deleted": true})),
        ("POST", "/deks/live?rewrap=true", json!({"encryptedKeyMaterial": "Yg=="})),
        ("POST", "/deks/live", json!({"version": 2, "encryptedKeyMaterial": "Yg=="})),
        ("POST", "/deks", json!({"subject": "live", "version": 2, "encryptedKeyMaterial": "Yg=="})),
    ] {
        let line = format!("{method} {KEKS}/k{path}");
        assert_eq!(reporting.ask(&viewer, &line, &body).await.status(), 403, "{line} {body}");
    }
    assert_eq!(keys().await, before);
    // A producer that has no key of the registry yet can still begin to encrypt.
    let first =
        reporting.ask(&viewer, &format!("POST {KEKS}/k/deks/new"), &json!({"encryptedKeyMaterial": "Yg=="})).await;
    assert_eq!(first.status(), 200);
}

async fn a_disabled_version_returns_only_with_approval(table: TestTable) {
    let closed = Closed::new(table).await.beside(&[("REQUIRE_APPROVAL", "true")]);
    closed.register("a", &record("A", "int")).await;
    let (operator, developer) = (closed.key(&["operator"]).await, closed.key(&["developer"]).await);
    for (key, change, status) in [
        (&developer, "deprecate", 200),
        (&developer, "enable", 200),
        (&developer, "disable", 200),
        (&developer, "enable", 403),
        (&developer, "deprecate", 403),
        (&operator, "enable", 200),
    ] {
        let answer = closed.ask(key, &format!("POST /subjects/a/versions/1/{change}"), NONE).await;
        assert_eq!(answer.status(), status, "{change}");
    }
}
