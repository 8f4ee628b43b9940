//! Stores the entries of the response cache, and decides which to admit and to evict.
//!
//! Small responses may fill the whole cache. Large ones, such as lists, take up to half of it away from them, but only
//! as they arrive.

use registrar_store::{ByteCache, Doorkeeper};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};
use xxhash_rust::xxh3::xxh3_64;

/// The number of equal parts into which the cache's size is divided. The cache counts as nearly empty until it has
/// filled one part, and the size limit for small responses changes in steps of one part.
const PARTS: usize = 64;
/// The bytes above which even a large cache no longer counts as nearly empty.
const NEARLY_EMPTY_BYTES: usize = 1_000_000;

/// The entries of the response cache, keyed by the bytes of their requests. Small and large ones are stored apart.
pub(super) struct CacheEntries<V> {
    small: ByteCache<Box<[u8]>, V>,
    large: ByteCache<Box<[u8]>, V>,
    /// The size limit of the response cache in bytes, for small and large entries together.
    bytes: usize,
    /// The bytes that the response cache's small entries may take now. It shrinks as large entries arrive.
    small_bytes: Mutex<usize>,
    is_nearly_empty: AtomicBool,
    doorkeeper: Doorkeeper,
}

impl<V: Clone> CacheEntries<V> {
    pub(super) fn new(bytes: usize) -> Self {
        Self {
            small: ByteCache::new(bytes),
            large: ByteCache::of_large_values(bytes / 2),
            bytes,
            small_bytes: Mutex::new(bytes),
            is_nearly_empty: AtomicBool::new(true),
            doorkeeper: Doorkeeper::default(),
        }
    }

    pub(super) fn get_small(&self, key: &[u8]) -> Option<V> {
        self.small.get(key)
    }

    pub(super) fn get(&self, key: &[u8]) -> Option<V> {
        self.small.get(key).or_else(|| self.large.get(key))
    }

    pub(super) fn any(&self, test: impl Fn(&V) -> bool) -> bool {
        self.small.any(&test) || self.large.any(&test)
    }

    /// Whether to cache the response to a kind of request that is seldom repeated. It is cached only if the same
    /// request was seen before, or if the cache is nearly empty, so that it displaces nothing.
    pub(super) fn admits_one_off(&self, key: &[u8]) -> bool {
        self.is_nearly_empty.load(Relaxed) || self.doorkeeper.record(xxh3_64(key).to_le_bytes())
    }

    /// Caches a value under `key`, and replaces any earlier one. `bytes` is the value's size on the heap.
    pub(super) fn insert(&self, key: &[u8], value: V, bytes: usize, is_large: bool) {
        if is_large {
            self.small.remove(key);
            self.large.insert(key.into(), value, key.len() + bytes);
            self.resize_small();
        } else {
            self.remove_large(key);
            self.small.insert(key.into(), value, key.len() + bytes);
        }
        let few_bytes = NEARLY_EMPTY_BYTES.min(self.bytes / PARTS);
        if self.is_nearly_empty.load(Relaxed) && self.small.bytes() + self.large.bytes() > few_bytes {
            self.is_nearly_empty.store(false, Relaxed);
        }
    }

    /// Records `bytes` as the new size of a cached value that has grown, and evicts others to make room. It does
    /// nothing if the key has been removed meanwhile.
    pub(super) fn grow(&self, key: &[u8], value: V, bytes: usize, is_large: bool) {
        let cache = if is_large { &self.large } else { &self.small };
        if cache.replace(key.into(), value, key.len() + bytes) && is_large {
            self.resize_small();
        }
    }

    pub(super) fn remove(&self, key: &[u8]) {
        self.small.remove(key);
        self.remove_large(key);
    }

    fn remove_large(&self, key: &[u8]) {
        if self.large.get(key).is_some() {
            self.large.remove(key);
            self.resize_small();
        }
    }

    fn resize_small(&self) {
        let mut bound = self.small_bytes.lock().unwrap_or_else(PoisonError::into_inner);
        let left = self.bytes.saturating_sub(self.large.bytes().next_multiple_of(self.bytes.div_ceil(PARTS)));
        if *bound != left {
            *bound = left;
            self.small.resize(left);
        }
    }
}
