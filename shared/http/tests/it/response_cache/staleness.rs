//! Tests the limit on how stale a cached response may be.

use registrar_harness::TestTable;
use std::time::Duration;

use crate::response_cache::{BY_ID, CHECK, CLIENT, LATEST, LOOKUP, REGISTER, REGISTER_NEXT, Scene, options};

const BOUND: Duration = Duration::from_secs(30);

async fn bounded(table: TestTable) -> Scene {
    let mut options = options();
    options.response_cache.staleness = BOUND;
    Scene::new(table, options).await
}

async fn a_read_makes_no_call_within_the_bound_and_one_after_it(table: TestTable) {
    for line in [BY_ID, LATEST, LOOKUP, CHECK] {
        let scene = bounded(table).await;
        scene.ask(line).await;
        assert_eq!(scene.counted(line).await.1, 0, "{line}");
        // The first response was read before its epoch had settled, so it cannot be confirmed.
        scene.clock.advance(BOUND);
        scene.ask(line).await;
        scene.clock.advance(BOUND);
        assert_eq!([scene.counted(line).await.1, scene.counted(line).await.1], [1, 0], "{line}");
    }
}

async fn a_change_is_seen_once_the_bound_has_passed(table: TestTable) {
    let revoke = format!("DELETE /x/keys/{}", CLIENT.id);
    for (line, change) in [(BY_ID, "DELETE /subjects/s"), (LATEST, REGISTER_NEXT), (BY_ID, &revoke)] {
        let scene = bounded(table).await;
        for _ in 0..3 {
            scene.clock.advance(BOUND);
            scene.ask(line).await;
        }
        let before = scene.ask(line).await;
        scene.change(change).await;
        scene.clock.advance(BOUND / 2);
        assert_eq!(scene.ask(line).await.body(), before.body(), "{change}");
        scene.clock.advance(BOUND / 2);
        assert_ne!(scene.ask(line).await.body(), before.body(), "{change}");
    }
}

async fn writes_and_not_found_are_always_current(table: TestTable) {
    let scene = bounded(table).await;
    for line in ["GET /schemas/ids/2", "GET /subjects/s/versions/2"] {
        assert_eq!(scene.warm(line).await.status(), 404);
    }
    scene.change(REGISTER_NEXT).await;
    for line in ["GET /schemas/ids/2", "GET /subjects/s/versions/2"] {
        assert_eq!(scene.ask(line).await.status(), 200);
    }
    scene.warm(REGISTER).await;
    assert_eq!(scene.counted(REGISTER).await.1, 1);
    scene.change(&format!("DELETE /x/keys/{}", CLIENT.id)).await;
    assert_eq!(scene.ask(REGISTER).await.status(), 401);
}

registrar_harness::over_every_table!(
    a_read_makes_no_call_within_the_bound_and_one_after_it,
    a_change_is_seen_once_the_bound_has_passed,
    writes_and_not_found_are_always_current
);
