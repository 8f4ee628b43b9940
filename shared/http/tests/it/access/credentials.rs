//! Tests authentication with valid and invalid API keys and headers, and its rate limits.

use crate::access::closed::{Closed, DAY, NONE, START, request};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use http_body_util::Full;
use registrar_harness::{TestTable, over_every_table};
use registrar_http::{Delay, Peer};
use serde_json::json;

over_every_table!(
    a_key_is_accepted_in_its_forms_and_no_other,
    keys_expire_rotate_and_are_revoked_in_the_middle_of_a_run,
    a_cached_key_counts_for_the_stated_seconds,
    the_last_use_is_written_once_a_day,
    only_a_named_proxy_names_a_principal,
    guesses_are_slowed_and_lock_nobody_out,
    each_principal_has_a_rate_of_its_own,
    the_long_body_of_a_stranger_is_not_kept
);

fn from(address: &str) -> Peer {
    Peer { address: address.parse().ok(), ..Peer::default() }
}

async fn a_key_is_accepted_in_its_forms_and_no_other(table: TestTable) {
    const AUTH: &str = "authorization";
    let closed = Closed::new(table).await.beside(&[("ANONYMOUS_READ", "true")]);
    let (key, other) = (closed.admin.as_str(), closed.key(&["viewer"]).await);
    let (id, secret) = (&key[3..19], &key[20..]);
    let basic = |text: String| (AUTH, format!("Basic {}", STANDARD.encode(text)));
    let (bearer, header) = (|key: &str| (AUTH, format!("Bearer {key}")), |key: &str| ("x-api-key", key.to_owned()));
    for (headers, status) in [
        (vec![bearer(key)], 200),
        (vec![(AUTH, format!("bEARER  {key}"))], 200),
        (vec![header(key)], 200),
        (vec![basic(format!("{id}:{secret}"))], 200),
        (vec![basic(format!("rk_{id}:{secret}"))], 200),
        (vec![basic(format!("{id}:{secret}:"))], 401),
        (vec![basic(format!("x:{id}:{secret}"))], 401),
        (vec![basic(format!("{id}:"))], 401),
        (vec![basic(format!("{id}:{secret}\0"))], 401),
        (vec![basic(key.to_owned())], 401),
        (vec![basic(format!("{id}:{}", &other[20..]))], 401),
        (vec![basic(format!("{}:{}", "0".repeat(16), "0".repeat(64)))], 401),
        (vec![(AUTH, "Basic !".to_owned())], 401),
        (vec![(AUTH, key.to_owned())], 401),
        (vec![(AUTH, format!("Digest {key}"))], 401),
        (vec![(AUTH, String::new())], 401),
        (vec![bearer(&key[..key.len() - 1])], 401),
        (vec![bearer(&format!("{key}0"))], 401),
        (vec![bearer(&format!("{}{key}", " ".repeat(17_000)))], 401),
        (vec![bearer(&"é".repeat(42))], 401),
        (vec![bearer(key), bearer(key)], 401),
        (vec![header(key), header(key)], 401),
        (vec![header(&format!("{key},{key}"))], 401),
        (vec![bearer(key), header(key)], 401),
    ] {
        let headers: Vec<_> = headers.iter().map(|(name, value)| (*name, value.as_str())).collect();
        let answer = closed.send(request("GET /subjects", &headers, NONE, Peer::default())).await;
        assert_eq!(answer.status(), status, "{headers:?}");
        if status == 200 {
            assert_eq!(answer.headers()["cache-control"], "private");
        } else {
            assert_eq!(*answer.body(), json!({"error_code": 401, "message": "Unauthorized"}));
            assert!(answer.headers().contains_key("www-authenticate"));
        }
    }
    let bytes = registrar_model::Sha256Hash::parse(secret).unwrap().0;
    for item in closed.at.audit.items().await.values() {
        assert!(!item.packed().windows(32).any(|part| part == bytes || part == &secret.as_bytes()[..32]));
    }
}

async fn keys_expire_rotate_and_are_revoked_in_the_middle_of_a_run(table: TestTable) {
    let closed = Closed::new(table).await;
    let other = closed.beside(&[]);
    let made =
        closed.done("POST /x/keys", &json!({"principal": "a", "roles": ["viewer"], "expiresInSeconds": 100})).await;
    let (id, mut keys) = (made["id"].as_str().unwrap(), vec![made["key"].clone()]);
    for (rotation, seconds, valid) in [
        (None, 0, "+"),
        (Some(json!({"graceSeconds": 10})), 9, "++"),
        (None, 1, "-+"),
        (Some(json!(null)), 89, "--+"),
        (None, 1, "---"),
        (Some(json!({"graceSeconds": 10, "expiresInSeconds": 50})), 0, "---+"),
    ] {
        if let Some(body) = rotation {
            keys.push(closed.done(&format!("POST /x/keys/{id}/rotate"), &body).await["key"].clone());
        }
        closed.wait(seconds);
        for (key, sign) in keys.iter().zip(valid.chars()) {
            assert_eq!(
                other.status(key.as_str().unwrap(), "GET /").await,
                if sign == '+' { 200 } else { 401 },
                "{valid}"
            );
        }
    }
    closed.done(&format!("DELETE /x/keys/{id}"), NONE).await;
    assert_eq!(other.status(keys[3].as_str().unwrap(), "GET /subjects").await, 401);
    assert_eq!(closed.at.audit.violations(&[registrar_model::Subject::parse("")]).await, [""; 0]);
}

async fn a_cached_key_counts_for_the_stated_seconds(table: TestTable) {
    let closed = Closed::new(table).await;
    let (caching, key) = (closed.beside(&[("ACCESS_CACHE_SECONDS", "5")]), closed.key(&["viewer"]).await);
    assert_eq!(caching.status(&key, "GET /").await, 200);
    closed.done(&format!("DELETE /x/keys/{}", &key[3..19]), NONE).await;
    for (seconds, expected) in [(4, (200, 0)), (1, (401, 1))] {
        closed.wait(seconds);
        closed.at.meter.take();
        assert_eq!((caching.status(&key, "GET /").await, closed.at.meter.take().total_calls()), expected);
    }
}

async fn the_last_use_is_written_once_a_day(table: TestTable) {
    let closed = Closed::new(table).await;
    for (seconds, writes, day) in [(0, true, 0), (DAY - 1, false, 0), (1, true, 1), (1, false, 1)] {
        closed.wait(seconds);
        closed.at.meter.take();
        closed.done("GET /", NONE).await;
        assert_eq!(closed.at.meter.take().calls.keys().any(|call| !call.is_read()), writes);
        assert_eq!(closed.done("GET /x/keys", NONE).await[0]["lastUsed"], (START + day * DAY) * 1_000);
    }
}

async fn only_a_named_proxy_names_a_principal(table: TestTable) {
    let closed = Closed::new(table).await;
    let behind = closed.beside(&[("PROXIES", "10.0.0.0/30, ::1"), ("GRANTS", r#"{"group:proxy:ops": ["viewer"]}"#)]);
    let named = [
        ("x-forwarded-user", "ann"),
        ("x-forwarded-groups", "a, ops"),
        ("x-forwarded-for", "10.0.0.1"),
        ("x-forwarded-user", "bob"),
    ];
    for (server, address, count, status) in [
        (&behind, "10.0.0.1", 3, 200),
        (&behind, "::ffff:10.0.0.1", 3, 200),
        (&behind, "::1", 1, 403),
        (&behind, "10.0.0.1", 4, 401),
        (&behind, "10.0.0.4", 3, 401),
        (&behind, "", 3, 401),
        (&closed, "10.0.0.1", 3, 401),
    ] {
        assert_eq!(
            server.send(request("GET /", &named[..count], NONE, from(address))).await.status(),
            status,
            "{address}"
        );
    }
}

async fn guesses_are_slowed_and_lock_nobody_out(table: TestTable) {
    let closed = Closed::new(table).await;
    let wrong = format!("{}{}", &closed.admin[..20], "0".repeat(64));
    let first = std::iter::repeat_n((&wrong, "::1", (401, false)), 10);
    for (key, address, expected) in
        first.chain([(&wrong, "::1", (401, true)), (&closed.admin, "::1", (200, false)), (&wrong, "::2", (401, false))])
    {
        let answer = closed.send(request("GET /", &[("x-api-key", key)], NONE, from(address))).await;
        assert_eq!((answer.status().as_u16(), answer.extensions().get::<Delay>().is_some()), expected);
    }
}

async fn each_principal_has_a_rate_of_its_own(table: TestTable) {
    let closed = Closed::new(table).await;
    let (limited, ann) = (closed.beside(&[("REQUESTS_PER_SECOND", "2")]), closed.key(&["viewer"]).await);
    for (seconds, key, status) in
        [(0, &ann, 200), (0, &ann, 200), (0, &ann, 429), (0, &closed.admin, 200), (1, &ann, 200)]
    {
        closed.wait(seconds);
        assert_eq!(limited.status(key, "GET /").await, status);
    }
}

async fn the_long_body_of_a_stranger_is_not_kept(table: TestTable) {
    let closed = Closed::new(table).await;
    for (key, expected) in [("wrong", Some(401)), (&closed.admin, None)] {
        let long = request("POST /subjects/a", &[("x-api-key", key)], &json!("x".repeat(20_000)), Peer::default());
        let received = closed.service.receive(long.map(Full::new), std::future::pending(), async || {}).await;
        assert_eq!(received.err().map(|answer| answer.status().as_u16()), expected);
    }
}
