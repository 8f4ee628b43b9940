//! Tests that a cached response equals the one that the request would get without the cache.

use registrar_harness::schemas::record_of;
use registrar_harness::{Clock, Fault, TestKey, TestTable};
use registrar_http::HttpOptions;
use registrar_store::table::Operation;
use registrar_store::{KeyItem, RESPONSE_LIFETIME, SETTLING, Store};
use serde_json::json;

use crate::response_cache::{
    BY_ID, CHECK, CLIENT, LATEST, LOOKUP, OWNER, REGISTER, REGISTER_NEXT, Scene, assert_same, options, process,
    request, send,
};

/// Whether the request makes as many calls as in a process that keeps nothing.
async fn stays_cold(scene: &Scene, line: &str) -> bool {
    scene.warm(line).await;
    send(&scene.plain, request(CLIENT, line)).await;
    scene.at.meter.take();
    send(&scene.plain, request(CLIENT, line)).await;
    scene.at.meter.take().total_calls() == scene.counted(line).await.1
}

async fn what_a_registration_or_a_sweep_can_change_is_not_kept(table: TestTable) {
    let scene = Scene::new(table, options()).await;
    scene.change(REGISTER_NEXT).await;
    scene.change("DELETE /subjects/s/versions/2").await;
    for line in [
        "GET /schemas/ids/1?fetchMaxId=true",
        "GET /schemas/ids/1?subject=another",
        "GET /schemas/ids/2",
        "GET /schemas/ids/3",
        "GET /subjects/s/versions/3",
    ] {
        assert!(stays_cold(&scene, line).await, "{line}");
    }
    assert!(!stays_cold(&scene, BY_ID).await);
}

async fn a_deleted_schema_is_registered_again(table: TestTable) {
    let scene = Scene::new(table, options()).await;
    let first = scene.warm(REGISTER).await;
    scene.change("DELETE /subjects/s").await;
    assert_ne!(scene.ask(REGISTER).await.body(), first.body());
    assert_eq!(scene.change("GET /subjects/s/versions").await.body(), "[2]");
}

async fn headers_follow_each_request(table: TestTable) {
    let scene = Scene::new(table, HttpOptions { gzip: true, ..options() }).await;
    let plain = process(
        scene.at.store.clone(),
        HttpOptions { gzip: true, response_cache: registrar_http::ResponseCacheOptions::default(), ..options() },
    );
    scene.change(r#"PUT /config {"compatibility":"NONE"}"#).await;
    scene.change(&format!("POST /subjects/s/versions {}", json!({"schema": record_of(4_000, 1)}))).await;
    scene.change("POST /subjects/s/versions/2/deprecate").await;
    let tag = scene.warm(LATEST).await.headers()["etag"].to_str().unwrap().to_owned();
    scene.warm(LOOKUP).await;
    for line in [LATEST, "HEAD /subjects/s/versions/latest", LOOKUP] {
        for (name, value) in [
            ("accept", "application/json"),
            ("accept", "text/plain"),
            ("accept-encoding", "gzip"),
            ("accept-encoding", "gzip"),
            ("content-type", "text/plain"),
            ("if-none-match", &tag),
            ("sec-fetch-site", "cross-site"),
        ] {
            let sent = || {
                let (request, body) = request(CLIENT, line);
                (request.header(name, value), body)
            };
            assert_same(
                &send(&scene.keeper, sent()).await,
                &send(&plain, sent()).await,
                &format!("{line}, {name}: {value}"),
            );
        }
    }
}

async fn each_caller_is_judged(table: TestTable) {
    let (scene, stranger, brief) = (Scene::new(table, options()).await, TestKey::new(3, 3), TestKey::new(4, 4));
    let expires = Some(scene.at.store.runtime().now_millis() + 60_000);
    scene.at.registry.create_key(&stranger.item(&["developer=other"])).await.unwrap();
    scene.at.registry.create_key(&KeyItem { expires, ..brief.item(&["viewer"]) }).await.unwrap();
    for round in 0..3 {
        for line in [BY_ID, LATEST, LOOKUP, REGISTER, "GET /subjects"] {
            scene.warm(line).await;
            for key in [stranger, brief, TestKey::new(2, 9), CLIENT] {
                let right = send(&scene.plain, request(key, line)).await;
                assert_same(
                    &send(&scene.keeper, request(key, line)).await,
                    &right,
                    &format!("{round}: {line} by {key:?}"),
                );
            }
        }
        scene.clock.advance(15 * SETTLING);
    }
    assert_eq!(send(&scene.keeper, request(brief, LATEST)).await.status(), 401);
    assert_eq!(send(&scene.keeper, request(stranger, LATEST)).await.status(), 403);
}

async fn no_answer_outlasts_its_lifetime(table: TestTable) {
    let scene = Scene::new(table, options()).await;
    scene.warm(BY_ID).await;
    assert_eq!(scene.counted(BY_ID).await.1, 1);
    scene.clock.advance(RESPONSE_LIFETIME);
    assert!(scene.counted(BY_ID).await.1 > 1);
    assert_eq!(scene.counted(BY_ID).await.1, 1);
}

async fn a_replica_keeps_nothing(table: TestTable) {
    assert!(stays_cold(&Scene::new(table, HttpOptions { replica: true, ..options() }).await, BY_ID).await);
}

async fn answers_are_kept_from_the_switch_to_layout_3_on(table: TestTable) {
    let clock = Clock::default();
    let at = table.not_made(clock.runtime(1));
    at.store.create_table().await.unwrap();
    at.store.create_previous_layout().await.unwrap();
    let scene = Scene::over(at, clock, options()).await;
    assert!(stays_cold(&scene, BY_ID).await);
    assert!(scene.at.store.switch_layout().await.unwrap());
    scene.clock.advance(5 * SETTLING);
    assert!(!stays_cold(&scene, BY_ID).await);
}

async fn no_fault_of_the_read_lets_a_stale_answer_through(table: TestTable) {
    for (line, operation) in [("GET /subjects/s/versions/1", Operation::Get), (LATEST, Operation::Batch)] {
        let faults = Fault::all().filter(|fault| fault.can_hit(operation) && fault.can_happen_to(table));
        for (fault, is_deleted) in faults.flat_map(|fault| [(fault, false), (fault, true)]) {
            let scene = Scene::new(table, options()).await;
            scene.warm(line).await;
            if is_deleted {
                scene.change("DELETE /subjects/s").await;
            }
            let right = send(&scene.plain, request(CLIENT, line)).await;
            scene.at.faults.reset();
            scene.at.faults.at_call(1, fault);
            let answer = scene.ask(line).await;
            assert_eq!(scene.at.faults.left(), 0);
            if fault.is_final() {
                assert!(answer.status().is_server_error(), "{fault:?}: {answer:?}");
            } else {
                assert_same(&answer, &right, &format!("{fault:?}"));
            }
            assert_same(&scene.ask(line).await, &right, &format!("after {fault:?}"));
        }
    }
}

#[tokio::test]
async fn the_embedded_table_is_not_read_until_it_is_written() {
    let scene = Scene::new(TestTable::Embedded, options()).await;
    let local = process(Store::new(scene.at.table(), scene.clock.runtime(2)), options());
    let at_once = |key, line| local.respond_from_cache(&request(key, line).0.body(()).unwrap().into_parts().0);
    for (line, change) in [
        (LATEST, REGISTER_NEXT),
        ("GET /subjects", r#"POST /subjects/t/versions {"schema":"\"bytes\""}"#),
        (BY_ID, "DELETE /subjects/s/versions/1"),
    ] {
        assert!(at_once(OWNER, line).is_none());
        // The first request of a key notes its use, which is a write.
        send(&local, request(OWNER, line)).await;
        let before = send(&local, request(OWNER, line)).await;
        assert_same(&at_once(OWNER, line).unwrap(), &before, line);
        assert!(at_once(TestKey::new(1, 9), line).is_none());
        scene.change(change).await;
        assert!(at_once(OWNER, line).is_none());
        assert_ne!(send(&local, request(OWNER, line)).await.body(), before.body());
    }
}

#[tokio::test]
async fn a_write_leaves_the_responses_about_other_subjects_valid_without_a_read() {
    let scene = Scene::new(TestTable::Embedded, options()).await;
    let local = process(Store::new(scene.at.table(), scene.clock.runtime(2)), options());
    let at_once = |line| local.respond_from_cache(&request(CLIENT, line).0.body(()).unwrap().into_parts().0);
    let revoke = format!("DELETE /x/keys/{}", CLIENT.id);
    for (change, stay_valid) in [
        (r#"POST /subjects/t/versions {"schema":"\"bytes\""}"#, [true, true]),
        (r#"PUT /config/t {"compatibility":"NONE"}"#, [true, true]),
        ("DELETE /subjects/t", [true, true]),
        (r#"POST /subjects/u/versions {"schema":"\"int\""}"#, [false, true]),
        (REGISTER_NEXT, [false, false]),
        (r#"PUT /config {"compatibility":"NONE"}"#, [false, false]),
        (revoke.as_str(), [false, false]),
    ] {
        for line in [BY_ID, LATEST, BY_ID, LATEST] {
            assert_eq!(send(&local, request(CLIENT, line)).await.status(), 200, "{line} before {change}");
        }
        scene.change(change).await;
        let cached = [BY_ID, LATEST].map(at_once);
        assert_eq!(cached.each_ref().map(Option::is_some), stay_valid, "{change}");
        for (line, cached) in [BY_ID, LATEST].into_iter().zip(cached) {
            if let Some(cached) = cached {
                assert_same(&cached, &send(&scene.plain, request(CLIENT, line)).await, change);
            }
        }
    }
}

#[tokio::test]
async fn a_post_takes_the_short_way_only_if_the_usual_way_gives_the_same() {
    for line in [REGISTER, LOOKUP, CHECK] {
        let scene = Scene::new(TestTable::Embedded, options()).await;
        let local = process(Store::new(scene.at.table(), scene.clock.runtime(2)), options());
        let short_way = async |key, [name, value]: [&str; 2]| {
            let (head, body) = request(key, line);
            let request = head.header(name, value).body(http_body_util::Full::new(body)).unwrap();
            local
                .respond_to_post_from_cache(&local.receive(request, std::future::pending(), async || {}).await.unwrap())
        };
        let json = ["content-type", "application/json"];
        send(&local, request(OWNER, line)).await;
        let usual = send(&local, request(OWNER, line)).await;
        assert_same(&short_way(OWNER, json).await.unwrap(), &usual, line);
        assert!(short_way(TestKey::new(1, 9), json).await.is_none());
        for refused in [["content-type", "text/plain"], ["origin", "https://other.example"], ["accept", "image/png"]] {
            assert!(short_way(OWNER, refused).await.is_none(), "{refused:?}");
        }
        scene.change("DELETE /subjects/s").await;
        assert!(short_way(OWNER, json).await.is_none());
    }
}

registrar_harness::over_every_table!(
    what_a_registration_or_a_sweep_can_change_is_not_kept,
    a_deleted_schema_is_registered_again,
    headers_follow_each_request,
    each_caller_is_judged,
    no_answer_outlasts_its_lifetime,
    a_replica_keeps_nothing,
    answers_are_kept_from_the_switch_to_layout_3_on,
    no_fault_of_the_read_lets_a_stale_answer_through
);
