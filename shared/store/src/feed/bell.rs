//! Waking the tasks of this process that wait for the feed. It only saves time: other processes ring no bell here.

use crate::Store;
use aws_smithy_async::rt::sleep::AsyncSleep;
use futures_util::future::select;
use std::collections::BTreeMap;
use std::pin::{Pin, pin};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};
use std::time::Duration;

/// Rings when there may be new work for a reader of the feed.
#[derive(Debug, Default)]
pub struct Bell(Mutex<Listeners>);

#[derive(Debug, Default)]
struct Listeners {
    rings: u64,
    tickets: u64,
    waiting: BTreeMap<u64, Waker>,
    is_closing: bool,
}

/// Completes at the first ring after its creation, also one that comes before it is awaited.
#[derive(Debug)]
pub struct Ringing<'a> {
    bell: &'a Bell,
    rings: u64,
    ticket: u64,
}

impl Bell {
    /// Wakes all who listen.
    pub fn ring(&self) {
        let mut listeners = self.listeners();
        listeners.rings += 1;
        let waiting = std::mem::take(&mut listeners.waiting);
        drop(listeners);
        waiting.into_values().for_each(Waker::wake);
    }

    /// Begins to listen. Call it before looking for work, so that no ring is missed.
    pub fn listen(&self) -> Ringing<'_> {
        let mut listeners = self.listeners();
        listeners.tickets += 1;
        Ringing { bell: self, rings: listeners.rings, ticket: listeners.tickets }
    }

    /// Tells the requests that wait for a change that the process ends.
    pub fn close(&self) {
        self.listeners().is_closing = true;
        self.ring();
    }

    /// Whether the process ends.
    pub fn is_closing(&self) -> bool {
        self.listeners().is_closing
    }

    fn listeners(&self) -> MutexGuard<'_, Listeners> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Future for Ringing<'_> {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let mut listeners = self.bell.listeners();
        if listeners.rings != self.rings {
            return Poll::Ready(());
        }
        listeners.waiting.insert(self.ticket, context.waker().clone());
        Poll::Pending
    }
}

impl Drop for Ringing<'_> {
    fn drop(&mut self) {
        self.bell.listeners().waiting.remove(&self.ticket);
    }
}

impl Store {
    /// The bell of this process. Commits ring it while the feed is on.
    pub fn bell(&self) -> &Bell {
        &self.shared.feed.bell
    }

    /// Waits for a ring, but no longer than `most`. The time does not count for the deadline.
    pub async fn wait_for(&self, ringing: Ringing<'_>, most: Duration) {
        self.untimed(select(ringing, pin!(self.runtime().sleep.sleep(most)))).await;
    }
}
