//! `Runtime`, through which the caller injects the clock, sleeping and random numbers.
//!
//! The retry loop and the SDK take all three from here, so that a test can run this very code under a scheduler of its
//! own and replay it from a seed.

use aws_smithy_async::rt::sleep::{AsyncSleep, SharedAsyncSleep, TokioSleep};
use aws_smithy_async::time::{SharedTimeSource, SystemTimeSource};
use std::fmt;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// A source of random numbers, for uses such as idempotency tokens, ids and jitter. They need not be secret.
pub trait Entropy: Send + Sync + fmt::Debug {
    /// Returns 64 random bits.
    fn next(&self) -> u64;
}

/// The clock, the timer and the source of random numbers that the store uses. Tests replace them, to be repeatable.
#[derive(Clone, Debug)]
pub struct Runtime {
    /// The wall clock.
    pub clock: SharedTimeSource,
    /// The timer with which the store sleeps, for example between retries.
    pub sleep: SharedAsyncSleep,
    /// The source of random numbers, which need not be secret.
    pub entropy: Arc<dyn Entropy>,
}

#[derive(Debug)]
struct SystemEntropy;

impl Entropy for SystemEntropy {
    fn next(&self) -> u64 {
        fastrand::u64(..)
    }
}

impl Runtime {
    /// Returns the real clock, tokio's timer and a fast random number generator, which is not suitable for secrets.
    pub fn system() -> Self {
        Self {
            clock: SharedTimeSource::new(SystemTimeSource::new()),
            sleep: SharedAsyncSleep::new(TokioSleep::new()),
            entropy: Arc::new(SystemEntropy),
        }
    }

    /// Returns the current time in milliseconds since the epoch, or 0 if the clock is set before the epoch.
    pub fn now_millis(&self) -> u64 {
        let since_epoch = self.now().duration_since(UNIX_EPOCH).unwrap_or_default();
        u64::try_from(since_epoch.as_millis()).unwrap_or(u64::MAX)
    }

    pub(crate) fn now(&self) -> SystemTime {
        self.clock.now()
    }

    /// Waits a random part of `limit` ("full jitter").
    pub(crate) async fn sleep_up_to(&self, limit: Duration) {
        let limit = u64::try_from(limit.as_micros()).unwrap_or(u64::MAX);
        let micros = self.entropy.next() % limit.saturating_add(1);
        self.sleep.sleep(Duration::from_micros(micros)).await;
    }

    /// The bytes of a random UUID (version 4).
    pub fn random_uuid(&self) -> [u8; 16] {
        uuid::Builder::from_random_bytes(self.token().to_be_bytes()).into_uuid().into_bytes()
    }

    /// Returns 128 random bits, for example as the idempotency token of a transaction.
    pub(crate) fn token(&self) -> u128 {
        (u128::from(self.entropy.next()) << 64) | u128::from(self.entropy.next())
    }
}
