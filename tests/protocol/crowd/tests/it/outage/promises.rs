//! Each promise by itself.

use super::*;

const BY_ID: &str = "GET /schemas/ids/1";
const FIRST: &str = "GET /subjects/s/versions/1";
const LATEST: &str = "GET /subjects/s/versions/latest";

fn register(mark: u32) -> String {
    posting("/subjects/s/versions", mark)
}

async fn with_version() -> Scene {
    let scene = Scene::new(1).await;
    must(&scene.other, OWNER, &register(1)).await;
    scene
}

#[tokio::test(start_paused = true)]
async fn a_first_response_is_sent_hours_later_until_the_setting_ends() {
    for (failing, (replica, cache_seconds)) in OUTAGES.into_iter().zip([(false, 0), (true, 0), (false, 30)]) {
        let scene = with_version().await;
        let mut options = HttpOptions { replica, ..options() };
        options.auth.cache_seconds = cache_seconds;
        let process = scene.function(options).await;
        let mut lines =
            vec![BY_ID.to_owned(), FIRST.to_owned(), LATEST.to_owned(), posting("/subjects/s?deleted=true", 1)];
        lines.push("GET /associations/resources/-/topic".to_owned());
        lines.extend((!replica).then(|| posting("/subjects/new/versions", 2)));
        let mut bodies = Vec::new();
        for line in &lines {
            bodies.push(must(&process, CLIENT, line).await.into_body());
        }
        let check = posting("/compatibility/subjects/s/versions", 3);
        must(&process, CLIENT, &check).await;
        sleep(Duration::from_hours(2)).await;
        scene.network.set(failing);
        for (line, body) in lines.iter().zip(bodies) {
            let response = ask(&process, CLIENT, line).await;
            assert_eq!(response.body(), &body, "{line}");
            assert!(response.headers()["age"].to_str().unwrap().starts_with("720"));
        }
        assert_eq!(ask(&process, CLIENT, &check).await.status(), 503);
        for unconfirmed in [OWNER, TestKey::new(2, 9), TestKey::new(9, 9)] {
            assert_eq!(ask(&process, unconfirmed, BY_ID).await.status(), 503);
        }
        assert_eq!(text(&must(&process, CLIENT, "GET /ready").await), r#"{"status":"degraded"}"#);
        sleep(Duration::from_hours(1)).await;
        for line in [BY_ID, "GET /ready"] {
            assert_eq!(ask(&process, CLIENT, line).await.status(), 503);
        }
        scene.network.set(Failing::Not);
        sleep(2 * SECOND).await;
        must(&process, CLIENT, BY_ID).await;
    }
}

#[tokio::test(start_paused = true)]
async fn everything_else_fails_fast() {
    for failing in OUTAGES {
        let scene = with_version().await;
        let process = scene.server(options()).await;
        scene.network.set(failing);
        let began = Instant::now();
        let response = ask(&process, CLIENT, BY_ID).await;
        assert!(began.elapsed() < 3 * SECOND && scene.network.calls() <= 10, "{failing:?}: {}", scene.network.calls());
        assert!(
            response.status() == 503
                && response.headers().contains_key("retry-after")
                && text(&response).contains("table schemas")
        );
        scene.network.set(failing);
        for line in [BY_ID, "GET /ready", &register(2)].repeat(100) {
            let began = Instant::now();
            assert_eq!(ask(&process, CLIENT, line).await.status(), 503);
            assert_eq!(began.elapsed(), Duration::ZERO);
            sleep(SECOND / 10).await;
        }
        assert!((29..=31).contains(&scene.network.calls()), "{failing:?}");
        scene.network.set(Failing::Not);
        sleep(2 * SECOND).await;
        must(&process, CLIENT, &register(2)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn the_table_is_not_down_while_other_calls_succeed() {
    let scene = with_version().await;
    let process = scene.function(options()).await;
    for (mark, operation) in [(2, Operation::Batch), (3, Operation::Commit)] {
        scene.network.set(Failing::ThrottlesOnly(operation));
        let relief = async {
            sleep(10 * SECOND).await;
            scene.network.set(Failing::Not);
        };
        let line = register(mark);
        tokio::join!(must(&process, CLIENT, &line), relief);
    }
    scene.network.set(Failing::LosesOnly(Operation::Commit));
    let response = ask(&process, CLIENT, &register(4)).await;
    assert!(response.status() == 503 && text(&response).contains("safe to repeat"), "{response:?}");
    assert!(text(&must(&process, CLIENT, &register(4)).await).contains(r#""version":4"#));
}

#[tokio::test(start_paused = true)]
async fn an_overloaded_table_only_costs_time() {
    let scene = with_version().await;
    let (function, server) = (scene.function(options()).await, scene.server(options()).await);
    for (process, calls) in [(&function, 24), (&server, 2), (&server, 24)] {
        scene.network.set(Failing::ThrottlesFirst(calls));
        assert!(!is_stale(&must(process, CLIENT, FIRST).await));
    }
}

#[tokio::test(start_paused = true)]
async fn only_throttling_after_an_overload_or_in_a_function_delays_the_verdict() {
    for failing in OUTAGES {
        for (is_function, pause, is_patient) in [(true, 20, true), (false, 0, true), (false, 20, false)] {
            let scene = with_version().await;
            let process = if is_function { scene.function(options()).await } else { scene.server(options()).await };
            scene.network.set(Failing::ThrottlesFirst(2));
            must(&process, CLIENT, BY_ID).await;
            sleep(pause * SECOND).await;
            scene.network.set(failing);
            let began = Instant::now();
            assert!(is_stale(&ask(&process, CLIENT, BY_ID).await));
            let seconds = if is_patient && failing == Failing::Throttles { 6..7 } else { 0..3 };
            assert!(seconds.contains(&began.elapsed().as_secs()), "{failing:?}: {:?}", began.elapsed());
        }
    }
}

#[tokio::test(start_paused = true)]
async fn what_the_process_has_written_or_read_of_a_change_is_not_served() {
    let revoke = format!("DELETE /x/keys/{}", CLIENT.id);
    let purge = ["DELETE /subjects/s", "DELETE /subjects/s?permanent=true"];
    let cases: [(&[&str], &str, [u16; 3]); 10] = [
        (&[r#"PUT /config/s {"compatibility":"FULL"}"#], "GET /config/s", [200; 3]),
        (&[r#"PUT /subjects/s/versions/1/state {"state":"DISABLED"}"#], "GET /subjects/s/versions/1/state", [503; 3]),
        (&["DELETE /subjects/s"], "GET /subjects", [503; 3]),
        (&[&revoke], "GET /x/keys", [503; 3]),
        (&[&register(2)], "GET /subjects/s/versions", [200, 200, 503]),
        (&["DELETE /subjects/s/versions/1"], "GET /subjects/s/versions", [503; 3]),
        (&purge, "GET /schemas/ids/1/schema", [503; 3]),
        (&[r#"PUT /config/s {"alias":"t"}"#], "GET /config/s", [503; 3]),
        (&[&revoke], "GET /subjects", [503; 3]),
        (&[r#"POST /x/keys {"principal":"new","roles":["viewer"]}"#], "GET /subjects", [200; 3]),
    ];
    for (changes, look, statuses) in cases {
        for is_own in [true, false] {
            let scene = with_version().await;
            let process = scene.function(options()).await;
            for line in [BY_ID, FIRST, LATEST] {
                must(&process, CLIENT, line).await;
            }
            for change in changes {
                must(if is_own { &process } else { &scene.other }, OWNER, change).await;
            }
            if !is_own {
                ask(&process, if look.contains("/x/") { OWNER } else { CLIENT }, look).await;
            }
            scene.network.set(Failing::Errors);
            for (line, status) in [BY_ID, FIRST, LATEST].into_iter().zip(statuses) {
                assert_eq!(
                    ask(&process, CLIENT, line).await.status(),
                    status,
                    "{line} after {changes:?}, own: {is_own}"
                );
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_expired_key_and_a_setting_of_zero_get_nothing() {
    let scene = with_version().await;
    let brief = TestKey::new(3, 3);
    let mut item = brief.item(&["viewer"]);
    item.expires = Some(scene.other.registry().store().runtime().now_millis() + 10_000);
    scene.other.registry().create_key(&item).await.unwrap();
    let mut off = options();
    off.response_cache.outage = Duration::ZERO;
    let (process, off) = (scene.server(options()).await, scene.server(off).await);
    must(&process, brief, BY_ID).await;
    must(&off, brief, BY_ID).await;
    scene.network.set(Failing::Errors);
    assert!(is_stale(&ask(&process, brief, BY_ID).await));
    for line in [BY_ID, "GET /ready"] {
        assert_eq!(ask(&off, brief, line).await.status(), 503);
    }
    sleep(10 * SECOND).await;
    assert_eq!(ask(&process, brief, BY_ID).await.status(), 503);
}

#[tokio::test(start_paused = true)]
async fn a_new_instance_needs_two_round_trips_for_an_id_and_one_for_a_registration() {
    let later = TestKey::new(3, 3);
    for (key, line, trips) in
        [(CLIENT, BY_ID, 2), (CLIENT, &register(1), 1), (later, BY_ID, 3), (later, &register(1), 2)]
    {
        let scene = with_version().await;
        let process = scene.function(options()).await;
        scene.other.registry().create_key(&later.item(&["developer"])).await.unwrap();
        let began = Instant::now();
        must(&process, key, line).await;
        assert_eq!(began.elapsed(), trips * ROUND_TRIP, "{line}");
    }
    let scene = with_version().await;
    let process = scene.function(options()).await;
    must(&scene.other, OWNER, &format!("DELETE /x/keys/{}", CLIENT.id)).await;
    assert_eq!(ask(&process, CLIENT, &register(2)).await.status(), 401);
}

#[tokio::test(start_paused = true)]
async fn its_own_delete_of_a_version_leaves_the_others() {
    let scene = with_version().await;
    let process = scene.function(options()).await;
    let lines = [register(2), "GET /schemas/ids/2".to_owned(), BY_ID.to_owned(), register(1)];
    for line in lines.iter().map(String::as_str).chain(["DELETE /subjects/s/versions/2", "GET /subjects/s/versions"]) {
        must(&process, OWNER, line).await;
    }
    scene.network.set(Failing::Errors);
    for (line, status) in lines.iter().zip([503, 503, 200, 200]) {
        assert_eq!(ask(&process, OWNER, line).await.status(), status, "{line}");
    }
}

#[tokio::test(start_paused = true)]
async fn denied_access_is_no_outage_and_is_logged_at_a_limited_rate() {
    let scene = with_version().await;
    let process = scene.server(options()).await;
    must(&process, CLIENT, BY_ID).await;
    scene.network.set(Failing::Denied);
    log::take();
    for _ in 0..50 {
        assert_eq!(ask(&process, CLIENT, BY_ID).await.status(), 500);
    }
    assert_eq!(log::take().matches("denied").count(), 5);
    sleep(SECOND).await;
    ask(&process, CLIENT, BY_ID).await;
    assert!(log::take().contains("45 similar failures"));
}

#[tokio::test(start_paused = true)]
async fn a_function_that_is_frozen_while_it_probes_does_not_trust_those_probes() {
    for failing in OUTAGES {
        for millis in (100..3_000).step_by(400) {
            let scene = with_version().await;
            let process = scene.function(options()).await;
            must(&process, CLIENT, BY_ID).await;
            scene.network.set(failing);
            drop(tokio::time::timeout(Duration::from_millis(millis), ask(&process, CLIENT, BY_ID)).await);
            // The first call after the pause fails once more, and so resumes the probing.
            scene.network.set(Failing::Not);
            *scene.table.dead.lock().unwrap() = vec![ROUND_TRIP; 20];
            sleep(60 * SECOND).await;
            must(&process, CLIENT, BY_ID).await;
        }
    }
}
