//! A filter that remembers the hashes of recent keys, so that a cache can admit only the keys that are requested more
//! than once.

use std::fmt;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

/// The number of buckets of recent hashes. Together they take 256 KB.
const BUCKETS: usize = 16_384;
/// How many hashes one bucket remembers. With only one, two keys that alternate in a bucket would never be admitted to
/// the cache.
const WAYS: usize = 4;

/// Remembers the hashes of tens of thousands of recent keys, so that a cache can admit only keys that come again. It
/// may forget a key or mistake one for another, which only makes the cache admit that key later or earlier.
pub struct Doorkeeper(Box<[[AtomicU32; WAYS]]>);

impl Doorkeeper {
    /// Records the hash of a cache key, and returns whether the same hash was seen recently.
    pub fn record(&self, hash: [u8; 8]) -> bool {
        let [low, high, _, _, tag @ ..] = hash;
        let mut tag = u32::from_le_bytes(tag);
        let bucket = &self.0[usize::from(u16::from_le_bytes([low, high])) % BUCKETS];
        let position = bucket.iter().position(|slot| slot.load(Relaxed) == tag);
        if position != Some(0) {
            // The hash moves to the front, so the least recently seen one drops out.
            for slot in &bucket[..=position.unwrap_or(WAYS - 1)] {
                tag = slot.swap(tag, Relaxed);
            }
        }
        position.is_some()
    }
}

impl Default for Doorkeeper {
    fn default() -> Self {
        Self((0..BUCKETS).map(|_| [const { AtomicU32::new(0) }; WAYS]).collect())
    }
}

impl fmt::Debug for Doorkeeper {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Doorkeeper")
    }
}
