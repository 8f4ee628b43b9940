//! The stored items that map a schema's content to its id (a fingerprint), and that count the versions which use the id
//! (the fingerprint and its shares).

use super::item::Chunks;
use crate::StoreError;
use crate::references::intent::CLOSED;
use crate::table::Item;
use crate::table::attributes::{Attributes, schema_id};
use crate::versions::row;
use registrar_model::{Guid, SchemaId, SchemaType};

pub(crate) const USES: &str = "us";
pub(crate) const OPEN_SHARES: &str = "sm";
pub(crate) const TYPE: &str = "ty";

/// The item that maps a schema's content to its id within a context, and counts the uses of that id. An import can give
/// a content further ids, and each has such an item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fingerprint {
    /// The id that the schema has in this context.
    pub id: SchemaId,
    /// How many versions use the id. All versions that are counted in one `Share` item count as one use here.
    pub uses: u64,
    /// The schema's guid, which identifies it in all contexts. A delete needs it to remove the id from the index of
    /// guids.
    pub guid: Guid,
    /// Identifies the chunks of a schema that is too large for one item. `None` if the schema is stored in one item.
    pub chunks: Option<Chunks>,
    /// One bit for each of the 16 `Share` items, which count further uses of the id. A bit is set if that item exists
    /// and accepts new uses, which ends when an import gives the content another id.
    pub open_shares: u16,
    /// The schema type, so that a delete can lower the count of that type. Items of registrar 0.1.0 may lack it.
    pub schema_type: Option<SchemaType>,
}

impl Fingerprint {
    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        Ok(Self {
            id: schema_id(&item, row::ID)?,
            uses: item.number(USES)?,
            guid: Guid(item.digest(row::GUID)?),
            chunks: Chunks::decode(&item)?,
            open_shares: item.optional_number(OPEN_SHARES)?.unwrap_or(0),
            schema_type: item.optional_text(TYPE)?.and_then(SchemaType::parse),
        })
    }
}

/// An item that counts the versions which use a schema id, for one sixteenth of the subjects. Their registrations write
/// it instead of the schema's one `Fingerprint` item, so that registrations of a popular schema rarely conflict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Share {
    /// The schema id whose uses this item counts.
    pub id: SchemaId,
    /// How many versions use the schema id, among the sixteenth of the subjects that this item counts.
    pub uses: u64,
    /// Whether this item counts no new versions, because an import has given the schema another id. While it is false,
    /// `id` is the id that new versions of the schema get.
    pub closed: bool,
}

impl Share {
    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        Ok(Self { closed: item.flag(CLOSED)?, id: schema_id(&item, row::ID)?, uses: item.number(USES)? })
    }
}
