//! Defines an intent: the stored list of the items that a registration writes before its transaction, so that they can
//! be removed if it never commits. Those items are records of schema references (pins) and parts of a large schema
//! (chunks).

use super::codec::{decode_targets, encode_targets};
use super::pin::PinKey;
use crate::protocol::key::Key;
use crate::schemas::item::{CHUNKS, Chunks};
use crate::table::attributes::{Attributes, binary, number, schema_id, text, wrong};
use crate::table::{Change, Item, Value};
use crate::versions::row::{HASH, ID, TARGETS, Target, VersionRow};
use crate::{Runtime, StoreError};
use registrar_model::{SchemaId, Sha256Hash, Subject};
use std::fmt;

pub(crate) const INTENT: &str = "it";
pub(crate) const SUBJECT: &str = "sj";
pub(crate) const CLOSED: &str = "cl";

const RANDOM_BITS: u32 = 80;

/// The id of an intent, which lists the items that a registration writes ahead of its transaction. It consists of the
/// time and random bits. It is part of the keys of those items, so no two registrations share one of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct IntentId(pub(crate) u128);

impl IntentId {
    /// The highest possible id, which serves as the upper bound of a range of keys.
    pub const LAST: Self = Self(u128::MAX);

    /// Creates an id from the current time and random bits.
    pub fn new(runtime: &Runtime) -> Self {
        Self(u128::from(runtime.now_millis()) << RANDOM_BITS | runtime.token() >> (u128::BITS - RANDOM_BITS))
    }

    /// Returns when the id was created, in milliseconds since the epoch.
    pub(crate) fn made(self) -> u64 {
        u64::try_from(self.0 >> RANDOM_BITS).unwrap_or(u64::MAX)
    }

    /// Reads an id from the text that its `Display` writes.
    pub fn parse(text: &str) -> Option<Self> {
        u128::from_str_radix(text, 16).ok().map(Self)
    }

    pub(crate) fn decode(item: &Attributes<'_>) -> Result<Option<Self>, StoreError> {
        Ok(item.optional_digest(INTENT)?.map(|bytes| Self(u128::from_be_bytes(bytes))))
    }

    pub(crate) fn value(self) -> Value<'static> {
        binary(self.0.to_be_bytes())
    }
}

impl fmt::Display for IntentId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

/// A list of pins (records of references) and chunks (parts of a large schema) that no version holds, so that they can
/// be removed if their writer fails. While the intent is open, its registration may still commit, which removes the
/// intent. Once it is closed, it is only a list of what to remove.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Intent {
    /// The id of this list of items that were written ahead of a transaction. It is part of the key of each of those
    /// items.
    pub id: IntentId,
    /// The subject of the version for which the listed items were written.
    pub subject: Subject,
    /// The schema id of the version for which the listed items were written.
    pub schema: SchemaId,
    /// The hash of the schema for which the listed items were written. It is part of the keys of a large schema's
    /// chunks.
    pub hash: Sha256Hash,
    /// The versions that the schema refers to. Each gets a pin, which records the reference.
    pub targets: Vec<Target>,
    /// How many chunks (parts of a large schema) are written ahead of the transaction. It is 0 if there are none.
    pub chunks: u16,
}

impl Intent {
    /// Rebuilds the list of the items (pins) that record a stored version's references, so that they can be checked or
    /// removed. Returns `None` if the version has no references.
    pub fn of_row(subject: &Subject, row: &VersionRow) -> Option<Self> {
        let id = row.intent?;
        let targets = row.targets.clone();
        Some(Self { id, subject: subject.clone(), schema: row.id, hash: row.hash, targets, chunks: 0 })
    }

    pub(crate) fn key(&self) -> Key {
        Key::intent(&self.subject, self.id)
    }

    /// Returns the keys of the items (pins) that record the schema's references, one for each referenced version.
    pub fn pins(&self) -> Vec<Key> {
        let pin = |target: &Target| PinKey {
            target: target.subject.clone(),
            version: target.version,
            context: self.subject.context().clone(),
            id: self.schema,
            intent: self.id,
        };
        self.targets.iter().map(pin).map(Key::Pin).collect()
    }

    pub(crate) fn stored_chunks(&self) -> Option<Chunks> {
        (self.chunks > 0).then_some(Chunks { intent: self.id, count: self.chunks })
    }

    pub(crate) fn put(&self, closed: bool) -> Change {
        Change::Put(vec![
            (SUBJECT, text(self.subject.to_string())),
            (ID, number(self.schema.get())),
            (HASH, binary(self.hash.0)),
            (TARGETS, binary(encode_targets(&self.targets))),
            (CHUNKS, number(self.chunks)),
            (CLOSED, Value::Flag(closed)),
        ])
    }

    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        Ok(Self {
            id: IntentId::parse(item.sort_key()).ok_or_else(|| wrong("sk", None))?,
            chunks: item.number(CHUNKS)?,
            schema: schema_id(&item, ID)?,
            targets: decode_targets(item.binary(TARGETS)?)?,
            hash: Sha256Hash(item.digest(HASH)?),
            subject: Subject::parse(item.text(SUBJECT)?),
        })
    }
}
