//! Tests that a request moves to the threads for long computations and back, and never deadlocks, however its futures
//! are polled.

use super::*;
use futures_util::future::{join, join_all};
use futures_util::{StreamExt, stream};
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::Duration;
use tokio::sync::oneshot;

const LARGE: usize = MODERATE_BYTES + 1;

async fn all_moderate_places(places: &Arc<Semaphore>) -> OwnedSemaphorePermit {
    Arc::clone(places).acquire_many_owned(MODERATE_PLACES.try_into().unwrap()).await.unwrap()
}

fn thread_name() -> String {
    std::thread::current().name().unwrap_or_default().to_owned()
}

#[tokio::test]
async fn a_request_moves_when_it_asks_to() {
    let threads = LongWork::new(&ConnectionLimits { heavy_threads: 1, ..ConnectionLimits::default() }, 0).unwrap();
    let (before, at_first) = oneshot::channel();
    let (after, at_last) = oneshot::channel();
    let work = async move {
        before.send(thread_name()).unwrap();
        futures(&ThreadScheduler).await;
        // Already on a heavy thread: ready at once.
        ThreadScheduler.admit(1).await;
        after.send(thread_name()).unwrap();
        std::future::pending().await
    };
    let run = threads.run(Box::pin(work), None, true);
    tokio::select! {
        _ = run => panic!("it does not end"),
        name = at_last => assert_eq!(name.unwrap(), "heavy"),
    }
    assert_ne!(at_first.await.unwrap(), "heavy");
    // The future is dropped here, and its place is free again.
    let place = all_moderate_places(&threads.moderate_bodies).await;
    assert_eq!(place.num_permits(), MODERATE_PLACES);
    assert_eq!(threads.running.available_permits(), ConnectionLimits::default().max_running);
}

/// Asks the scheduler twice at the same time, as the concurrent reads of one request do.
async fn futures(threads: &ThreadScheduler) {
    tokio::join!(threads.admit(1), threads.admit(1));
}

#[tokio::test]
async fn a_request_that_waits_for_another_leaves_its_place() {
    let threads = LongWork::new(&ConnectionLimits { heavy_threads: 1, ..ConnectionLimits::default() }, 0).unwrap();
    let (done, first_done) = oneshot::channel();
    let (parsed, second_parsed) = oneshot::channel();
    // The second request has the only place, and waits for the first request, which needs that place.
    let first: Work = Box::pin(async move {
        second_parsed.await.unwrap();
        ThreadScheduler.admit(LARGE).await;
        done.send(thread_name()).unwrap();
        Response::default()
    });
    let second: Work = Box::pin(async move {
        ThreadScheduler.admit(LARGE).await;
        parsed.send(()).unwrap();
        ThreadScheduler.leave().await;
        assert_eq!(first_done.await.unwrap(), "heavy");
        assert_ne!(thread_name(), "heavy");
        ThreadScheduler.admit(1).await;
        assert_eq!(thread_name(), "heavy");
        Response::default()
    });
    let (first, second) = tokio::join!(threads.run(first, None, true), threads.run(second, None, true));
    assert!(first.is_some() && second.is_some());
}

#[tokio::test]
async fn a_restarted_request_holds_nothing_while_it_waits() {
    let threads = LongWork::new(&ConnectionLimits { heavy_threads: 1, ..ConnectionLimits::default() }, 0).unwrap();
    let place = all_moderate_places(&threads.moderate_reads).await;
    let held = Arc::new(());
    let (holder, seen) = (Arc::clone(&held), Arc::clone(&held));
    let first: Work = Box::pin(async move {
        ThreadScheduler.admit(1).await;
        drop(holder);
        panic!("it is restarted");
    });
    let restarted: Work = Box::pin(async move {
        assert_eq!(thread_name(), "heavy");
        Response::default()
    });
    let run = threads.run(first, Some(restarted), false);
    let watch = async move {
        while Arc::strong_count(&seen) > 2 {
            tokio::task::yield_now().await;
        }
        drop(place);
    };
    let (answer, ()) = tokio::join!(run, watch);
    assert!(answer.is_some() && Arc::strong_count(&held) == 1);
}

#[tokio::test]
async fn a_read_is_restarted_only_if_it_waits_without_room() {
    let threads = LongWork::new(&ConnectionLimits { heavy_threads: 1, ..ConnectionLimits::default() }, 100).unwrap();
    let is_restarted = async |held| {
        let first: Work = Box::pin(async move {
            ThreadScheduler.admit(held).await;
            Response::default()
        });
        let again: Work = Box::pin(async { Response::builder().status(205).body(Full::default()).unwrap() });
        threads.run(first, Some(again), false).await.unwrap().status() == 205
    };
    assert!(!is_restarted(usize::MAX).await, "a place is free");
    let place = all_moderate_places(&threads.moderate_reads).await;
    let queued = tokio::join!(is_restarted(60), is_restarted(41), is_restarted(40), async { drop(place) });
    assert_eq!(queued, (false, true, false, ()));
    assert_eq!(threads.read_bytes.available_permits(), 100);
}

/// Runs `work` as a request, and fails instead of hanging.
async fn answered(work: impl Future<Output = ()> + Send + 'static) {
    let threads = LongWork::new(&ConnectionLimits { heavy_threads: 1, ..ConnectionLimits::default() }, 0).unwrap();
    let work = Box::pin(async {
        work.await;
        Response::default()
    });
    let answer = tokio::time::timeout(Duration::from_mins(1), threads.run(work, None, true)).await;
    assert!(answer.expect("the request hangs").is_some());
}

async fn there_and_back(_: usize) {
    ThreadScheduler.admit(1).await;
    assert_eq!(thread_name(), "heavy");
    ThreadScheduler.leave().await;
    assert_ne!(thread_name(), "heavy");
}

#[tokio::test]
async fn parts_move_under_combinators_that_poll_only_what_was_woken() {
    let parts = || (0..100).map(there_and_back);
    answered(stream::iter(parts()).buffered(8).collect()).await;
    answered(stream::iter(parts()).buffer_unordered(50).collect()).await;
    answered(async move { assert_eq!(join_all(parts()).await.len(), 100) }).await;
}

#[tokio::test]
async fn parts_that_want_different_threads_all_end() {
    answered(async {
        join(ThreadScheduler.admit(1), ThreadScheduler.leave()).await;
        join(ThreadScheduler.leave(), there_and_back(0)).await;
    })
    .await;
}

#[test]
fn work_outside_of_a_request_goes_on_where_it_is() {
    use futures_util::FutureExt;
    assert_eq!(ThreadScheduler.admit(usize::MAX).now_or_never(), Some(()));
}

/// Runs a request that passes through these lanes, and then does the `rest`.
async fn through(
    threads: &LongWork,
    lanes: Vec<Lane>,
    has_body: bool,
    rest: impl Future<Output = ()> + Send + 'static,
) {
    let work = Box::pin(async move {
        for lane in lanes {
            on(lane, 1).await;
        }
        rest.await;
        Response::default()
    });
    let answer = tokio::time::timeout(Duration::from_mins(1), threads.run(work, None, has_body)).await;
    assert!(answer.expect("the request hangs").is_some());
}

#[tokio::test]
async fn a_serializer_does_not_queue_behind_requests_that_wait_for_the_table() {
    use Lane::{Browsing, Large, Moderate};
    for (others, have_bodies, serializer, has_body) in [
        (vec![Browsing], false, Moderate, false),
        (vec![Browsing], false, Moderate, true),
        (vec![Browsing], false, Large, false),
        (vec![Moderate, Browsing], false, Moderate, false),
        (vec![Moderate, Browsing], true, Moderate, true),
        (vec![Browsing, Large], false, Moderate, true),
        (vec![Moderate, Large], true, Moderate, false),
    ] {
        let threads = LongWork::new(&ConnectionLimits { heavy_threads: 1, ..ConnectionLimits::default() }, 0).unwrap();
        let waiting =
            join_all((0..100).map(|_| through(&threads, others.clone(), have_bodies, std::future::pending())));
        tokio::select! {
            biased;
            _ = waiting => panic!("the table never answers"),
            () = through(&threads, vec![serializer], has_body, async {}) => {}
        }
    }
}

#[tokio::test]
async fn requests_end_in_every_order_of_lanes_and_large_ones_never_overlap() {
    let lanes = [Lane::Light, Lane::Moderate, Lane::Browsing, Lane::Large];
    let threads =
        LongWork::new(&ConnectionLimits { heavy_threads: 1, max_running: 2, ..ConnectionLimits::default() }, 0)
            .unwrap();
    let holders = Arc::new(AtomicUsize::new(0));
    let request = |number: usize| {
        let holders = Arc::clone(&holders);
        let order = vec![lanes[number / 2 % 4], lanes[number / 8 % 4], lanes[number / 32 % 4]];
        through(&threads, order, number % 2 == 1, async move {
            ThreadScheduler.admit(LARGE).await;
            assert_eq!(holders.fetch_add(1, SeqCst), 0);
            tokio::time::sleep(Duration::from_millis(1)).await;
            holders.fetch_sub(1, SeqCst);
        })
    };
    join_all((0..128).map(request)).await;
}
