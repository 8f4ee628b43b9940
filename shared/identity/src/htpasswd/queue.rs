//! A queue for bcrypt password checks, which are expensive. One check runs at a time, and the waiting client networks
//! take turns.

use crate::{AuthenticationError, lock};
use std::collections::HashMap;
use std::net::Ipv6Addr;
use std::sync::Arc;
use tokio::sync::{Mutex, OwnedMutexGuard};

const MAX_NETWORKS: usize = 64;
/// The most password checks from one client network that may wait or run. A client may open many connections at once.
const MAX_CHECKS_OF_NETWORK: usize = 64;

#[derive(Default)]
pub(super) struct BcryptQueue {
    /// A lock for each client network, for which its password checks queue. Each waiting check holds a clone of it.
    networks: std::sync::Mutex<HashMap<Ipv6Addr, Arc<Mutex<()>>>>,
    thread: Arc<Mutex<()>>,
}

impl BcryptQueue {
    /// Waits until the earlier password checks from this client network have ended. Fails with `Busy` if too many
    /// checks or networks are waiting.
    pub(super) async fn turn_of(&self, network: Ipv6Addr) -> Result<OwnedMutexGuard<()>, AuthenticationError> {
        Ok(self.join(network).ok_or(AuthenticationError::Busy)?.lock_owned().await)
    }

    fn join(&self, network: Ipv6Addr) -> Option<Arc<Mutex<()>>> {
        let mut networks = lock(&self.networks);
        // Each waiting or running check holds a clone of its network's lock, so a count of 1 means that it is idle.
        networks.retain(|_, turn| Arc::strong_count(turn) > 1);
        let has_room = networks
            .get(&network)
            .map_or(networks.len() < MAX_NETWORKS, |turn| Arc::strong_count(turn) <= MAX_CHECKS_OF_NETWORK);
        has_room.then(|| Arc::clone(networks.entry(network).or_default()))
    }

    /// Runs a password check on a blocking thread, one at a time. That thread holds the queue's locks, so a client that
    /// hangs up cannot start a second check while the first still runs.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        turn: OwnedMutexGuard<()>,
        check: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, AuthenticationError> {
        let thread = Arc::clone(&self.thread).lock_owned().await;
        let task = tokio::task::spawn_blocking(move || {
            let _held = (thread, turn);
            check()
        });
        task.await.map_err(|error| AuthenticationError::Unavailable(error.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;

    #[test]
    fn waiters_are_bounded_for_each_network_and_in_all() {
        let queue = BcryptQueue::default();
        let of_one: Vec<_> = (0..1000).filter_map(|_| queue.join(0.into())).collect();
        let of_others: Vec<_> = (1..1000).filter_map(|network| queue.join(network.into())).collect();
        assert_eq!((of_one.len(), of_others.len()), (MAX_CHECKS_OF_NETWORK, MAX_NETWORKS - 1));
        drop(of_one);
        assert!(queue.join(1000.into()).is_some());
    }

    #[tokio::test]
    async fn networks_take_turns() {
        let queue = &BcryptQueue::default();
        let (note, order) = std::sync::mpsc::channel();
        let running = queue.thread.lock().await;
        let checks = [1_u128, 1, 1, 2].map(|network| {
            let note = note.clone();
            async move { queue.run(queue.turn_of(network.into()).await?, move || note.send(network)).await }
        });
        futures_util::future::join(futures_util::future::join_all(checks), async { drop(running) }).await;
        assert_eq!(order.try_iter().collect::<Vec<_>>(), [1, 2, 1, 1]);
    }

    #[tokio::test]
    async fn a_check_keeps_its_place_after_its_sender_hangs_up() {
        let queue = BcryptQueue::default();
        let (_running, end) = std::sync::mpsc::channel::<()>();
        let turn = queue.turn_of(0.into()).await.unwrap();
        assert!(queue.run(turn, move || end.recv()).now_or_never().is_none());
        assert!(queue.thread.try_lock().is_err());
    }
}
