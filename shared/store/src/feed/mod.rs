//! Stores the feed of changes, an ordered log of the registry's changes that webhooks and exporters follow
//! (`docs/internals/storage.md`).
//!
//! While the feed is on, the transaction of each change also writes an item to the `outbox`. Any process later moves
//! these items to the `log`, which numbers them without gaps. The order needs no clock, and a late commit just gets a
//! later number.
//!
//! The feed's switch is in the guard items, which every transaction checks, so no writer to a table of layout 3 can
//! miss that the feed is on.
//!
//! To keep a subject's changes in order, each subject has a counter of its own, its *turn*. A writer files its change
//! under the next turn, and raises the counter in the same transaction.
//!
//! Any process may number the waiting changes. It reads the feed's last number, and then the outbox. In one
//! transaction, it moves up to 45 changes to the log, each on condition that no other process has moved it. A query of
//! the outbox is no snapshot, and can miss a subject's first change but return its second. So the process also reads
//! each change's predecessor, and leaves a change for the next round if that is still waiting.
//!
//! Each entry of the log has a random *stamp*, and names the stamp of the entry before it. A cursor is a number with
//! its stamp, so a reader notices if entries are missing, or if a restore has replaced them. Turning the feed on or off
//! replaces the last stamp, so that older cursors report a gap. Webhooks and exporters first get all changes from
//! before that gap.
//!
//! DynamoDB can make the items of a transaction visible one by one, so a reader may see the last number before its
//! entry. It then retries for 2.5 seconds. If a missing entry belongs to the most recently numbered group, readers wait
//! 15 minutes for it before they report a gap.
//!
//! Each webhook or exporter is run by one process at a time, the one that holds its lease. That process saves its
//! position in the feed with a conditional write. If a wrong clock ends a lease early, changes may be delivered twice,
//! but none is lost.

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
