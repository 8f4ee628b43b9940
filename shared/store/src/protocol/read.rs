//! Strongly consistent reads of single items, in batches.

use super::key::{Key, Scope};
use crate::codec::Vault;
use crate::keyring::{Keyring, SealPlace};
use crate::schemas::body::type_in_body;
use crate::schemas::fingerprint::{Fingerprint, Share};
use crate::schemas::item::{Chunks, SchemaHead, SchemaItem};
use crate::settings::item::SettingsItem;
use crate::subjects::codec::decode_versions;
use crate::subjects::head::{Head, PURGED};
use crate::table::attributes::{Attributes, wrong};
use crate::table::{Address, Consistency, Fault, Found, Item, limits};
use crate::versions::lookup::Lookup;
use crate::versions::row::{BODY, HASH, VersionRow};
use crate::{ProtocolStep, Store, StoreError};
use futures_util::future::Either;
use registrar_model::{ContextName, SchemaContent, SchemaId, SchemaType, Sha256Hash, Subject, Version};
use std::collections::HashMap;

/// Items as read, by their key. Each was current at some moment of the call, not all at the same one.
#[derive(Debug, Default)]
pub struct Fetched {
    /// Sorted by key.
    pub(crate) items: Vec<(Key, Option<Item>)>,
    keys: Keyring,
}

impl Fetched {
    pub(crate) fn item(&self, key: &Key) -> Option<&Item> {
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

    /// The share of a content that counts for a subject.
    pub fn share(&self, subject: &Subject, hash: Sha256Hash) -> Result<Option<Share>, StoreError> {
        self.item(&Key::share(subject, hash)).map(Share::decode).transpose()
    }

    /// The answer of a permanent delete of the subject whose sweep has not ended.
    pub fn purged(&self, subject: &Subject) -> Result<Option<Vec<Version>>, StoreError> {
        let Some(head) = self.item(&Key::Head(subject.clone())) else { return Ok(None) };
        Attributes::of(head).optional_binary(PURGED)?.map(decode_versions).transpose()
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

    pub(crate) fn read_batch(&self, addresses: &[Address]) -> impl Future<Output = Result<Vec<Found>, StoreError>> {
        match &self.trace {
            Some(trace) => Either::Left(Box::pin(self.read_traced(trace, addresses))),
            None => Either::Right(self.read_provided(addresses)),
        }
    }

    /// The first read of a request takes the items of its proviso along.
    pub(crate) fn read_provided(&self, addresses: &[Address]) -> impl Future<Output = Result<Vec<Found>, StoreError>> {
        let has_room = addresses.len() + 2 <= limits::MAX_READS;
        match has_room.then(|| self.unread_proviso()).flatten() {
            Some(proviso) => Either::Left(Box::pin(self.read_with(proviso, addresses))),
            None => Either::Right(self.read_addresses(addresses, self.consistency())),
        }
    }

    /// Reads until no address is left unread.
    pub(crate) async fn read_addresses(
        &self,
        addresses: &[Address],
        consistency: Consistency,
    ) -> Result<Vec<Found>, StoreError> {
        let read = self.retry_call_with(Vec::new(), |mut found| async move {
            let outcome = self.read_rest(addresses, consistency, &mut found).await;
            (outcome.map(|()| std::mem::take(&mut found)), found)
        });
        Ok(read.await?)
    }

    /// One call for the addresses that earlier calls have not `found`.
    async fn read_rest(
        &self,
        addresses: &[Address],
        consistency: Consistency,
        found: &mut Vec<Found>,
    ) -> Result<(), Fault> {
        if found.is_empty() {
            *found = self.shared.table.read(addresses, consistency).await?;
        } else {
            let unread = addresses.iter().cloned().zip(&mut *found).filter(|(_, found)| **found == Found::Unread);
            let (rest, places): (Vec<_>, Vec<_>) = unread.unzip();
            let more = self.shared.table.read(&rest, consistency).await?;
            places.into_iter().zip(more).for_each(|(place, found)| *place = found);
        }
        if found.contains(&Found::Unread) { Err(Fault::Busy("keys left unprocessed".to_owned())) } else { Ok(()) }
    }

    /// A schema by id, in one round trip unless its body is in chunks.
    pub async fn schema(&self, context: &ContextName, id: SchemaId) -> Result<Option<SchemaItem>, StoreError> {
        let Some(item) = self.get(&Key::Schema(context.clone(), id)).await? else { return Ok(None) };
        self.schema_of(&item).await
    }

    /// The language of an id. It needs no key for sealed values.
    pub(crate) async fn schema_type(
        &self,
        context: &ContextName,
        id: SchemaId,
    ) -> Result<Option<SchemaType>, StoreError> {
        let Some(item) = self.get(&Key::Schema(context.clone(), id)).await? else { return Ok(None) };
        let SchemaHead { hash, chunks, body, .. } = SchemaHead::decode(&item)?;
        let Some(chunks) = chunks else { return type_in_body(body.ok_or_else(|| wrong(BODY, None))?).map(Some) };
        let addresses: Vec<Address> = chunks.keys(hash).iter().map(Key::address).collect();
        self.joined(&addresses, Consistency::Strong).await?.map(|body| type_in_body(&body)).transpose()
    }

    async fn schema_of(&self, item: &Item) -> Result<Option<SchemaItem>, StoreError> {
        let SchemaHead { hash, guid, chunks, body } = SchemaHead::decode(item)?;
        let content = match chunks {
            None => Some(self.content(body.ok_or_else(|| wrong(BODY, None))?, hash)?),
            Some(chunks) => Box::pin(self.chunked(chunks, hash)).await?,
        };
        Ok(content.map(|content| SchemaItem { hash, guid, content }))
    }

    /// An eventual read costs half. It counts if it gives the content that the schema item names. Chunks are deleted with their
    /// schema, so if a strong read misses some, the schema was deleted during this read.
    async fn chunked(&self, chunks: Chunks, hash: Sha256Hash) -> Result<Option<SchemaContent>, StoreError> {
        let addresses: Vec<Address> = chunks.keys(hash).iter().map(Key::address).collect();
        if let Some(exact_hash) = self.shared.exact_hash
            && let Some(body) = self.joined(&addresses, Consistency::Eventual).await?
            && let Ok(content) = self.content(&body, hash)
            && exact_hash(&content) == hash
        {
            return Ok(Some(content));
        }
        self.joined(&addresses, self.consistency()).await?.map(|body| self.content(&body, hash)).transpose()
    }

    async fn joined(&self, chunks: &[Address], consistency: Consistency) -> Result<Option<Vec<u8>>, StoreError> {
        let mut body = Vec::new();
        for found in self.read_addresses(chunks, consistency).await? {
            let Some(item) = found.into_item() else { return Ok(None) };
            body.extend_from_slice(Attributes::of(&item).binary(BODY)?);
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
            let schema = self.schema_of(item).await?;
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
