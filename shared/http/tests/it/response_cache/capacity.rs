//! Tests how many responses fit into the response cache, and which are evicted.

use crate::response_cache::{OWNER, Scene, options, request, send};
use registrar_harness::TestTable;
use registrar_harness::schemas::{record_of, register};
use registrar_store::SETTLING;
use serde_json::json;

/// The cache is so small that it is not split by a random hash, so every run evicts the same entries. It is to 50
/// responses what 48 MB are to 20,000.
const CACHE_BYTES: usize = 120_000;
const SUBJECTS: usize = 70;
/// A lower bound of the bytes that a response to [`latest_versions`] takes in the cache.
const LEAST_ENTRY_BYTES: usize = 1_000;

async fn scene(bytes: usize) -> Scene {
    let mut options = options();
    options.response_cache.bytes = bytes;
    let scene = Scene::new(TestTable::Embedded, options).await;
    for number in 0..SUBJECTS {
        register(&scene.at.registry, &format!("t{number}"), record_of(440, number)).await.unwrap();
    }
    scene
}

/// Requests for responses of about 600 bytes. Each `set` has other keys.
fn latest_versions(set: usize) -> Vec<String> {
    (0..SUBJECTS).map(|number| format!("GET /subjects/t{number}/versions/latest?set={set}")).collect()
}

/// Sends all requests `passes` times, and returns how many the cache answered in the last pass.
async fn count_hits(scene: &Scene, lines: &[String], passes: usize) -> usize {
    let mut hits = 0;
    for _ in 0..passes {
        scene.clock.advance(SETTLING);
        hits = 0;
        for line in lines {
            scene.at.meter.take();
            assert_eq!(send(&scene.keeper, request(OWNER, line)).await.status(), 200, "{line}");
            hits += usize::from(scene.at.meter.take().total_calls() == 1);
        }
    }
    hits
}

#[tokio::test]
async fn small_responses_may_fill_the_cache_and_checks_that_come_once_evict_none() {
    let scene = scene(CACHE_BYTES).await;
    let check = |number| {
        format!("POST /compatibility/subjects/t0/versions/latest {}", json!({"schema": record_of(440, number)}))
    };
    let checks: Vec<_> = (100..500).map(check).collect();
    count_hits(&scene, &checks[..1], 1).await;
    assert_eq!(count_hits(&scene, &checks[1..200], 1).await, 0);
    assert_eq!(count_hits(&scene, &latest_versions(0), 3).await, SUBJECTS);
    assert_eq!(count_hits(&scene, &checks[200..], 1).await, 0);
    assert_eq!(count_hits(&scene, &latest_versions(0), 1).await, SUBJECTS);
    assert_eq!(count_hits(&scene, &checks[399..], 2).await, 1, "a check that comes again is cached");
}

#[tokio::test]
async fn responses_that_nobody_asks_for_make_room_for_new_ones() {
    let scene = scene(CACHE_BYTES).await;
    let earlier = [latest_versions(0), latest_versions(1), latest_versions(2)].concat();
    assert!(count_hits(&scene, &earlier, 3).await < CACHE_BYTES / LEAST_ENTRY_BYTES, "the cache keeps its bound");
    assert_eq!(count_hits(&scene, &latest_versions(3)[..30], 6).await, 30);
}

/// A cache that admits large responses is split by a random hash, so the small ones overfill each of its shards.
#[tokio::test]
async fn large_responses_take_their_room_from_small_ones() {
    const BOUND: usize = 5 * CACHE_BYTES;
    const LARGE_BYTES: usize = 40_000;
    let scene = scene(BOUND).await;
    register(&scene.at.registry, "large", record_of(LARGE_BYTES, 1)).await.unwrap();
    let small: Vec<_> = (0..10).flat_map(latest_versions).collect();
    let large: Vec<_> = (0..6).map(|set| format!("GET /subjects/large/versions/latest?set={set}")).collect();
    let fit_beside_large = (BOUND - large.len() * LARGE_BYTES) / LEAST_ENTRY_BYTES;

    let alone = count_hits(&scene, &small, 3).await;
    assert!(alone > fit_beside_large, "only {alone} small responses are cached before a large one has come");

    assert_eq!(count_hits(&scene, &large, 3).await, large.len());
    let left = count_hits(&scene, &small, 1).await;
    assert!((1..=fit_beside_large).contains(&left), "{left} small responses are cached beside the large ones");
}

#[tokio::test]
async fn a_compressed_copy_takes_room_only_once_it_is_made() {
    const RESPONSES: usize = 20;
    let mut options = options();
    options.gzip = true;
    options.response_cache.bytes = CACHE_BYTES;
    let scene = Scene::new(TestTable::Embedded, options).await;
    // The text hardly compresses, so the responses fit without their copies, and not with them.
    register(&scene.at.registry, "t", record_of(4_000, 1)).await.unwrap();
    let lines: Vec<_> = (0..RESPONSES).map(|set| format!("GET /subjects/t/versions/latest?set={set}")).collect();
    assert_eq!(count_hits(&scene, &lines, 3).await, RESPONSES);

    for line in &lines {
        let (request, body) = request(OWNER, line);
        let response = send(&scene.keeper, (request.header("accept-encoding", "gzip"), body)).await;
        assert_eq!(response.headers()["content-encoding"], "gzip");
    }
    assert!(count_hits(&scene, &lines, 1).await < RESPONSES, "the cache keeps its bound");
}
