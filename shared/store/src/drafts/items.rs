//! The stored form of a subject's drafts, which are proposed schemas that are not versions yet
//! (`docs/guides/versions.md`). One item lists the drafts, and each draft has another item with its schema.
//!
//! A draft never changes, and its number is never given again. So the list alone decides whether a draft exists.

use super::codec::{decode_drafts, encode_drafts};
use crate::schemas::body::CHUNK_BYTES;
use crate::table::attributes::{Attributes, binary, number};
use crate::table::{Change, Item};
use crate::versions::row::BODY;
use crate::{FetchedItems, Key, Store, StoreError};
use registrar_model::{SchemaContent, SchemaType, Sha256Hash, Subject};
use std::fmt;

/// The largest size of a draft's compressed schema. It fits into one item, so a draft is never split into chunks.
pub const MAX_DRAFT_BYTES: usize = CHUNK_BYTES;

pub(crate) const DRAFTS_REVISION: &str = "dr";
const LAST: &str = "n";

/// The number of a draft within its subject, from 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct DraftNumber(pub u64);

impl fmt::Display for DraftNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// What a subject's list of drafts says about one draft: its number, type, hash, author and time, but not its schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DraftEntry {
    /// The number of the draft within its subject.
    pub number: DraftNumber,
    /// The schema type of the draft.
    pub schema_type: SchemaType,
    /// The hash of the draft's schema, with the text as it was posted. It is needed to decrypt sensitive metadata.
    pub hash: Sha256Hash,
    /// The principal that created the draft, if that is known.
    pub author: Option<String>,
    /// When the draft was created, in milliseconds since the epoch.
    pub created: u64,
}

/// A draft, which is a proposed schema that is not a version of its subject yet, together with that schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Draft {
    /// The draft's number, type, hash, author and time, from the subject's list of drafts.
    pub entry: DraftEntry,
    /// The draft's schema: its text as it was posted, with its references, metadata and rules.
    pub content: SchemaContent,
}

/// The list of a subject's drafts. A subject without this item has no drafts. The item is never removed, so that the
/// number of a draft is never used again.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DraftList {
    /// The revision number of the list of drafts, which grows by one with each change.
    pub(crate) revision: u64,
    /// The highest number that a draft has had.
    pub(crate) last: DraftNumber,
    /// The drafts, sorted by number.
    pub entries: Vec<DraftEntry>,
}

impl DraftList {
    /// Returns the list's entry for the draft with this number, or `None` if there is no such draft.
    pub fn entry(&self, number: DraftNumber) -> Option<&DraftEntry> {
        self.entries.iter().find(|entry| entry.number == number)
    }

    /// Returns the number of the next draft.
    pub fn next_number(&self) -> DraftNumber {
        DraftNumber(self.last.0.saturating_add(1))
    }

    pub(crate) fn decode(item: Option<&Item>) -> Result<Self, StoreError> {
        let Some(item) = item.map(Attributes::of) else { return Ok(Self::default()) };
        Ok(Self {
            entries: decode_drafts(item.binary(BODY)?)?,
            revision: item.number(DRAFTS_REVISION)?,
            last: DraftNumber(item.number(LAST)?),
        })
    }

    pub(crate) fn put(&self) -> Change {
        Change::Put(vec![
            (BODY, binary(encode_drafts(&self.entries))),
            (DRAFTS_REVISION, number(self.revision)),
            (LAST, number(self.last.0)),
        ])
    }
}

impl FetchedItems {
    /// Returns the list of a subject's drafts from the fetched items. It is empty if they do not include that list.
    pub fn drafts(&self, subject: &Subject) -> Result<DraftList, StoreError> {
        DraftList::decode(self.item(&Key::Drafts(subject.clone())))
    }
}

impl Store {
    /// Reads the list of the drafts of a subject.
    pub async fn drafts(&self, subject: &Subject) -> Result<DraftList, StoreError> {
        DraftList::decode(self.get(&Key::Drafts(subject.clone())).await?.as_ref())
    }

    /// Decodes the draft that `entry` lists from the `fetched` items. Returns `None` if they lack its content, because
    /// they were read before the draft was created or after it was removed.
    ///
    /// # Errors
    /// [`StoreError::Locked`] if the store lacks the key of a sensitive value.
    pub fn draft(
        &self,
        fetched: &FetchedItems,
        subject: &Subject,
        entry: &DraftEntry,
    ) -> Result<Option<Draft>, StoreError> {
        let Some(item) = fetched.item(&Key::Draft(subject.clone(), entry.number)) else { return Ok(None) };
        let content = self.content(Attributes::of(item).binary(BODY)?, entry.hash)?;
        Ok(Some(Draft { entry: entry.clone(), content }))
    }
}
