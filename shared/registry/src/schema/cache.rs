//! An in-memory cache of the results of parsing, validating, hashing and comparing schemas.
//!
//! Each result follows from its input alone, and is kept under that input or its SHA-256. So no write, of this process
//! or another, can make it untrue. Refusals are not kept, and neither are the results for a request's text that comes
//! for the first time: most texts that builds check never come again.

use super::tree_cache::TreeCache;
use crate::scheduler::content_bytes;
use registrar_formats::Strictness;
use registrar_model::{Level, Policy, SchemaContent, Sha256Hash};
use registrar_store::{ByteCache, ContentKeys, Doorkeeper};
use std::sync::Arc;

/// A cache, limited in bytes, of the results of parsing, validating, hashing and comparing schemas.
#[derive(Debug)]
pub(crate) struct SchemaCache {
    pub(super) canonical: ByteCache<FormKey, Arc<Canonical>>,
    /// The schemas that have passed validation. The flag in the key says whether it was strict.
    pub(super) valid: ByteCache<(FormKey, bool), ()>,
    /// The sources that are within the limits of nesting and values, which are fixed for the process.
    pub(super) within_limits: ByteCache<Sha256Hash, ()>,
    pub(super) trees: TreeCache,
    /// The essentials of long Avro versions, by the hash of their whole content.
    pub(crate) essentials: ByteCache<Sha256Hash, Arc<Essentials>>,
    /// The pairs of schemas that were found compatible, each with the number of steps that its comparison took.
    pub(crate) compatible: ByteCache<Comparison, u64>,
    pub(super) doorkeeper: Doorkeeper,
}

/// The cache key of a schema: the hash of its source, how strictly it is parsed, and whether it is normalized.
pub(super) type FormKey = (Sha256Hash, Strictness, bool);
/// The cache key of a compatibility check: the new schema, the old one, the level and the policy. All else that affects
/// the verdict is fixed for the process.
pub(super) type Comparison = (FormKey, FormKey, Level, Policy);

impl SchemaCache {
    pub(crate) fn new(bytes: usize) -> Self {
        let sixteenths = |count| bytes / 16 * count;
        Self {
            canonical: ByteCache::new(sixteenths(4)),
            valid: ByteCache::new(sixteenths(1) / 2),
            within_limits: ByteCache::new(sixteenths(1) / 2),
            trees: TreeCache::new(sixteenths(9)),
            essentials: ByteCache::of_mixed_values(sixteenths(3) / 2),
            compatible: ByteCache::new(sixteenths(1) / 2),
            doorkeeper: Doorkeeper::default(),
        }
    }
}

/// The stored text of a schema, and the hashes of its content.
#[derive(Clone, Debug)]
pub(crate) struct Canonical {
    pub(crate) text: String,
    pub(crate) keys: ContentKeys,
    /// Whether parsing the schema by the strict rules for new schemas is known to give this same text and these hashes.
    pub(crate) is_strict: bool,
}

/// The text of a long Avro version without what no verdict depends on, with its references.
#[derive(Debug)]
pub(crate) struct Essentials {
    pub(crate) content: SchemaContent,
    /// The length of the version's whole text.
    pub(crate) whole_bytes: usize,
}

impl Essentials {
    pub(crate) fn memory(&self) -> usize {
        size_of::<Self>() + content_bytes(&self.content) + self.content.text.capacity() - self.content.text.len()
    }
}
