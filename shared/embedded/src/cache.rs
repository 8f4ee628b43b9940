//! A cache in memory of the embedded table's items, and the rules that keep it from returning stale data. It relies on
//! this process being the only writer.
//!
//! The cache counts the writes that are running, and those that have ended (the *generation*), for each of 4,096 groups
//! of partitions. So a write also briefly keeps unrelated items out. A write must therefore always end, and continues
//! as a task of its own if its request is cancelled.

use crate::lock;
use registrar_store::table::{Change, Item, PrimaryKey, Range, Write};
use registrar_store::{ByteCache, Equivalent, WriteClock};
use smallvec::SmallVec;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Mutex;

/// The number of locks over which the partitions are hashed. During a write, no partition that shares its lock gets new
/// cache entries, but the existing entries of the other partitions are still served.
const GATES: usize = 4_096;
/// The size of the largest item that is cached, in bytes and with its keys. A larger item would evict many small ones,
/// and the table reads it almost as fast.
const LARGEST_ITEM: usize = 64 << 10;

/// The rules that keep the item cache correct. The race tests switch each off, to see that a stale read follows
/// (`docs/internals/embedded.md`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CacheRule {
    /// The items that a transaction writes are removed from the cache before it commits. Without it, the old item is
    /// returned after the write.
    RemoveKeys,
    /// Before a transaction commits, the cached first and last items are removed for each range of keys that contains a
    /// key which it writes. Without it, an id names a version that is gone, or none.
    RemoveRanges,
    /// While a transaction commits, nothing from the partitions that it writes is added to the cache. Without it, a
    /// reader puts the old item back before the commit.
    Bar,
    /// The result of a read is not cached if a write to its partition has ended since that read began. Without it, a
    /// slow reader puts the old item back after the commit.
    Generation,
}

impl CacheRule {
    /// All rules of the item cache.
    pub const ALL: [Self; 4] = [Self::RemoveKeys, Self::RemoveRanges, Self::Bar, Self::Generation];
}

/// A cache for an embedded table. It holds items, the absence of items, and the first or last item of ranges.
#[derive(Debug)]
pub struct ItemCache {
    answers: ByteCache<CachedQuery, Option<Item>>,
    gates: Box<[Mutex<FillGuard>]>,
    dropped: Option<CacheRule>,
    /// Tells the response cache which partitions have been written.
    pub(crate) clock: WriteClock,
}

/// Tracks the writes to a group of partitions, to decide whether the result of a read may be cached. Insertions and
/// removals hold its lock, but cache hits do not.
#[derive(Debug, Default)]
struct FillGuard {
    /// How many writes of items in this group of partitions have ended. A read may be cached only if this number has
    /// not changed since the read began.
    generation: u64,
    /// How many writes of items in this group of partitions are under way. Nothing from the group is added to the cache
    /// while this is above 0.
    bars: u32,
}

/// How many writes to a group of partitions had ended when a read began.
#[derive(Clone, Copy)]
pub(crate) struct Generation(u64);

/// The key of a cache entry. It names a read that returns one item or none: the item with a given key, or the first or
/// last item of a range.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct CacheQuery<'a> {
    kind: EntryKind,
    pk: &'a [u8],
    /// The sort key of the item that is read, or the prefix of the sort keys if a range is read.
    sk: &'a [u8],
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum EntryKind {
    Item,
    First,
    Last,
}

impl<'a> CacheQuery<'a> {
    pub(crate) fn item(address: &'a PrimaryKey) -> Self {
        Self { kind: EntryKind::Item, pk: address.pk.as_bytes(), sk: address.sk.as_bytes() }
    }

    /// Returns the cache key for reading the first or last item of a range. Returns `None` for any other read, and for
    /// a prefix that does not end with `#`, which [`CacheQuery::ranges_with`] could not invalidate.
    pub(crate) fn first_of(range: &'a Range) -> Option<Self> {
        let is_kept = range.limit == Some(1) && range.after.is_none() && range.prefix.ends_with('#');
        let kind = if range.backward { EntryKind::Last } else { EntryKind::First };
        is_kept.then_some(Self { kind, pk: range.pk.as_bytes(), sk: range.prefix.as_bytes() })
    }

    fn ranges_with(PrimaryKey { pk, sk }: &'a PrimaryKey) -> impl Iterator<Item = Self> {
        sk.match_indices('#').flat_map(|(at, _)| {
            [EntryKind::First, EntryKind::Last].map(|kind| Self { kind, pk: pk.as_bytes(), sk: &sk.as_bytes()[..=at] })
        })
    }
}

/// A [`CacheQuery`] that owns its keys. Short keys are stored inline, which saves a pointer chase on a cache hit.
#[derive(PartialEq, Eq)]
struct CachedQuery {
    kind: EntryKind,
    keys: SmallVec<[u8; 64]>,
    pk_bytes: usize,
}

impl CachedQuery {
    fn borrowed(&self) -> CacheQuery<'_> {
        let (pk, sk) = self.keys.split_at(self.pk_bytes);
        CacheQuery { kind: self.kind, pk, sk }
    }
}

impl Hash for CachedQuery {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.borrowed().hash(state);
    }
}

impl Equivalent<CachedQuery> for CacheQuery<'_> {
    fn equivalent(&self, kept: &CachedQuery) -> bool {
        *self == kept.borrowed()
    }
}

impl ItemCache {
    /// Creates an empty cache that holds up to `bytes` bytes.
    pub fn new(bytes: usize) -> Self {
        let gates = (0..GATES).map(|_| Mutex::default()).collect();
        Self { answers: ByteCache::new(bytes), gates, dropped: None, clock: WriteClock::default() }
    }

    /// Switches one rule of the cache off. It is only for tests, which show that each rule is needed.
    #[must_use]
    pub fn without(self, dropped: Option<CacheRule>) -> Self {
        Self { dropped, ..self }
    }

    /// Returns the cached result of a read, which may be that there is no item. On a miss, the error holds a count of
    /// ended writes. Pass it to `fill` after reading the table, so that an outdated result is not cached.
    pub(crate) fn get(&self, query: CacheQuery<'_>) -> Result<Option<Item>, Generation> {
        self.answers.get(&query).ok_or_else(|| Generation(lock(self.gate(query.pk)).generation))
    }

    /// Caches the result of a read, unless it is too large or a concurrent write may have outdated it.
    pub(crate) fn fill(
        &self,
        CacheQuery { kind, pk, sk }: CacheQuery<'_>,
        read_under: Generation,
        answer: Option<Item>,
    ) {
        let bytes = pk.len() + sk.len() + answer.as_ref().map_or(0, Item::memory);
        let gate = lock(self.gate(pk));
        let is_barred = gate.bars > 0 && self.obeys(CacheRule::Bar);
        let has_moved = gate.generation != read_under.0 && self.obeys(CacheRule::Generation);
        if !is_barred && !has_moved && bytes <= LARGEST_ITEM {
            self.answers.insert(
                CachedQuery { kind, keys: [pk, sk].concat().into(), pk_bytes: pk.len() },
                answer,
                bytes,
            );
        }
    }

    /// Prepares the cache for a commit. It removes the entries that the writes may change, and stops the caching of
    /// their partitions until `allow` is called.
    pub(crate) fn bar(&self, writes: &[Write]) {
        for address in changed(writes) {
            let mut gate = lock(self.gate(address.pk.as_bytes()));
            gate.bars += 1;
            if self.obeys(CacheRule::RemoveKeys) {
                self.answers.remove(&CacheQuery::item(address));
            }
            if self.obeys(CacheRule::RemoveRanges) {
                CacheQuery::ranges_with(address).for_each(|range| self.answers.remove(&range));
            }
        }
    }

    /// Lets the written partitions be cached again, by reads that begin from now on. Call it after every commit for
    /// which `bar` was called, even a failed one.
    pub(crate) fn allow(&self, writes: &[Write]) {
        for address in changed(writes) {
            let mut gate = lock(self.gate(address.pk.as_bytes()));
            gate.bars -= 1;
            gate.generation += 1;
        }
    }

    /// Returns the lock that guards a partition. The hasher has no random seed, so that race tests are reproducible.
    fn gate(&self, pk: &[u8]) -> &Mutex<FillGuard> {
        let mut hasher = DefaultHasher::new();
        hasher.write(pk);
        &self.gates[usize::try_from(hasher.finish() % GATES as u64).unwrap_or_default()]
    }

    fn obeys(&self, rule: CacheRule) -> bool {
        self.dropped != Some(rule)
    }
}

fn changed(writes: &[Write]) -> impl Iterator<Item = &PrimaryKey> {
    writes.iter().filter(|write| !matches!(write.change, Change::Check)).map(|write| &write.address)
}
