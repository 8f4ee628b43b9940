//! Lets a process cache responses, and confirm with one small read that they are still valid
//! (`docs/internals/storage.md#the-response-cache`).
//!
//! Writers invalidate responses by replacing random values in the table, the `epochs`. A process remembers the values
//! that it has seen in `observed_epochs`. The `trace` of a request turns its reads into the `dependencies` of its
//! response, which a `shared_read` confirms for later requests. The table's only writer can ask its `write_clock`
//! instead.

mod dependencies;
pub(crate) mod epochs;
mod observed_epochs;
mod shared_read;
mod trace;
mod write_clock;

pub use dependencies::CacheDependencies;
pub(crate) use observed_epochs::{Moment, ReadAt};
pub(crate) use trace::ReadTracker;
pub use trace::ResponseKind;
pub use write_clock::{RunningWrite, WriteClock};

use crate::{ByteCache, Store};
use observed_epochs::ObservedEpochs;
use registrar_model::Subject;
use shared_read::Queue;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// The time that is allowed for all items of a transaction to become visible, which need not happen at once. A value
/// that writers replace to invalidate cached responses can validate a response only if the process saw that value this
/// long before it read the response. Otherwise a new value might have been read beside old data.
pub const SETTLING: Duration = Duration::from_secs(2);
/// The longest time for which a cached response counts as valid, however often it is confirmed.
pub const RESPONSE_LIFETIME: Duration = Duration::from_mins(5);
/// The size in bytes of the cache of subjects' revisions. It holds some tens of thousands of subjects.
const HEADS_BYTES: usize = 4 << 20;

/// The rules that keep cached responses correct. The race tests switch each off, to see that a stale response follows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CacheRule {
    /// A cache epoch, the value that writers replace to invalidate responses, can confirm a response only if the
    /// process had seen it at least [`SETTLING`] before it read that response. Without it, an old row is cached under
    /// the new epoch of a partly visible transaction.
    EpochSettled,
    /// The revisions of subjects can confirm a response about a given schema, such as a lookup, only if the process had
    /// seen them at least `SETTLING` before it read that response. Without it, an old lookup row is cached under the
    /// new head.
    HeadSettled,
    /// A cached response that a registration can change is served only if its subjects' revisions are unchanged.
    /// Without it, a new latest version goes unnoticed.
    HeadUnchanged,
    /// Requests share the read that confirms their cached responses, but none joins a read that is already under way.
    /// Without it, a delete that was just acknowledged is missed.
    ReadAfterArrival,
}

/// The state with which a process decides whether its cached responses are still valid.
#[derive(Debug)]
pub(crate) struct CacheValidator {
    /// For how long after its last confirmation a cached response may be served without a new one. If it is zero, no
    /// stale response is allowed.
    staleness: Duration,
    disabled_rule: Option<CacheRule>,
    epochs: Mutex<ObservedEpochs>,
    /// The last seen revision of each subject, and when this process first saw it, in milliseconds.
    heads: ByteCache<Subject, (u64, u64)>,
    queue: Mutex<Queue>,
}

impl CacheValidator {
    fn obeys(&self, rule: CacheRule) -> bool {
        self.disabled_rule != Some(rule)
    }
}

impl Store {
    /// Returns a handle on the table for a process that caches responses. `staleness` is for how long a confirmed
    /// response may be served without another read. `disabled_rule` is only for tests that show the purpose of a rule.
    #[must_use]
    pub fn with_response_cache(mut self, staleness: Duration, disabled_rule: Option<CacheRule>) -> Self {
        let (epochs, queue) = Default::default();
        let cache_validator =
            CacheValidator { staleness, disabled_rule, epochs, heads: ByteCache::new(HEADS_BYTES), queue };
        Arc::make_mut(&mut self.shared).cache_validator = Some(Arc::new(cache_validator));
        self
    }
}

/// Locks a mutex even if it is poisoned. No panic leaves a value of this module half changed.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Whether the time `then` lies less than `span` before `now`, both in milliseconds. It is false if `then` is later
/// than `now`, as after the clock was set back.
fn is_within(span: Duration, then: u64, now: u64) -> bool {
    now.checked_sub(then).is_some_and(|age| Duration::from_millis(age) < span)
}

fn has_settled(since: u64, now: u64) -> bool {
    Duration::from_millis(now.saturating_sub(since)) >= SETTLING
}
