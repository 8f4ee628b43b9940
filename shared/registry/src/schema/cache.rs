//! Work on schema texts that repeats: parsing, validating, hashing, comparing.
//!
//! Each result follows from its input alone and is kept under the SHA-256 of that input. So no write, of this process
//! or another, can make it untrue. Refusals are not kept, and neither are the results for a text that comes for the
//! first time: most texts that builds check never come again.

use crate::LIGHT_BYTES;
use registrar_formats::{NamedText, Schema, SchemaError, Strictness, parse_once, source_hash};
use registrar_model::{Level, Policy, SchemaContent, Sha256Hash};
use registrar_store::{ByteCache, ContentKeys, Doorkeeper};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::{Arc, OnceLock};

/// The results, bounded in bytes.
#[derive(Debug)]
pub(crate) struct SchemaCache {
    canonical: ByteCache<FormKey, Arc<Canonical>>,
    /// The forms that are valid, and whether by the strict rules.
    valid: ByteCache<(FormKey, bool), ()>,
    /// A tree takes many times the memory of its text, so only those that were compared are kept.
    trees: ByteCache<FormKey, Schema>,
    /// The steps of comparisons that found no difference.
    pub(crate) compatible: ByteCache<Comparison, u64>,
    doorkeeper: Doorkeeper,
}

type FormKey = (Sha256Hash, Strictness, bool);
/// A new form, an old one, and the rules. Other rules are settings of the process.
type Comparison = (FormKey, FormKey, Level, Policy);

impl SchemaCache {
    pub(crate) fn new(bytes: usize) -> Self {
        let sixteenths = |count| bytes / 16 * count;
        Self {
            canonical: ByteCache::new(sixteenths(7)),
            valid: ByteCache::new(sixteenths(1)),
            trees: ByteCache::new(sixteenths(7)),
            compatible: ByteCache::new(sixteenths(1)),
            doorkeeper: Doorkeeper::default(),
        }
    }
}

/// The stored text of a schema, and the hashes of its content.
#[derive(Clone, Debug)]
pub(crate) struct Canonical {
    pub(crate) text: String,
    pub(crate) keys: ContentKeys,
    /// Whether the rules for new schemas are known to give the same.
    pub(crate) is_strict: bool,
}

/// All that a schema is made from.
#[derive(Clone, Debug)]
pub(crate) struct Source {
    /// With the text as it was given.
    pub(super) content: SchemaContent,
    pub(super) referenced: Vec<NamedText>,
    /// `None` for long texts and those that are new to the process, of which nothing is kept.
    hash: Option<Sha256Hash>,
    cache: Arc<SchemaCache>,
}

impl Source {
    pub(super) fn new(content: SchemaContent, referenced: Vec<NamedText>, cache: Arc<SchemaCache>) -> Arc<Self> {
        let mut source = Self { content, referenced, hash: None, cache };
        if source.bytes() <= LIGHT_BYTES {
            // A fast hash suffices for admission. The key of the cache is the SHA-256 of the whole source.
            let fast_hash = BuildHasherDefault::<DefaultHasher>::new().hash_one(&source.content.text);
            if source.cache.doorkeeper.record(fast_hash.to_le_bytes()) {
                source.hash = Some(source_hash(&source.content, &source.referenced));
            }
        }
        Arc::new(source)
    }

    pub(super) fn with_text(self: Arc<Self>, text: String) -> Arc<Self> {
        let Self { content, referenced, cache, .. } = Arc::unwrap_or_clone(self);
        Self::new(SchemaContent { text, ..content }, referenced, cache)
    }

    /// How long all texts are together.
    pub(super) fn bytes(&self) -> usize {
        self.content.text.len() + self.referenced.iter().map(|other| other.text.len()).sum::<usize>()
    }
}

/// A source as it is read by one set of rules. It is parsed when a result is needed that the cache does not have.
#[derive(Clone, Debug)]
pub(crate) struct LazySchema {
    source: Arc<Source>,
    strictness: Strictness,
    is_normalized: bool,
    /// The tree before normalizing, if it was at hand.
    plain: Option<Schema>,
    tree: OnceLock<Schema>,
}

impl LazySchema {
    pub(super) fn new(source: &Arc<Source>, strictness: Strictness) -> Self {
        Self { source: Arc::clone(source), strictness, is_normalized: false, plain: None, tree: OnceLock::new() }
    }

    pub(super) fn normalized(&self) -> Self {
        Self { is_normalized: true, plain: self.tree.get().cloned(), ..Self::new(&self.source, self.strictness) }
    }

    /// Another text with the same references.
    pub(super) fn with_text(&self, text: String) -> Self {
        Self::new(&Arc::clone(&self.source).with_text(text), Strictness::Existing)
    }

    /// The same source by the rules for new schemas; `None` for a normalized form.
    pub(super) fn as_new(&self) -> Option<Self> {
        let tree = self.tree.get().and_then(Schema::as_new).map(OnceLock::from).unwrap_or_default();
        (!self.is_normalized).then(|| Self { tree, ..Self::new(&self.source, Strictness::New) })
    }

    /// How long all texts are together.
    pub(crate) fn bytes(&self) -> usize {
        self.source.bytes()
    }

    /// The texts of all that it refers to.
    pub(crate) fn referenced(&self) -> &[NamedText] {
        &self.source.referenced
    }

    /// Whether the process sees this text for the first time, and any thread may work on it.
    pub(super) fn is_short_and_new(&self) -> bool {
        self.source.hash.is_none() && self.bytes() <= LIGHT_BYTES
    }

    /// The key of a comparison with an older form; `None` if either is not kept.
    pub(crate) fn comparison(&self, old: &Self, level: Level, policy: Policy) -> Option<Comparison> {
        Some((self.key()?, old.key()?, level, policy))
    }

    /// The stored text and the hashes, which `of` makes from the tree.
    pub(super) fn canonical(&mut self, of: impl FnOnce(&Schema) -> Canonical) -> Result<Canonical, SchemaError> {
        let cache = &self.source.cache.canonical;
        let key = self.key();
        if let Some(cached) = key.and_then(|key| cache.get(&key)) {
            return Ok(Canonical::clone(&cached));
        }
        let made = of(self.tree()?);
        if let Some(key) = key {
            cache.insert(key, Arc::new(made.clone()), size_of::<Canonical>() + made.text.len());
        }
        self.plain = None;
        Ok(made)
    }

    pub(super) fn validate(&self, strict: bool) -> Result<(), SchemaError> {
        let cache = &self.source.cache.valid;
        let key = self.key().map(|key| (key, strict));
        if key.and_then(|key| cache.get(&key)).is_none() {
            self.tree()?.validate(strict)?;
            key.inspect(|&key| cache.insert(key, (), 0));
        }
        Ok(())
    }

    pub(super) fn tree(&self) -> Result<&Schema, SchemaError> {
        if let Some(tree) = self.tree.get() {
            return Ok(tree);
        }
        let tree = self.cached_tree().map_or_else(|| self.parse(), Ok)?;
        Ok(self.tree.get_or_init(|| tree))
    }

    /// The tree, which is kept for the next comparison.
    pub(super) fn tree_to_compare(&self) -> Result<Schema, SchemaError> {
        if let Some(cached) = self.cached_tree() {
            return Ok(cached);
        }
        let tree = self.tree()?;
        if let Some(key) = self.key() {
            self.source.cache.trees.insert(key, tree.clone(), tree.memory(self.source.bytes()));
        }
        Ok(tree.clone())
    }

    fn cached_tree(&self) -> Option<Schema> {
        self.source.cache.trees.get(&self.key()?)
    }

    fn parse(&self) -> Result<Schema, SchemaError> {
        let Source { content, referenced, .. } = &*self.source;
        let parse = || match self.strictness {
            Strictness::Existing if self.bytes() <= LIGHT_BYTES => {
                parse_once(content.schema_type, &content.text, referenced)
            }
            strictness => registrar_formats::parse(content.schema_type, &content.text, referenced, strictness),
        };
        let plain = self.plain.clone().map_or_else(parse, Ok)?;
        if self.is_normalized { plain.normalized() } else { Ok(plain) }
    }

    fn key(&self) -> Option<FormKey> {
        Some((self.source.hash?, self.strictness, self.is_normalized))
    }
}
