//! A token-bucket rate limiter by principal or IP address, for requests, wrong credentials and log lines.

use registrar_store::ByteCache;
use std::sync::{Arc, Mutex, PoisonError};

/// The memory for one rate limiter's token buckets, which is enough for about ten thousand names. A name that was
/// evicted starts again with a full bucket.
const BYTES: usize = 2 << 20;

/// A rate limiter with one token bucket for each name, such as a principal or an IP address.
pub(crate) struct RateLimiter {
    per_second: u64,
    burst: u64,
    buckets: ByteCache<String, Arc<Mutex<TokenBucket>>>,
}

#[derive(Default)]
struct TokenBucket {
    /// How many tokens are missing from a full bucket, in thousandths of a token.
    used: u64,
    /// When the bucket was last refilled, in milliseconds.
    at: u64,
    refused: u64,
}

impl RateLimiter {
    pub(crate) fn new(per_second: u32, burst: u32) -> Self {
        Self { per_second: per_second.into(), burst: burst.into(), buckets: ByteCache::new(BYTES) }
    }

    /// Takes a token from the bucket of `name`, and returns how many attempts were refused since the last success.
    /// Returns `None` if the bucket has no whole token. `now` is in milliseconds.
    pub(crate) fn take(&self, name: &str, now: u64) -> Option<u64> {
        let bucket = self.buckets.get(name).unwrap_or_else(|| {
            let bucket = Arc::default();
            self.buckets.insert(name.to_owned(), Arc::clone(&bucket), name.len() + size_of::<TokenBucket>());
            bucket
        });
        let mut bucket = bucket.lock().unwrap_or_else(PoisonError::into_inner);
        // Milliseconds times tokens a second are thousandths of a token, the unit of `used`.
        bucket.used = bucket.used.saturating_sub(now.saturating_sub(bucket.at).saturating_mul(self.per_second));
        // Threads arrive a little out of order. A clock that is set back by more is followed.
        if now > bucket.at || bucket.at - now > 1_000 {
            bucket.at = now;
        }
        if bucket.used + 1_000 > self.burst * 1_000 {
            bucket.refused += 1;
            return None;
        }
        bucket.used += 1_000;
        Some(std::mem::take(&mut bucket.refused))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_and_then_the_rate() {
        let rate = RateLimiter::new(2, 2);
        for (name, now, expected) in [
            ("a", 0, Some(0)),
            ("a", 0, Some(0)),
            ("a", 499, None),
            ("b", 499, Some(0)),
            ("a", 0, None),
            ("a", 500, Some(2)),
            ("a", 999, None),
        ] {
            assert_eq!(rate.take(name, now), expected, "{name} at {now}");
        }
    }
}
