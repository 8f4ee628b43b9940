//! The table item that stores a schema under its id, in its compressed and its decoded form.

use crate::StoreError;
use crate::protocol::key::Key;
use crate::references::intent::{INTENT, IntentId};
use crate::table::attributes::{Attributes, number, wrong};
use crate::table::{Item, Value};
use crate::versions::row;
use registrar_model::{Guid, SchemaContent, Sha256Hash};

pub(crate) const CHUNKS: &str = "ck";

/// A schema as it is read by its id, decompressed and with its hashes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SchemaItem {
    /// The SHA-256 hash of the schema's exact type, text, references, metadata and rules.
    pub hash: Sha256Hash,
    /// The guid, which identifies the content in all contexts.
    pub guid: Guid,
    /// The schema's text, with its type, references, metadata and rules.
    pub content: SchemaContent,
}

/// A schema as the table stores it under its id. [`Store::decompress`](crate::Store::decompress) gives its content.
#[derive(Clone, Debug)]
pub struct CompressedSchema(pub(crate) Item);

impl CompressedSchema {
    /// Returns the bytes that this table item takes in memory. For a schema that is split over further items (chunks),
    /// those are not counted, because they have not been read.
    pub fn bytes(&self) -> usize {
        self.0.memory()
    }
}

/// The attributes of a schema's table item: its hashes, and either its compressed content or the keys of the further
/// items (chunks) that hold a large one.
pub(crate) struct SchemaHead<'a> {
    pub(crate) hash: Sha256Hash,
    pub(crate) guid: Guid,
    pub(crate) chunks: Option<Chunks>,
    pub(crate) body: Option<&'a [u8]>,
}

impl<'a> SchemaHead<'a> {
    pub(crate) fn decode(item: &'a Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        Ok(Self {
            hash: Sha256Hash(item.digest(row::HASH)?),
            guid: Guid(item.digest(row::GUID)?),
            chunks: Chunks::decode(&item)?,
            body: item.optional_binary(row::BODY)?,
        })
    }
}

/// Identifies the parts (chunks) in which a schema is stored if it is too large for one item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Chunks {
    pub(crate) intent: IntentId,
    pub(crate) count: u16,
}

impl Chunks {
    /// Returns the keys of the chunks in order. `hash` is the hash of the schema's exact content.
    pub fn keys(self, hash: Sha256Hash) -> Vec<Key> {
        (0..self.count).map(|number| Key::Chunk(hash, self.intent, number)).collect()
    }

    pub(crate) fn attributes(self) -> [(&'static str, Value<'static>); 2] {
        [(CHUNKS, number(self.count)), (INTENT, self.intent.value())]
    }

    pub(crate) fn decode(item: &Attributes<'_>) -> Result<Option<Self>, StoreError> {
        let Some(count) = item.optional_number::<u8>(CHUNKS)? else { return Ok(None) };
        Ok(Some(Self { count: count.into(), intent: IntentId::decode(item)?.ok_or_else(|| wrong(INTENT, None))? }))
    }
}
