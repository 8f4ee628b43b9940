//! The row that answers "which version has this content".

use super::{row, state};
use crate::StoreError;
use crate::subjects::head::Head;
use crate::table::Item;
use crate::table::attributes::{Attributes, schema_id, version};
use registrar_model::{DatedState, MetadataDiscriminator, SchemaId, Sha256Hash, Version};

pub(crate) const SEVERAL: &str = "du";

/// The row that finds a subject's version by its content. It points to the newest version with that content, and to a
/// live one if there is one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lookup {
    /// The version.
    pub version: Version,
    /// Its schema id.
    pub id: SchemaId,
    /// Hash of its exact content.
    pub hash: Sha256Hash,
    /// Distinguishes contents that share a lookup row but differ in `confluent:version` or in having empty metadata.
    pub discriminator: MetadataDiscriminator,
    /// Whether that version is soft-deleted by itself.
    pub deleted: bool,
    /// The state of that version.
    pub state: DatedState,
    /// The revision of the head that created that version.
    pub created_at_revision: u64,
    /// Whether more than one version of the subject may be filed under this key: an explicit version, IMPORT and
    /// `confluent:version` do that.
    pub several: bool,
}

impl Lookup {
    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        Ok(Self {
            version: version(&item, row::NUMBER)?,
            id: schema_id(&item, row::ID)?,
            hash: Sha256Hash(item.digest(row::HASH)?),
            discriminator: row::decode_discriminator(&item)?,
            deleted: item.flag(row::DELETED)?,
            created_at_revision: item.number(row::CREATED_AT_REVISION)?,
            several: item.flag(SEVERAL)?,
            state: state::decode(&item)?,
        })
    }

    /// Whether the version is live at the moment of `head`.
    pub fn is_live(&self, head: &Head) -> bool {
        !self.deleted && self.created_at_revision > head.deleted_through
    }
}
