//! Stores a large configuration in an item of its own, and reads it back.
//!
//! Every write pays for the size of the subject's item and of the settings items that it checks. So those hold a
//! configuration only while it is small, and otherwise only its revision and checksum.

use crate::protocol::key::{Key, fnv1a};
use crate::subjects::head::APART;
use crate::table::attributes::{Attributes, binary, text};
use crate::table::{Change, Item, Value};
use crate::{ByteCache, FetchedItems, ProtocolStep, Store, StoreError};

/// The most bytes of configuration that are stored inside the item of a subject, a context or the registry. With a name
/// of usual length, that item then still costs one write unit.
const INLINE_BYTES: usize = 512;

/// A cache of large configurations. A reader compares their revision and checksum, so an outdated one is never used.
pub(crate) type ConfigCache = ByteCache<Key, Item>;

/// Where serialized configurations are stored: inside the item of their subject or scope, or in an item of their own.
pub(crate) struct ConfigPlacement {
    /// The attributes for the item of the subject or scope: the configurations if they are small, and otherwise the
    /// revision and checksum of their separate item.
    pub(crate) inline: Vec<(&'static str, Value<'static>)>,
    /// The write of the separate item that holds large configurations. `None` if they fit inline.
    pub(crate) apart: Option<Change>,
}

impl ConfigPlacement {
    /// Decides by their size whether configurations are stored inline or in an item of their own. `revision` is the
    /// revision that their subject or scope has after the change.
    pub(crate) fn of(configs: Vec<(&'static str, Vec<u8>)>, revision: u64) -> Self {
        let all: Vec<u8> = configs.iter().flat_map(|(_, bytes)| bytes).copied().collect();
        let mut attributes: Vec<_> = configs.into_iter().map(|(name, bytes)| (name, binary(bytes))).collect();
        if all.len() <= INLINE_BYTES {
            return Self { inline: attributes, apart: None };
        }
        // A restored table may come to the same revision a second time.
        let stamp = (APART, text(format!("{revision}-{:x}", fnv1a(&all))));
        attributes.push(stamp.clone());
        Self { inline: vec![stamp], apart: Some(Change::Put(attributes)) }
    }
}

impl Store {
    /// Reads items like [`Store::fetch`], and also loads the large configurations of subjects and scopes, which have
    /// items of their own. Each of those costs a round trip unless the process has it cached.
    pub async fn fetch_with_configs(&self, keys: impl IntoIterator<Item = Key>) -> Result<FetchedItems, StoreError> {
        let mut fetched = self.fetch(keys).await?;
        if fetched.items.iter().any(|(_, item)| stamp(item.as_ref()).is_some()) {
            let mut budget = self.retry_budget();
            while !Box::pin(self.add_configs(&mut fetched)).await? {
                Box::pin(budget.conflict("read a configuration")).await?;
                let keys: Vec<Key> = fetched.items.into_iter().map(|(key, _)| key).collect();
                fetched = Box::pin(self.fetch(keys)).await?;
            }
        }
        Ok(fetched)
    }

    /// Merges each large configuration into the fetched item of its subject or scope. Returns false if a configuration
    /// has changed since that item was read.
    async fn add_configs(&self, fetched: &mut FetchedItems) -> Result<bool, StoreError> {
        for (key, item) in &mut fetched.items {
            let (Some(key), Some(item)) = (config_key(key), item) else { continue };
            let Some(wanted) = stamp(Some(item)) else { continue };
            let config = self.config_item(key, &wanted).await?;
            if !self.confirms(ProtocolStep::ConfigStamp, stamp(config.as_ref()) == Some(wanted)) {
                return Ok(false);
            }
            for (name, value) in config.iter().flat_map(Item::attributes) {
                *item = item.with(name, Some(value));
            }
        }
        Ok(true)
    }

    async fn config_item(&self, key: Key, wanted: &Value<'_>) -> Result<Option<Item>, StoreError> {
        let cached = self.shared.configs.get(&key);
        if stamp(cached.as_ref()).as_ref() == Some(wanted) {
            return Ok(cached);
        }
        Ok(self.get(&key).await?.inspect(|item| self.shared.configs.insert(key, item.clone(), item.memory())))
    }
}

fn stamp(item: Option<&Item>) -> Option<Value<'_>> {
    Attributes::of(item?).get(APART)
}

fn config_key(key: &Key) -> Option<Key> {
    match key {
        Key::Head(subject) => Some(Key::SubjectConfig(subject.clone())),
        Key::Settings(scope, _) => Some(Key::ScopeConfig(scope.clone())),
        _ => None,
    }
}
