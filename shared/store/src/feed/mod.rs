//! Stores the feed of changes, an ordered log of the registry's changes that webhooks and exporters follow
//! (`docs/internals/storage.md`).
//!
//! While the feed is on, the transaction of each change also writes an item to the `outbox`. Any process later moves
//! these items to the `log`, which numbers them without gaps. The order needs no clock, and a late commit just gets a
//! later number.

mod dead_letters;
mod entry;
pub(crate) mod key;
mod log;
mod notifier;
mod outbox;
mod progress;
pub(crate) mod switch;

pub use dead_letters::DeadLetter;
pub use entry::{FeedCursor, FeedEntry};
pub use log::{FeedError, FeedPage};
pub use notifier::{FeedNotifier, Notified};
pub(crate) use outbox::{MOST_ACTIONS, TURN};
pub use progress::{Progress, ask_consumer, forget_consumer};
pub use switch::{FeedHead, switch_feed};

use futures_util::lock::Mutex;
use std::sync::atomic::AtomicBool;

/// The state of the feed of changes that a process holds in memory. It only saves reads, waits and conflicts.
#[derive(Debug, Default)]
pub(crate) struct FeedMemory {
    /// Whether the feed was on when this process last looked. A transaction that relies on this has it as a condition.
    is_on: AtomicBool,
    notifier: FeedNotifier,
    /// Lets only one task at a time give numbers to changes, since the transactions of two would cancel each other.
    numbering: Mutex<()>,
}
