//! Tests, with a simulated clock, that a Lambda invocation waits for the deliveries that are still running at its end.

use super::*;
use futures_util::future::BoxFuture;
use registrar_harness::{TestTable, instant_runtime};
use std::sync::OnceLock;

/// A consumer that always asks to be called again in a second, and takes seven seconds to finish its background work.
#[derive(Default)]
struct Busy {
    finished: OnceLock<(Instant, Instant)>,
}

impl Consumer for Busy {
    fn name(&self) -> String {
        "busy".to_owned()
    }

    fn step<'a>(&'a self, _: &'a Store) -> BoxFuture<'a, Result<NextPoll, DeliveryError>> {
        assert!(self.finished.get().is_none());
        Box::pin(async { Ok(NextPoll::After(Duration::from_secs(1))) })
    }

    fn finish(&self, deadline: Instant) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            sleep(Duration::from_secs(7)).await;
            self.finished.set((Instant::now(), deadline)).unwrap();
        })
    }
}

#[tokio::test(start_paused = true)]
async fn an_invocation_waits_for_the_work_that_is_running_at_its_end() {
    let table = TestTable::Embedded.registry(instant_runtime(1)).await;
    let busy = Arc::new(Busy::default());
    let end = Instant::now() + Duration::from_secs(70);
    let consumers: [Arc<dyn Consumer>; 1] = [busy.clone()];
    let errors = run_until_idle(table.registry.store(), Sequencer { days: 1 }, &consumers, end).await;
    assert_eq!(errors, BTreeMap::new());
    assert_eq!(busy.finished.get(), Some(&(end + Duration::from_secs(7), end + LAST_STEP)));
}
