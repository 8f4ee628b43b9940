//! Wakes the tasks of this process that wait for new entries in the feed of changes. That only shortens their wait, and
//! commits of other processes wake nobody here.

use crate::Store;
use aws_smithy_async::rt::sleep::AsyncSleep;
use futures_util::future::select;
use std::collections::BTreeMap;
use std::pin::{Pin, pin};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};
use std::time::Duration;

/// Wakes the tasks of this process that wait for the feed of changes, when there may be new work for them.
#[derive(Debug, Default)]
pub struct FeedNotifier(Mutex<Listeners>);

#[derive(Debug, Default)]
struct Listeners {
    notifications: u64,
    tickets: u64,
    waiting: BTreeMap<u64, Waker>,
    is_closing: bool,
}

/// A future that completes at the feed's first notification after its creation, even if that comes before it is
/// awaited.
#[derive(Debug)]
pub struct Notified<'a> {
    notifier: &'a FeedNotifier,
    notifications: u64,
    ticket: u64,
}

impl FeedNotifier {
    /// Wakes all tasks that are waiting for the feed of changes.
    pub fn notify(&self) {
        let mut listeners = self.listeners();
        listeners.notifications += 1;
        let waiting = std::mem::take(&mut listeners.waiting);
        drop(listeners);
        waiting.into_values().for_each(Waker::wake);
    }

    /// Returns a future that completes at the next notification. Call this before looking for new changes, so that no
    /// notification is missed.
    pub fn listen(&self) -> Notified<'_> {
        let mut listeners = self.listeners();
        listeners.tickets += 1;
        Notified { notifier: self, notifications: listeners.notifications, ticket: listeners.tickets }
    }

    /// Records that the process is shutting down, and wakes all tasks that are waiting for the feed.
    pub fn close(&self) {
        self.listeners().is_closing = true;
        self.notify();
    }

    /// Whether the process is shutting down, so that tasks should stop waiting for the feed.
    pub fn is_closing(&self) -> bool {
        self.listeners().is_closing
    }

    fn listeners(&self) -> MutexGuard<'_, Listeners> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Future for Notified<'_> {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let mut listeners = self.notifier.listeners();
        if listeners.notifications != self.notifications {
            return Poll::Ready(());
        }
        listeners.waiting.insert(self.ticket, context.waker().clone());
        Poll::Pending
    }
}

impl Drop for Notified<'_> {
    fn drop(&mut self) {
        self.notifier.listeners().waiting.remove(&self.ticket);
    }
}

impl Store {
    /// Returns the notifier that wakes this process's tasks when the feed may have new changes. Commits of other
    /// processes do not trigger it.
    pub fn notifier(&self) -> &FeedNotifier {
        &self.shared.feed.notifier
    }

    /// Waits for a notification about the feed, but no longer than `most`. The wait does not count against the
    /// request's deadline.
    pub async fn wait_for(&self, notified: Notified<'_>, most: Duration) {
        self.untimed(select(notified, pin!(self.runtime().sleep.sleep(most)))).await;
    }
}
