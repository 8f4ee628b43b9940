//! What lets a process keep answers, and prove them with one small read (`docs/internals/response-cache.md`).
//!
//! Writers raise the `epochs`. A process notes what it has seen of them in its `sightings`. The `trace` of a request turns its reads
//! into the `grounds` of its answer, which a `shared_read` confirms for later requests.

pub(crate) mod epochs;
mod grounds;
mod shared_read;
mod sightings;
mod trace;

pub use grounds::Grounds;
pub(crate) use sightings::{Moment, ReadAt};
pub use trace::AnswerKind;
pub(crate) use trace::Trace;

use crate::{ByteCache, Store};
use registrar_model::Subject;
use shared_read::Queue;
use sightings::Sightings;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

/// How long an epoch or a head must have been known before the reads of an answer that rests on it. The items of a transaction
/// need not become visible together, so a new epoch can be read beside an old row.
pub const SETTLING: Duration = Duration::from_secs(2);
/// No answer is used for longer, however often it is confirmed.
pub const ANSWER_LIFETIME: Duration = Duration::from_mins(5);
/// For some ten thousand subjects.
const HEADS_BYTES: usize = 4 << 20;

/// The rules by name, so that the explorer of races can leave each out and see a stale answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeepRule {
    /// An answer is kept only under epochs that were seen [`SETTLING`] before its reads.
    EpochSettled,
    /// The same holds for the heads under an answer about a content.
    HeadSettled,
    /// An answer that a registration can change is confirmed by the heads, too.
    HeadUnchanged,
    /// A request shares only a read that begins after it has arrived.
    ReadAfterArrival,
}

/// What one process knows about the truth of its kept answers.
#[derive(Debug)]
pub(crate) struct Keeper {
    /// How old the last confirmation of an answer may be; zero if each request needs its own.
    staleness: Duration,
    dropped: Option<KeepRule>,
    epochs: Mutex<Sightings>,
    /// The revision of each head, and since when it is known, in milliseconds.
    heads: ByteCache<Subject, (u64, u64)>,
    queue: Mutex<Queue>,
}

impl Keeper {
    fn obeys(&self, rule: KeepRule) -> bool {
        self.dropped != Some(rule)
    }
}

impl Store {
    /// The same table for a process that keeps answers. `dropped` is only for tests that show the purpose of a rule.
    #[must_use]
    pub fn keeping_answers(mut self, staleness: Duration, dropped: Option<KeepRule>) -> Self {
        let (epochs, queue) = Default::default();
        let keeper = Keeper { staleness, dropped, epochs, heads: ByteCache::new(HEADS_BYTES), queue };
        Arc::make_mut(&mut self.shared).keeper = Some(Arc::new(keeper));
        self
    }
}

/// No value behind these locks is left half changed by a panic.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Whether `then` is less than `span` before `now`. Not if the clock was set back.
fn is_within(span: Duration, then: u64, now: u64) -> bool {
    now.checked_sub(then).is_some_and(|age| Duration::from_millis(age) < span)
}

fn has_settled(since: u64, now: u64) -> bool {
    Duration::from_millis(now.saturating_sub(since)) >= SETTLING
}
