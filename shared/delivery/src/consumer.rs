//! `Consumer`, the trait of a background task that reads the registry's feed of changes and acts on it, such as a
//! webhook.

use crate::DeliveryError;
use futures_util::future::BoxFuture;
use registrar_store::Store;
use std::time::Duration;
use tokio::time::Instant;

/// When a consumer of the feed wants to be called again. A server calls it earlier if the store signals new work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NextPoll {
    /// Run the next step at once.
    Again,
    /// Run the next step when the feed has a new change.
    Idle,
    /// Run the next step after this time.
    After(Duration),
}

/// A background task that reads the feed of changes and acts on it, such as a webhook. Consumers run side by side, so a
/// slow one delays no other.
pub trait Consumer: Send + Sync {
    /// Returns the consumer's name for log messages.
    fn name(&self) -> String;

    /// Stores the starting position of a consumer that is new. `run_until_idle` calls it before it moves pending
    /// changes into the feed, so that the consumer does not miss them.
    fn begin<'a>(&'a self, _store: &'a Store) -> BoxFuture<'a, Result<(), DeliveryError>> {
        Box::pin(async { Ok(()) })
    }

    /// Does one bounded piece of work, in less than 40 seconds. After an error the step is repeated.
    fn step<'a>(&'a self, store: &'a Store) -> BoxFuture<'a, Result<NextPoll, DeliveryError>>;

    /// Waits for the background work that calls of `step` have started, and stops it at `deadline`. Lambda would freeze
    /// any work that outlasts an invocation.
    fn finish(&self, _deadline: Instant) -> BoxFuture<'_, ()> {
        Box::pin(async {})
    }
}
