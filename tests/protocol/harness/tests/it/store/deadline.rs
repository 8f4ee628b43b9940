//! The time of a request: waiting counts, computing does not.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use aws_smithy_async::time::{SharedTimeSource, TimeSource};
use registrar_harness::schemas::subject;
use registrar_harness::{TestTable, instant_runtime};
use registrar_store::{Deadline, Runtime, StoreError, TimeLimit};

/// A clock that moves only by hand.
#[derive(Clone, Debug, Default)]
struct HandClock(Arc<AtomicU64>);

impl HandClock {
    fn pass(&self, seconds: u64) {
        self.0.fetch_add(seconds, Ordering::Relaxed);
    }
}

impl TimeSource for HandClock {
    fn now(&self) -> SystemTime {
        UNIX_EPOCH + Duration::from_hours(473_352) + Duration::from_secs(self.0.load(Ordering::Relaxed))
    }
}

async fn a_request_may_compute_for_longer_than_its_deadline(table: TestTable) {
    let clock = HandClock::default();
    let at = table.registry(Runtime { clock: SharedTimeSource::new(clock.clone()), ..instant_runtime(1) }).await;
    let second = Duration::from_secs(1);
    let in_server = at.store.for_request(&Deadline::new(TimeLimit::Within(second)));
    let in_function = at.store.for_request(&Deadline::new(TimeLimit::Until(clock.now() + second)));
    for request in [&in_server, &in_function] {
        request.head(&subject("s")).await.unwrap();
    }
    clock.pass(60);
    in_server.head(&subject("s")).await.unwrap();
    let late = in_function.head(&subject("s")).await;
    assert!(matches!(&late, Err(StoreError::Exhausted(why)) if why.starts_with("no time is left")), "{late:?}");

    // An operation that was overtaken does not start again: otherwise it could compute for ever.
    let overtaken = in_server.retry_budget().conflict("compare").await.unwrap_err();
    assert!(overtaken.to_string().contains("conflicts with other writes"), "{overtaken}");
    assert!(in_server.retry_budget().transient("throttled").await.is_ok());
}

registrar_harness::over_every_table!(a_request_may_compute_for_longer_than_its_deadline);
