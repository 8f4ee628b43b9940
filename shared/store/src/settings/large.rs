//! Large configurations. Every write pays for the size of the head and of the guard items that it checks. So these hold
//! a configuration only while it is small. A larger one lies in an item of its own, and they hold its stamp.

use crate::protocol::key::{Key, fnv1a};
use crate::subjects::head::APART;
use crate::table::attributes::{Attributes, binary, text};
use crate::table::{Change, Item, Value};
use crate::{ByteCache, FetchedItems, ProtocolStep, Store, StoreError};

/// With this many bytes, a head or guard item with a usual name still costs one write unit.
const INLINE_BYTES: usize = 512;

/// Items of configurations by their key. A reader compares the stamp, so an old one is never used.
pub(crate) type ConfigCache = ByteCache<Key, Item>;

/// Where encoded configurations go.
pub(crate) struct ConfigPlacement {
    /// The attributes of the head or guard item.
    pub(crate) inline: Vec<(&'static str, Value<'static>)>,
    /// The item beside it.
    pub(crate) apart: Option<Change>,
}

impl ConfigPlacement {
    /// `revision` is that of the head or guard item after the change.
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
    /// As [`Store::fetch`], and heads and settings come with their configurations also where these lie apart. Each such
    /// configuration costs a round trip the first time that a process needs it.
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

    /// Returns false if a configuration has changed since its stamp was read.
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
