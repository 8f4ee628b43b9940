//! The stored forms of a key encryption key (KEK), and of a data encryption key (DEK) with all its versions.

use super::codec::{decode_deks, decode_kek, encode_dek_times, encode_deks, encode_kek};
use crate::audit::fingerprint;
use crate::protocol::parse_key::Partition;
use crate::subjects::head::REVISION;
use crate::table::Item;
use crate::table::attributes::Attributes;
use crate::versions::row::{BODY, HASH, WRITTEN};
use crate::{Key, StoreError};
use registrar_model::{Dek, DekName, Kek, KekName, Sha256Hash};

pub(super) const LIVE: &str = "lv";
pub(super) const TOTAL: &str = "tt";

/// The most bytes that all versions of one data encryption key (DEK) may take together. They are stored in one item, so
/// that one transaction can change all of them.
pub const MAX_DEK_BYTES: usize = 400_000;

/// A stored key encryption key (KEK), with its revision and the counts of the data encryption keys (DEKs) under it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KekItem {
    /// The definition of the key encryption key, such as its name and its key in the KMS.
    pub kek: Kek,
    /// The KEK's revision number. It grows by one with each change of the KEK, but not with changes of its DEKs.
    pub revision: u64,
    /// When the KEK was last changed, in milliseconds since the epoch.
    pub written: u64,
    /// How many versions the DEKs under this KEK have together, not counting soft-deleted ones.
    pub live: u64,
    /// How many versions the DEKs under this KEK have together, including soft-deleted ones.
    pub total: u64,
}

impl KekItem {
    /// Returns the SHA-256 of a serialized KEK. The KEK's name is not part of it.
    pub fn hash_of(kek: &Kek) -> Sha256Hash {
        fingerprint(&encode_kek(kek))
    }

    /// Whether `later`, a later read of the same KEK, shows that the KEK has not changed. Its DEKs may have.
    pub fn is_unchanged(&self, later: &Self) -> bool {
        (&self.kek, self.revision, self.written) == (&later.kek, later.revision, later.written)
    }

    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        let name = KekName::parse(item.sort_key()).ok_or_else(|| broken_key(item))?;
        let item = Attributes::of(item);
        Ok(Self {
            kek: decode_kek(name, checked_body(&item)?)?,
            live: item.count(LIVE)?,
            revision: item.count(REVISION)?,
            written: item.number(WRITTEN)?,
            total: item.count(TOTAL)?,
        })
    }
}

/// A stored data encryption key (DEK), with all its versions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DekItem {
    /// The KEK, subject and algorithm that identify the DEK.
    pub name: DekName,
    /// The versions in ascending order. A DEK without versions has no item in the table.
    pub versions: Vec<Dek>,
}

impl DekItem {
    /// Returns how many bytes the DEK's versions take when serialized. [`MAX_DEK_BYTES`] limits this number.
    pub fn stored_size(&self) -> usize {
        encode_deks(&self.versions).len() + encode_dek_times(&self.versions).len()
    }

    /// Returns how many versions of the DEK are not soft-deleted.
    pub fn live(&self) -> usize {
        self.versions.iter().filter(|dek| !dek.deleted).count()
    }

    pub(crate) fn decode(kek: &KekName, item: &Item) -> Result<Self, StoreError> {
        let Some(Key::Dek(name)) = Partition::Deks(kek.clone()).key(item.sort_key()) else {
            return Err(broken_key(item));
        };
        let item = Attributes::of(item);
        Ok(Self { name, versions: decode_deks(checked_body(&item)?, item.binary(WRITTEN)?)? })
    }
}

/// Returns the body of a KEK or DEK item, and fails unless it matches the stored hash. Conditions compare that hash, so
/// a wrong one would look like a conflict to every writer.
fn checked_body<'a>(item: &Attributes<'a>) -> Result<&'a [u8], StoreError> {
    let body = item.binary(BODY)?;
    if fingerprint(body) == Sha256Hash(item.digest(HASH)?) {
        return Ok(body);
    }
    Err(StoreError::Broken(format!("the KEK or DEK {:?} does not have its hash", item.sort_key())))
}

fn broken_key(item: &Item) -> StoreError {
    StoreError::Broken(format!("{:?} is not the name of a KEK or DEK", item.sort_key()))
}
