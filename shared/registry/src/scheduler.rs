//! The interface through which a request waits for its turn before CPU-heavy work, such as parsing a large schema.
//!
//! Everything in this crate computes on the thread that it is called on. A server that answers many requests on few
//! threads has to know before a request computes for long. A function answers one request at a time and need not know.

use crate::Registry;
use registrar_model::SchemaContent;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::pin::Pin;

/// The size in bytes up to which a schema's text takes only some milliseconds of work. It is the default of
/// [`crate::Settings::long_work_bytes`].
pub const LIGHT_BYTES: usize = registrar_settings::declared::REGISTRAR_LONG_WORK_BYTES.kind.default;

/// The size in bytes up to which a schema's parsed form is small enough for several requests to hold one each.
pub const MODERATE_BYTES: usize = 256 << 10;

/// How many steps, the units in which checks of schemas count their work, take about as long as the work on
/// [`LIGHT_BYTES`] of text.
const LIGHT_STEPS: u64 = 20_000;

/// Decides when and on which of a server's threads a request may do long work, such as parsing a large schema. The
/// futures that it returns may be polled through any combinator.
pub trait Scheduler: Send + Sync + fmt::Debug {
    /// Completes when the request may start long work. `held` is about how many bytes the request holds until then;
    /// `usize::MAX` if that is unknown.
    fn admit(&self, held: usize) -> Pin<Box<dyn Future<Output = ()> + Send>>;

    /// Completes when the request may make a list, a search or a web UI page. These wait for the table many times, so
    /// no serializer should queue behind them.
    fn admit_browsing(&self) -> Pin<Box<dyn Future<Output = ()> + Send>> {
        self.admit(usize::MAX)
    }

    /// Gives up the request's turn at long computations, and completes when it no longer blocks another request's.
    fn leave(&self) -> Pin<Box<dyn Future<Output = ()> + Send>>;
}

impl Registry {
    /// Waits until the scheduler lets the request start CPU-heavy work, if `bytes` exceeds `long_work_bytes`. Call it
    /// before working on a text of that size.
    pub async fn admit(&self, bytes: usize) {
        if bytes > self.settings.long_work_bytes {
            self.admit_holding(bytes).await;
        }
    }

    /// Waits for the scheduler if a schema's text and `more` bytes of other texts together exceed `long_work_bytes`.
    /// The memory that it reports to the scheduler includes the schema's metadata and rules, which may be most of it.
    pub(crate) async fn admit_content(&self, content: &SchemaContent, more: usize) {
        if content.text.len() + more > self.settings.long_work_bytes {
            self.admit_holding(more + content_bytes(content)).await;
        }
    }

    /// Returns how much work, in steps, a compatibility check or content rule may do without waiting for the scheduler.
    /// There is no limit without a scheduler, or if it has already admitted the request for a schema of `bytes`.
    pub(crate) fn light_steps(&self, bytes: usize) -> u64 {
        if self.scheduler.is_none() || bytes > self.settings.long_work_bytes {
            return u64::MAX;
        }
        LIGHT_STEPS.saturating_mul(self.settings.long_work_bytes as u64) / LIGHT_BYTES as u64
    }

    /// Waits until the scheduler lets the request start CPU-heavy work, when a check turns out to be long although its
    /// texts are short. The request must have called [`Registry::admit`] for those texts.
    pub(crate) async fn admit_long(&self) {
        self.admit_holding(LIGHT_BYTES).await;
    }

    /// Waits until the scheduler lets the request build a list, a search or a web UI page. Call it early, since a read
    /// request that has to queue here drops what it has read, and starts again.
    pub async fn admit_browsing(&self) {
        if let Some(scheduler) = &self.scheduler {
            self.store.untimed(scheduler.admit_browsing()).await;
        }
    }

    /// Waits until the request, which holds about `held` bytes, may start long work.
    pub(crate) async fn admit_holding(&self, held: usize) {
        if let Some(scheduler) = &self.scheduler {
            self.store.untimed(scheduler.admit(held)).await;
        }
    }

    /// Gives up this request's turn at long computations. Call it before waiting for another request, which may need
    /// that turn to finish.
    pub(crate) async fn leave_long_work(&self) {
        if let Some(scheduler) = &self.scheduler {
            self.store.untimed(scheduler.leave()).await;
        }
    }
}

/// Estimates the bytes that a schema takes in memory, with its references, metadata and rules.
pub(crate) fn content_bytes(content: &SchemaContent) -> usize {
    let mut weight = ContentWeight(0);
    content.hash(&mut weight);
    weight.0
}

/// A hasher that adds up an estimate of a value's memory. A derived `Hash` visits every text and number of the value.
struct ContentWeight(usize);

impl Hasher for ContentWeight {
    fn write(&mut self, bytes: &[u8]) {
        self.0 += bytes.len() + size_of::<String>();
    }

    fn finish(&self) -> u64 {
        self.0 as u64
    }
}
