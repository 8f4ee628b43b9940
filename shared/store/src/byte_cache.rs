//! A cache that is bounded in bytes.

use quick_cache::sync::{Cache, DefaultLifecycle};
use quick_cache::{DefaultHashBuilder, Equivalent, OptionsBuilder, Weighter};
use std::fmt;
use std::hash::Hash;

/// The estimated bytes that a cache entry takes beside its key and value: links, its place in the index, and the
/// rounding of allocations.
const ENTRY_BYTES: usize = 96;
/// The estimated size of a cache entry in bytes. The cache derives from it how many evicted keys it remembers.
const USUAL_BYTES: usize = 2_048;

/// An estimated number of entries that is so small that the cache is not split into shards.
const FEW: usize = 32;

/// A concurrent cache whose size is limited in bytes. Values that are seldom read are evicted first.
pub struct ByteCache<K, V>(Option<Cache<K, (V, usize), ByBytes>>);

#[derive(Clone)]
struct ByBytes;

impl<K, V> Weighter<K, (V, usize)> for ByBytes {
    fn weight(&self, _: &K, (_, bytes): &(V, usize)) -> u64 {
        (ENTRY_BYTES + size_of::<(K, V)>() + bytes) as u64
    }
}

impl<K: Eq + Hash, V: Clone> ByteCache<K, V> {
    /// Creates a cache of up to this many bytes, which it allocates as it fills. With 0 it keeps nothing.
    pub fn new(bytes: usize) -> Self {
        Self((bytes > 0).then(|| Cache::with_weighter(bytes.div_ceil(USUAL_BYTES), bytes as u64, ByBytes)))
    }

    /// Creates a cache for few values, each of which may take most of its bytes. [`ByteCache::new`] does not suit such
    /// values: it splits the cache into shards for the threads, and a value must fit into one shard.
    pub fn of_large_values(bytes: usize) -> Self {
        Self((bytes > 0).then(|| Cache::with_weighter(FEW, bytes as u64, ByBytes)))
    }

    /// Creates a cache for many values, of which one may take most of its bytes. Unlike [`ByteCache::of_large_values`],
    /// it remembers enough evicted keys to admit a value that is read only now and then.
    pub fn of_mixed_values(bytes: usize) -> Self {
        let mut options = OptionsBuilder::new();
        options.shards(1).estimated_items_capacity(bytes.div_ceil(4 * USUAL_BYTES)).weight_capacity(bytes as u64);
        let options = options.build().ok().filter(|_| bytes > 0);
        let hasher = DefaultHashBuilder::default();
        Self(options.map(|options| Cache::with_options(options, ByBytes, hasher, DefaultLifecycle::default())))
    }

    /// Returns a clone of the key's value, or `None` if the cache does not have it.
    pub fn get(&self, key: &(impl Hash + Equivalent<K> + ?Sized)) -> Option<V> {
        self.0.as_ref()?.get(key).map(|(value, _)| value)
    }

    /// Inserts a value, and evicts others if it needs room. `bytes` is the heap memory of the key and the value. A
    /// value that is too large for the cache is not stored.
    pub fn insert(&self, key: K, value: V, bytes: usize) {
        if let Some(cache) = &self.0 {
            cache.insert(key, (value, bytes));
        }
    }

    /// Replaces a value and its `bytes`, as [`ByteCache::insert`] does, but only if the cache still has the key. Returns
    /// whether it has stored the value.
    pub fn replace(&self, key: K, value: V, bytes: usize) -> bool {
        self.0.as_ref().is_some_and(|cache| cache.replace(key, (value, bytes), true).is_ok())
    }

    /// Returns an estimate of the bytes that the cache's entries take.
    pub fn bytes(&self) -> usize {
        self.0.as_ref().map_or(0, |cache| cache.weight().try_into().unwrap_or(usize::MAX))
    }

    /// Changes the cache's limit in bytes, and evicts what no longer fits. A cache that was created with 0 stays empty.
    pub fn resize(&self, bytes: usize) {
        if let Some(cache) = &self.0 {
            cache.set_capacity(bytes as u64);
        }
    }

    /// Whether `test` returns true for any value in the cache.
    pub fn any(&self, test: impl Fn(&V) -> bool) -> bool
    where
        K: Clone,
    {
        self.0.as_ref().is_some_and(|cache| cache.iter().any(|(_, (value, _))| test(&value)))
    }

    /// Removes a key's value, and also the cache's memory of having evicted that key. Do not call it before an insert:
    /// the cache uses that memory to let a key that returns soon displace entries that nobody reads any more.
    pub fn remove(&self, key: &(impl Hash + Equivalent<K> + ?Sized)) {
        if let Some(cache) = &self.0 {
            cache.remove(key);
        }
    }
}

impl<K, V> Default for ByteCache<K, V> {
    fn default() -> Self {
        Self(None)
    }
}

impl<K, V> fmt::Debug for ByteCache<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ByteCache")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_value_may_take_most_of_it() {
        let cache = ByteCache::of_large_values(1_000_000);
        cache.insert(1, (), 800_000);
        assert_eq!(cache.get(&1), Some(()));
    }

    #[test]
    fn it_keeps_no_more_than_its_bytes() {
        for (bytes, expected) in [(0, 0..=0), (1_000_000, 500..=1_000), (100_000_000, 5_000..=5_000)] {
            let cache = ByteCache::new(bytes);
            (0..5_000).for_each(|key| cache.insert(key, (), 1_000));
            let kept = (0..5_000).filter(|key| cache.get(key).is_some()).count();
            assert!(expected.contains(&kept), "{kept} entries in {bytes} bytes");
        }
    }
}
