//! A connection pool that is replaced as a whole when its connections may be dead.
//!
//! Lambda, NAT gateways and load balancers drop idle connections without telling the process. They drop them all at
//! once, so after one has failed, trying the others only costs time. hyper cannot empty a pool, and its idle timer may
//! stand still in a frozen process.

use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

/// The idle time after which the pool is replaced. Servers and load balancers commonly close a connection after 60 s.
const MAX_IDLE: Duration = Duration::from_secs(30);

/// Holds a client `C` that pools connections, and builds a new one after it was discarded or idle.
pub struct RenewablePool<C> {
    build: Box<dyn Fn() -> C + Send + Sync>,
    state: Mutex<PoolState<C>>,
}

struct PoolState<C> {
    client: Option<Arc<C>>,
    /// How many clients have been built.
    generation: u64,
    last_used: SystemTime,
}

/// The client for one request. Discarding it does not interrupt the requests that hold it.
#[derive(Debug)]
pub struct PooledClient<C> {
    /// The client that holds the open connections. Concurrent requests share it.
    pub client: Arc<C>,
    /// The number of this client among those that the pool has built. A later client has a higher number.
    pub generation: u64,
}

impl<C> RenewablePool<C> {
    /// Creates a pool whose clients `build` makes. The first one is built only when it is needed.
    pub fn new(build: impl Fn() -> C + Send + Sync + 'static) -> Self {
        let state = PoolState { client: None, generation: 0, last_used: SystemTime::UNIX_EPOCH };
        Self { build: Box::new(build), state: Mutex::new(state) }
    }

    /// Returns the current client, and first builds a new one if the last was discarded or has been idle for over 30
    /// seconds. `now` is the wall clock, which also runs while the process is frozen.
    pub fn checkout(&self, now: SystemTime) -> PooledClient<C> {
        let mut state = self.state();
        if now.duration_since(state.last_used).is_ok_and(|idle| idle > MAX_IDLE) {
            state.client = None;
        }
        state.last_used = now;
        if state.client.is_none() {
            state.generation += 1;
        }
        let client = Arc::clone(state.client.get_or_insert_with(|| Arc::new((self.build)())));
        PooledClient { client, generation: state.generation }
    }

    /// Discards the client on which a request has failed, unless it has been replaced already.
    pub fn discard(&self, failed: &PooledClient<C>) {
        let mut state = self.state();
        if state.generation == failed.generation {
            state.client = None;
        }
    }

    /// Makes the next request open a new connection.
    pub fn reconnect(&self) {
        self.state().client = None;
    }

    fn state(&self) -> MutexGuard<'_, PoolState<C>> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<C> fmt::Debug for RenewablePool<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RenewablePool").finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn second(number: u64) -> SystemTime {
        SystemTime::UNIX_EPOCH + Duration::from_secs(number)
    }

    #[test]
    fn only_an_idle_pool_is_replaced() {
        let pool = RenewablePool::new(|| ());
        assert_eq!([100, 125, 150, 181, 180].map(|now| pool.checkout(second(now)).generation), [1, 1, 1, 2, 2]);
    }

    #[test]
    fn many_failures_of_one_pool_replace_it_once() {
        let pool = RenewablePool::new(|| ());
        let failed = pool.checkout(second(0));
        for _ in 0..3 {
            pool.discard(&failed);
            assert_eq!(pool.checkout(second(0)).generation, 2);
        }
    }
}
