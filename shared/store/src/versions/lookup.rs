//! The index entry (lookup row) that tells which version of a subject has a given schema.

use super::{row, state};
use crate::StoreError;
use crate::subjects::head::Head;
use crate::table::Item;
use crate::table::attributes::{Attributes, schema_id, version};
use registrar_model::{DatedState, MetadataDiscriminator, SchemaId, Sha256Hash, Version};

pub(crate) const SEVERAL: &str = "du";

/// The index entry (lookup row) that finds a subject's version by its schema. If several versions have that schema, it
/// normally points to the newest, and to a live one if there is one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lookup {
    /// The number of the version that has the schema.
    pub version: Version,
    /// The schema id of the version.
    pub id: SchemaId,
    /// The hash of the version's exact content.
    pub hash: Sha256Hash,
    /// Distinguishes schemas that share this index entry but differ in `confluent:version` or in having empty metadata.
    pub discriminator: MetadataDiscriminator,
    /// Whether this single version was soft-deleted. The delete of a whole subject does not set this.
    pub deleted: bool,
    /// Whether the version is enabled, deprecated or disabled.
    pub state: DatedState,
    /// The revision of the subject at which the version's row was written.
    pub created_at_revision: u64,
    /// Whether several versions of the subject may have this schema. That can follow from an import, an explicit
    /// version number or `confluent:version`, for example.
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

    /// Whether the version is not soft-deleted, either by itself or with its whole subject, whose state is `head`.
    pub fn is_live(&self, head: &Head) -> bool {
        !self.deleted && self.created_at_revision > head.deleted_through
    }
}
