//! Strongly consistent reads of single items, in batches.

use crate::codec::Vault;
use crate::items::{BODY, Fingerprint, HASH, Head, Lookup, SchemaHead, SchemaItem, SettingsItem, VersionRow};
use crate::key::{Key, Scope};
use crate::keyring::{Keyring, SealPlace};
use crate::table::{Address, Consistency, Fault, Found, Item, limits};
use crate::{ProtocolStep, Store, StoreError, attributes::Attributes};
use registrar_model::{ContextName, SchemaId, Sha256Hash, Subject, Version};
use std::collections::HashMap;

/// Items as read, by their key. Each was current at some moment of the call, not all at the same one.
#[derive(Debug, Default)]
pub struct Fetched {
    /// Sorted by key.
    items: Vec<(Key, Option<Item>)>,
    keys: Keyring,
}

impl Fetched {
    fn item(&self, key: &Key) -> Option<&Item> {
        let at = self.items.binary_search_by(|(other, _)| other.cmp(key)).ok()?;
        self.items[at].1.as_ref()
    }

    /// A subject's head; all zero where absent.
    pub fn head(&self, subject: &Subject) -> Result<Head, StoreError> {
        let vault = Vault { keys: &self.keys, place: SealPlace::Subject(subject) };
        Head::decode(self.item(&Key::Head(subject.clone())), &vault)
    }

    /// One version of a subject.
    pub fn version(&self, subject: &Subject, version: Version) -> Result<Option<VersionRow>, StoreError> {
        self.item(&Key::Version(subject.clone(), version)).map(VersionRow::decode).transpose()
    }

    /// The version with one content.
    pub fn lookup(&self, subject: &Subject, equality: Sha256Hash) -> Result<Option<Lookup>, StoreError> {
        self.item(&Key::Lookup(subject.clone(), equality)).map(Lookup::decode).transpose()
    }

    /// One copy of a scope's settings; nothing set where absent.
    pub fn settings(&self, scope: &Scope, copy: u8) -> Result<SettingsItem, StoreError> {
        SettingsItem::decode(self.item(&Key::Settings(scope.clone(), copy)), scope, &self.keys)
    }

    /// The id of a content.
    pub fn fingerprint(&self, context: &ContextName, hash: Sha256Hash) -> Result<Option<Fingerprint>, StoreError> {
        self.item(&Key::Fingerprint(context.clone(), hash)).map(Fingerprint::decode).transpose()
    }

    /// A further id of a content.
    pub fn other_id(
        &self,
        context: &ContextName,
        hash: Sha256Hash,
        id: SchemaId,
    ) -> Result<Option<Fingerprint>, StoreError> {
        self.item(&Key::OtherId(context.clone(), hash, id)).map(Fingerprint::decode).transpose()
    }

    /// The exact content hash that an id stands for.
    pub fn schema_hash(&self, context: &ContextName, id: SchemaId) -> Result<Option<Sha256Hash>, StoreError> {
        let Some(item) = self.item(&Key::Schema(context.clone(), id)) else { return Ok(None) };
        Attributes::of(item).digest(HASH).map(|hash| Some(Sha256Hash(hash)))
    }
}

impl Store {
    /// Reads items by key, in any order, each strongly consistent. One round trip up to 100 keys or 16 MB. Keys that
    /// are too long for DynamoDB count as absent.
    pub async fn fetch(&self, keys: impl IntoIterator<Item = Key>) -> Result<Fetched, StoreError> {
        let mut items: Vec<(Key, Option<Item>)> = keys.into_iter().map(|key| (key, None)).collect();
        items.sort_unstable_by(|a, b| a.0.cmp(&b.0));
        items.dedup_by(|a, b| a.0 == b.0);
        let mut addresses = Vec::with_capacity(items.len());
        items.retain(|(key, _)| key.possible_address().map(|address| addresses.push(address)).is_some());
        for (batch, items) in addresses.chunks(limits::MAX_READS).zip(items.chunks_mut(limits::MAX_READS)) {
            for (found, (_, item)) in self.read_batch(batch).await?.into_iter().zip(items) {
                *item = found.into_item();
            }
        }
        Ok(Fetched { items, keys: self.keys().clone() })
    }

    /// A subject's head; all zero if it is absent. One round trip, as the other reads of a single item.
    pub async fn head(&self, subject: &Subject) -> Result<Head, StoreError> {
        let item = self.get(&Key::Head(subject.clone())).await?;
        Head::decode(item.as_ref(), &Vault { keys: self.keys(), place: SealPlace::Subject(subject) })
    }

    /// One version of a subject.
    pub async fn version(&self, subject: &Subject, version: Version) -> Result<Option<VersionRow>, StoreError> {
        self.fetch([Key::Version(subject.clone(), version)]).await?.version(subject, version)
    }

    /// The version of a subject that has one content.
    pub async fn lookup(&self, subject: &Subject, equality: Sha256Hash) -> Result<Option<Lookup>, StoreError> {
        self.fetch([Key::Lookup(subject.clone(), equality)]).await?.lookup(subject, equality)
    }

    /// The id of a content in a context.
    pub async fn fingerprint(
        &self,
        context: &ContextName,
        hash: Sha256Hash,
    ) -> Result<Option<Fingerprint>, StoreError> {
        self.fetch([Key::Fingerprint(context.clone(), hash)]).await?.fingerprint(context, hash)
    }

    /// Reads until no address is left unread.
    async fn read_batch(&self, addresses: &[Address]) -> Result<Vec<Found>, StoreError> {
        let read = self.retry_call_with(Vec::new(), |mut found| async move {
            let outcome = self.read_rest(addresses, &mut found).await;
            (outcome.map(|()| std::mem::take(&mut found)), found)
        });
        Ok(read.await?)
    }

    /// One call for the addresses that earlier calls have not `found`.
    async fn read_rest(&self, addresses: &[Address], found: &mut Vec<Found>) -> Result<(), Fault> {
        if found.is_empty() {
            *found = self.shared.table.read(addresses, self.consistency()).await?;
        } else {
            let unread = addresses.iter().cloned().zip(&mut *found).filter(|(_, found)| **found == Found::Unread);
            let (rest, places): (Vec<_>, Vec<_>) = unread.unzip();
            let more = self.shared.table.read(&rest, self.consistency()).await?;
            places.into_iter().zip(more).for_each(|(place, found)| *place = found);
        }
        if found.contains(&Found::Unread) { Err(Fault::Busy("keys left unprocessed".to_owned())) } else { Ok(()) }
    }

    /// A schema by id, in one round trip unless its body is in chunks.
    pub async fn schema(&self, context: &ContextName, id: SchemaId) -> Result<Option<SchemaItem>, StoreError> {
        let Some(item) = self.get(&Key::Schema(context.clone(), id)).await? else { return Ok(None) };
        self.schema_of(context, id, &item).await
    }

    async fn schema_of(
        &self,
        context: &ContextName,
        id: SchemaId,
        item: &Item,
    ) -> Result<Option<SchemaItem>, StoreError> {
        let SchemaHead { hash, guid, chunks, body } = SchemaHead::decode(item)?;
        let schema = |body: &[u8]| Ok(SchemaItem { hash, guid, content: self.content(body, hash)? });
        match body {
            Some(body) => schema(body).map(Some),
            None => Box::pin(self.chunks(context, id, chunks)).await?.as_deref().map(schema).transpose(),
        }
    }

    /// Chunks are deleted with their schema in one transaction. If some are missing, the schema was deleted during this read.
    async fn chunks(&self, context: &ContextName, id: SchemaId, count: u16) -> Result<Option<Vec<u8>>, StoreError> {
        let keys: Vec<Key> = (0..count).map(|number| Key::Chunk(context.clone(), id, number)).collect();
        let fetched = self.fetch(keys.clone()).await?;
        let mut body = Vec::new();
        for key in &keys {
            let Some(item) = fetched.item(key) else { return Ok(None) };
            body.extend_from_slice(Attributes::of(item).binary(BODY)?);
        }
        Ok(Some(body))
    }

    /// Expands the content in a version row; false if the content is in the schema item.
    pub fn expand(&self, row: &mut VersionRow) -> Result<bool, StoreError> {
        row.expand(self)
    }

    /// Several schemas of one context; absent ones are left out.
    pub async fn schemas(
        &self,
        context: &ContextName,
        ids: &[SchemaId],
    ) -> Result<HashMap<SchemaId, SchemaItem>, StoreError> {
        let fetched = self.fetch(ids.iter().map(|id| Key::Schema(context.clone(), *id))).await?;
        let mut schemas = HashMap::new();
        for &id in ids {
            let Some(item) = fetched.item(&Key::Schema(context.clone(), id)) else { continue };
            let schema = self.schema_of(context, id, item).await?;
            schemas.extend(schema.map(|schema| (id, schema)));
        }
        Ok(schemas)
    }

    pub(crate) async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        let Some(address) = key.possible_address() else { return Ok(None) };
        Ok(self.read_batch(&[address]).await?.pop().and_then(Found::into_item))
    }

    pub(crate) fn consistency(&self) -> Consistency {
        if self.enabled(ProtocolStep::StrongRead) { Consistency::Strong } else { Consistency::Eventual }
    }
}
