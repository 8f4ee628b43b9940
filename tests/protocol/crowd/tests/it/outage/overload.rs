//! Overload slows a server down, and does nothing else (`docs/internals/storage.md#calls-of-the-table`).

use super::*;
use futures_util::FutureExt;
use futures_util::future::join_all;
use registrar_harness::is_long_run;
use registrar_store::MAX_CALLS_IN_FLIGHT;

const READ: &str = "GET /subjects/a/versions";
/// The server manages 50 calls a second.
const SLOW_PROCESS: Duration = Duration::from_millis(20);

async fn server_with_a_subject() -> (Scene, HttpService) {
    let scene = Scene::new(1).await;
    let server = scene.server(HttpOptions { response_cache: ResponseCacheOptions::default(), ..options() }).await;
    must(&server, OWNER, &posting("/subjects/a/versions", 1)).await;
    (scene, server)
}

/// Sends `rate` reads a second for 50 seconds, and returns how many succeed in the last 10 of them.
async fn good_responses_at(rate: u32) -> usize {
    let (scene, server) = server_with_a_subject().await;
    scene.table.slowness.lock().unwrap().process = SLOW_PROCESS;
    let start = Instant::now();

    let mut clients = Vec::new();
    while start.elapsed() < 50 * SECOND {
        let server = server.clone();
        let sent = start.elapsed();
        clients.push(tokio::spawn(async move { (sent, ask_server(&server, OWNER, READ).await, start.elapsed()) }));
        sleep(SECOND / rate).await;
    }
    assert_eq!(ask_server(&server, OWNER, "GET /live").now_or_never().unwrap().status(), 200);
    assert_eq!(text(&ask_server(&server, OWNER, "GET /ready").await), r#"{"status":"UP"}"#);

    let results = join_all(clients).await.into_iter().map(Result::unwrap);
    let (good, refused): (Vec<_>, Vec<_>) = results.partition(|(_, response, _)| response.status() == 200);
    assert!(!refused.is_empty());
    for (sent, response, ended) in refused {
        assert!(response.status() == 503 && response.headers().contains_key("retry-after"), "{response:?}");
        assert!(text(&response).contains("overloaded"), "{response:?}");
        // The server first has to measure its rate.
        assert!(sent < 25 * SECOND || ended == sent, "sent at {sent:?}, and refused at {ended:?}");
    }
    assert!(scene.table.usage.lock().unwrap().opened_connections <= MAX_CALLS_IN_FLIGHT);
    good.iter().filter(|(.., ended)| (40 * SECOND..50 * SECOND).contains(ended)).count()
}

#[tokio::test(start_paused = true)]
async fn the_rate_of_good_responses_stays_level_and_the_others_are_refused_at_once() {
    let (scene, server) = server_with_a_subject().await;
    scene.network.set(Failing::Not);
    must(&server, OWNER, READ).await;
    let capacity = 500 / scene.network.calls();

    for rate in if is_long_run() { vec![100, 250, 1_000] } else { vec![100] } {
        let good = good_responses_at(rate).await;
        assert!(good * 10 >= capacity * 9, "{good} of {capacity} at {rate} a second");
    }
}

#[tokio::test(start_paused = true)]
async fn an_outage_also_ends_the_requests_in_the_queue_within_three_seconds() {
    let (scene, server) = server_with_a_subject().await;
    scene.network.set(Failing::Hangs);
    let start = Instant::now();
    for response in join_all((0..500).map(|_| ask_server(&server, OWNER, READ))).await {
        assert!(text(&response).contains("unavailable"), "{response:?}");
    }
    assert!(start.elapsed() < 3 * SECOND);
}

#[tokio::test(start_paused = true)]
async fn requests_that_nobody_polls_lose_their_slots() {
    let (_scene, server) = server_with_a_subject().await;
    let mut parked: Vec<_> = (0..MAX_CALLS_IN_FLIGHT).map(|_| Box::pin(ask(&server, OWNER, READ))).collect();
    assert!(parked.iter_mut().all(|request| request.now_or_never().is_none()));
    assert!(server.registry().store().is_saturated());
    assert_eq!(ask_server(&server, OWNER, READ).await.status(), 200);
}

#[tokio::test(start_paused = true)]
async fn writes_that_hang_fail_no_read() {
    let (scene, server) = server_with_a_subject().await;
    scene.network.set(Failing::HangsOnly(Operation::Commit));
    for number in 0..MAX_CALLS_IN_FLIGHT {
        let server = server.clone();
        let line = posting(&format!("/subjects/s{number}/versions"), number);
        tokio::spawn(async move { ask_server(&server, OWNER, &line).await });
    }

    for _ in 0..10 {
        sleep(SECOND).await;
        let start = Instant::now();
        assert_eq!(ask_server(&server, OWNER, READ).await.status(), 200);
        assert!(start.elapsed() < 3 * SECOND);
    }
}
