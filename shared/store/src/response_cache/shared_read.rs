//! Batches the reads that confirm cached responses: all requests that arrive while one such read is under way share the
//! next one.
//!
//! The read is a future that its requests share, so it goes on as long as one of them waits, and needs no task.

use super::dependencies::CacheDependencies;
use super::observed_epochs::{ObservedEpochs, Shards};
use super::{CacheRule, CacheValidator, lock};
use crate::protocol::retry_budget::NO_RESPONSE;
use crate::subjects::head::REVISION;
use crate::table::attributes::Attributes;
use crate::table::{PrimaryKey, limits};
use crate::{Deadline, Key, Store, StoreError, TimeLimit};
use aws_smithy_async::rt::sleep::AsyncSleep;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, Shared, WeakShared, select, try_join_all};
use registrar_model::Subject;
use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

/// The longest time that a read which confirms cached responses waits for the previous such read. So one slow call does
/// not hold up all requests.
const PATIENCE: Duration = Duration::from_millis(50);
/// The time limit of a read that several requests share to confirm their cached responses. It is longer than any
/// request waits. Each request leaves at its own deadline, and the read ends when the last has left.
const LIMIT: TimeLimit = TimeLimit::Within(Duration::from_hours(1));

type Read = BoxFuture<'static, Result<Arc<ValidationSnapshot>, StoreError>>;

/// The result of one read that checks whether cached responses are still valid: cache epochs and subjects' revisions.
#[derive(Debug)]
pub(super) struct ValidationSnapshot {
    /// A copy of all cache epochs that the process knows, taken right after this read has updated them.
    pub(super) epochs: ObservedEpochs,
    pub(super) heads: BTreeMap<Subject, u64>,
}

/// The running and the next of the shared reads by which a process confirms its cached responses.
#[derive(Debug, Default)]
pub(super) struct Queue {
    /// The shared read that has not begun yet, so that requests can still join it. `shards` and `heads` are what it
    /// will read.
    next: Option<WeakShared<Read>>,
    shards: Shards,
    heads: BTreeSet<Subject>,
    /// The shared read that began last. The next one waits briefly for it to end.
    last: Option<WeakShared<Read>>,
}

impl Store {
    /// Reads the values that show whether a cached response is still valid. Concurrent requests share one such read.
    pub(super) async fn shared_read(
        &self,
        cache_validator: &Arc<CacheValidator>,
        dependencies: &CacheDependencies,
    ) -> Result<Arc<ValidationSnapshot>, StoreError> {
        let read = self.join_read(cache_validator, dependencies);
        self.retry_budget().within(NO_RESPONSE, read).await.map_err(|error| self.add_recent_failure(error))?
    }

    fn join_read(&self, cache_validator: &Arc<CacheValidator>, dependencies: &CacheDependencies) -> Shared<Read> {
        let mut queue = lock(&cache_validator.queue);
        let running = |queue: &Queue| queue.last.as_ref().and_then(WeakShared::upgrade);
        if !cache_validator.obeys(CacheRule::ReadAfterArrival)
            && let Some(running) = running(&queue)
        {
            return running;
        }
        let read = queue.next.as_ref().and_then(WeakShared::upgrade).unwrap_or_else(|| {
            let store = self.for_request(&Deadline::new(LIMIT));
            let read = store.read_after(running(&queue), Arc::clone(cache_validator)).boxed().shared();
            *queue = Queue { next: read.downgrade(), last: queue.last.take(), ..Queue::default() };
            read
        });
        queue.shards = queue.shards.and(dependencies.shards);
        queue.heads.extend(dependencies.heads.iter().map(|(subject, _)| subject.clone()));
        read
    }

    /// Reads the cache epochs and the head revisions that all queued requests need to confirm their cached responses.
    /// It first waits for the `previous` read, at most for `PATIENCE`, and further requests join the queue meanwhile.
    async fn read_after(
        self,
        previous: Option<Shared<Read>>,
        cache_validator: Arc<CacheValidator>,
    ) -> Result<Arc<ValidationSnapshot>, StoreError> {
        if let Some(previous) = previous {
            select(previous, pin!(async { self.runtime().sleep.sleep(PATIENCE).await })).await;
        }

        // Take the queue. A request that arrives from here on joins the next read.
        let Queue { shards, heads, .. } = {
            let mut queue = lock(&cache_validator.queue);
            let last = queue.next.take();
            std::mem::replace(&mut *queue, Queue { last, ..Queue::default() })
        };

        let keys = shards.iter().map(Key::ResponseEpoch).chain(heads.iter().cloned().map(Key::Head));
        let addresses: Vec<PrimaryKey> = keys.map(|key| key.address()).collect();
        let began = self.runtime().now_millis();
        let batches: Vec<_> =
            addresses.chunks(limits::MAX_READS).map(|batch| self.read_addresses(batch, self.consistency())).collect();
        let mut read_results = try_join_all(batches).await?.into_iter().flatten();
        let ended = self.runtime().now_millis();

        // The results are in the order of the keys: first the epochs, then the heads.
        let mut epochs = lock(&cache_validator.epochs);
        for (shard, epoch) in shards.iter().zip(&mut read_results) {
            epochs.note(shard, epoch.into_item().as_ref(), began, ended)?;
        }
        let mut snapshot = ValidationSnapshot { epochs: epochs.clone(), heads: BTreeMap::new() };
        drop(epochs);

        for (subject, head) in heads.into_iter().zip(read_results) {
            let revision = head.into_item().map_or(Ok(0), |head| Attributes::of(&head).count(REVISION))?;
            snapshot.heads.insert(subject, revision);
        }
        Ok(Arc::new(snapshot))
    }
}
