//! Tests that concurrent requests for cached responses share one read of the table.

use aws_smithy_async::rt::sleep::{AsyncSleep, SharedAsyncSleep, Sleep};
use futures_util::FutureExt;
use futures_util::future::join_all;
use registrar_harness::{Clock, Point, TestTable};
use registrar_store::Runtime;
use std::time::Duration;

use crate::response_cache::{BY_ID, LATEST, Scene, options};

/// No time passes, so a read waits for the previous one however long that takes.
#[derive(Debug)]
struct Endless;

impl AsyncSleep for Endless {
    fn sleep(&self, _: Duration) -> Sleep {
        Sleep::new(std::future::pending())
    }
}

async fn patient(table: TestTable) -> Scene {
    let clock = Clock::default();
    let runtime = Runtime { sleep: SharedAsyncSleep::new(Endless), ..clock.runtime(1) };
    Scene::over(table.registry(runtime).await, clock, options()).await
}

async fn requests_that_arrive_during_a_read_share_the_next(table: TestTable) {
    let scene = patient(table).await;
    let right = [scene.warm(BY_ID).await, scene.warm(LATEST).await];
    scene.at.meter.take();
    scene.at.faults.reset();
    let stop = scene.at.faults.stop_at_call(1, Point::Before);
    let mut requests: Vec<_> = (0..64).map(|number| Box::pin(scene.ask([BY_ID, LATEST][number % 2]))).collect();
    assert!(requests.iter_mut().all(|request| request.now_or_never().is_none()));
    stop.release();
    for (answer, right) in join_all(requests).await.iter().zip(right.iter().cycle()) {
        assert_eq!(answer.body(), right.body());
    }
    assert_eq!(scene.at.meter.take().total_calls(), 2);
}

async fn a_request_does_not_share_a_read_that_began_before_it(table: TestTable) {
    let scene = patient(table).await;
    scene.warm(LATEST).await;
    scene.at.faults.reset();
    let mut stop = scene.at.faults.stop_at_call(1, Point::After);
    let late = async {
        stop.reached().await;
        scene.change("DELETE /subjects/s").await;
        tokio::join!(biased; scene.ask(LATEST), async { stop.release() }).0
    };
    let (early, late) = tokio::join!(scene.ask(LATEST), late);
    assert_eq!([early.status(), late.status()], [200, 404]);
}

async fn a_read_that_never_ends_or_is_given_up_holds_up_no_other(table: TestTable) {
    let scene = Scene::new(table, options()).await;
    scene.warm(BY_ID).await;
    for is_given_up in [false, true] {
        scene.at.faults.reset();
        let mut stop = scene.at.faults.stop_at_call(1, Point::Before);
        let mut stuck = Box::pin(scene.ask(BY_ID));
        tokio::select! {
            answer = &mut stuck => panic!("{answer:?}"),
            () = stop.reached() => {}
        }
        let stuck = (!is_given_up).then_some(stuck);
        assert_eq!(scene.ask(BY_ID).await.status(), 200);
        assert!(stuck.and_then(FutureExt::now_or_never).is_none());
    }
}

registrar_harness::over_every_table!(
    requests_that_arrive_during_a_read_share_the_next,
    a_request_does_not_share_a_read_that_began_before_it,
    a_read_that_never_ends_or_is_given_up_holds_up_no_other
);
