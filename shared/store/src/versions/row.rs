//! The table item (row) that stores one version of a subject.

use super::state;
use crate::references::codec::decode_targets;
use crate::references::intent::IntentId;
use crate::subjects::head::Head;
use crate::table::Item;
use crate::table::attributes::{Attributes, schema_id, version};
use crate::{Store, StoreError};
use registrar_model::{DatedState, Guid, MetadataDiscriminator, SchemaContent, SchemaId, Sha256Hash, Subject, Version};

pub(crate) const NUMBER: &str = "vn";
pub(crate) const ID: &str = "id";
pub(crate) const HASH: &str = "sh";
pub(crate) const EQUALITY: &str = "eq";
pub(crate) const DISCRIMINATOR: &str = "cv";
pub(crate) const INLINED: &str = "eo";
pub(crate) const GUID: &str = "gd";
pub(crate) const DELETED: &str = "dl";
pub(crate) const CREATED_AT_REVISION: &str = "bn";
pub(crate) const CREATED_BY: &str = "cb";
pub(crate) const IN_SHARE: &str = "sd";
pub(crate) const STATE_NOTE: &str = "sn";
pub(crate) const KEEPS_FEATURES: &str = "kf";
pub(crate) const REFS_REVISION: &str = "rx";
pub(crate) const WRITTEN: &str = "ts";
pub(crate) const FIRST_WRITTEN: &str = "ct";
pub(crate) const RETURNED_FROM: &str = "uf";
pub(crate) const TARGETS: &str = "rt";
pub(crate) const BODY: &str = "bd";

/// One stored version of a subject. Its schema is in `content` only after that has been loaded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VersionRow {
    /// The version's number within its subject.
    pub version: Version,
    /// The schema id.
    pub id: SchemaId,
    /// The hash of the schema's exact content: its type, text, references, metadata and rules.
    pub hash: Sha256Hash,
    /// The hash of the form in which lookups compare schemas. Schemas that a lookup takes for equal have the same one.
    pub equality: Sha256Hash,
    /// Distinguishes contents with one `equality` hash that differ in `confluent:version` or in having empty metadata.
    pub discriminator: MetadataDiscriminator,
    /// The `equality` hash that the content would have without its references, so that a lookup without references
    /// finds this version too. `None` if it has no references.
    pub inlined: Option<Sha256Hash>,
    /// The guid, which identifies the content in all contexts.
    pub guid: Guid,
    /// Whether this single version was soft-deleted. The delete of a whole subject does not set this flag, but raises
    /// `Head::deleted_through`, so use `is_live` to test for both.
    pub deleted: bool,
    /// Whether the version is enabled, deprecated or disabled. A soft delete does not change that.
    pub state: DatedState,
    /// What the users of a deprecated or disabled version are told, such as its successor.
    pub state_note: Option<Box<str>>,
    /// The subject's revision at which this version was written. A change of the version's state and an undelete set it
    /// anew, so that an operation which read the row earlier notices the change.
    pub created_at_revision: u64,
    /// The id that is part of the keys of the items (pins) which record this version's references, and so finds them.
    /// `None` if the version has no references.
    pub intent: Option<IntentId>,
    /// Where this version is counted as a user of its schema id: in one of the schema's 16 `Share` items if true, and
    /// otherwise in the id's own item (`Fingerprint`).
    pub in_share: bool,
    /// Whether this is a Protobuf version that was written by a release which keeps the `features` options of a schema
    /// that is registered as a descriptor.
    pub keeps_features: bool,
    /// A counter that grows with each new reference to this version. If it is 0, nothing refers to the version.
    pub refs_revision: u64,
    /// When the version was registered, or last soft-deleted by itself or undeleted, in milliseconds since the epoch.
    pub written: u64,
    /// When the version was first registered, if it has been written again since. Releases up to 0.13.0 did not keep that.
    pub first_written: Option<u64>,
    /// The `Head::deleted_through` of the delete of the whole subject from which an undelete has last brought the
    /// version back, if one has.
    returned_from: Option<u64>,
    /// The principal that registered the version, if that is known. It is not part of any hash.
    pub created_by: Option<Box<str>>,
    /// The versions that this version refers to.
    pub targets: Vec<Target>,
    /// The version's schema, or `None` until it has been loaded. A small schema comes from the version's own item, and
    /// a larger one is read by its id.
    pub content: Option<SchemaContent>,
    /// The undecoded table item of this version, if it holds a copy of its small schema. That schema is decoded on
    /// demand, since a list of versions does not need it.
    whole: Option<Item>,
}

/// The subject and number of a version that a schema refers to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Target {
    /// The subject of the referenced version, with its context.
    pub subject: Subject,
    /// The number of the referenced version.
    pub version: Version,
}

impl VersionRow {
    /// Returns when the version was first registered, as far as that is known, in milliseconds since the epoch.
    pub fn registered_at(&self) -> u64 {
        self.first_written.unwrap_or(self.written)
    }

    pub(crate) fn decode(stored: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(stored);
        // In the order of the stored names.
        let state = state::decode(&item)?;
        Ok(Self {
            whole: item.optional_binary(BODY)?.map(|_| stored.clone()),
            created_at_revision: item.number(CREATED_AT_REVISION)?,
            created_by: item.optional_text(CREATED_BY)?.map(Box::from),
            discriminator: decode_discriminator(&item)?,
            deleted: item.flag(DELETED)?,
            inlined: item.optional_digest(INLINED)?.map(Sha256Hash),
            equality: Sha256Hash(item.digest(EQUALITY)?),
            guid: Guid(item.digest(GUID)?),
            id: schema_id(&item, ID)?,
            intent: IntentId::decode(&item)?,
            keeps_features: item.flag(KEEPS_FEATURES)?,
            targets: item.optional_binary(TARGETS)?.map(decode_targets).transpose()?.unwrap_or_default(),
            refs_revision: item.count(REFS_REVISION)?,
            state,
            in_share: item.flag(IN_SHARE)?,
            hash: Sha256Hash(item.digest(HASH)?),
            // Releases up to 0.13.0 leave the note behind when they enable a version.
            state_note: item.optional_text(STATE_NOTE)?.filter(|_| state != DatedState::Enabled).map(Box::from),
            written: item.number(WRITTEN)?,
            first_written: item.optional_number(FIRST_WRITTEN)?,
            returned_from: item.optional_number(RETURNED_FROM)?,
            version: version(&item, NUMBER)?,
            content: None,
        })
    }

    /// Fills `content` from the copy of a small schema that the row holds. Returns false if `content` is still missing,
    /// because the schema has to be read by its id.
    pub(crate) fn expand(&mut self, store: &Store) -> Result<bool, StoreError> {
        if self.content.is_none() {
            self.content = self
                .whole
                .as_ref()
                .map(|item| store.content(Attributes::of(item).binary(BODY)?, self.hash))
                .transpose()?;
        }
        Ok(self.content.is_some())
    }

    /// Whether the version's item holds a copy of its schema, as it does for a small one, so that no further read is
    /// needed.
    pub fn is_whole(&self) -> bool {
        self.whole.is_some()
    }

    /// Whether the version is not soft-deleted, either by itself or with its whole subject, whose state is `head`.
    pub fn is_live(&self, head: &Head) -> bool {
        !self.deleted && self.created_at_revision > head.deleted_through
    }

    /// Whether the version is still soft-deleted by the last delete of its whole subject, and by nothing else.
    pub fn is_deleted_with_subject(&self, head: &Head) -> bool {
        !self.deleted && !self.is_live(head) && self.created_at_revision > head.deleted_before
    }

    /// Whether the last delete of the whole subject has taken this version, even if it is live again.
    pub fn was_deleted_with_subject(&self, head: &Head) -> bool {
        self.is_deleted_with_subject(head) || self.returned_from == Some(head.deleted_through)
    }

    /// Whether the version is live and not disabled. The highest such version is the latest.
    pub fn may_be_latest(&self, head: &Head) -> bool {
        self.is_live(head) && !self.state.is_disabled()
    }
}

/// The value that a version's item stores in place of a `confluent:version` number if the schema has empty metadata. It
/// cannot be mistaken for a number.
const EMPTY: &str = "{}";

/// Reads from an item whether its schema has a `confluent:version`, has empty metadata, or neither (`Plain`).
pub(crate) fn decode_discriminator(item: &Attributes<'_>) -> Result<MetadataDiscriminator, StoreError> {
    Ok(match item.optional_text(DISCRIMINATOR)? {
        None => MetadataDiscriminator::Plain,
        Some(EMPTY) => MetadataDiscriminator::Empty,
        Some(number) => MetadataDiscriminator::Numbered(number.to_owned()),
    })
}

/// Returns the attribute value that tells apart equal schemas which differ in `confluent:version` or in having empty
/// metadata. Returns `None` for a schema with neither, which stores no such attribute.
pub(crate) fn encode_discriminator(discriminator: &MetadataDiscriminator) -> Option<String> {
    match discriminator {
        MetadataDiscriminator::Plain => None,
        MetadataDiscriminator::Empty => Some(EMPTY.to_owned()),
        MetadataDiscriminator::Numbered(number) => Some(number.clone()),
    }
}
