//! Stored API keys: their type, their reads, and the transactions that create, replace and revoke one.

use super::codec::{decode_key, encode_key};
use super::key::{KEY_USES_PK, KEYS_PK};
use crate::protocol::key::Key;
use crate::protocol::plan::{Guard, GuardName, Plan};
use crate::subjects::head::REVISION;
use crate::table::attributes::{Attributes, binary, number};
use crate::table::{Change, Condition, Item, Range};
use crate::versions::row::BODY;
use crate::{PlanName, Store, StoreError};
use futures_util::future::try_join;
use std::collections::BTreeMap;
use std::fmt;

/// The number of copies of each API key, over which authentication spreads its reads. A partition serves 3,000 strong
/// reads a second, and a whole fleet may share one key.
pub const KEY_COPIES: u8 = 4;
const DAY: &str = "dy";
/// The attribute that replaces the day of a key's last use when the key is revoked.
pub(crate) const REVOKED: &str = "rv";

/// The id of an API key. Unlike the key's secret, it is public.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct KeyId(pub u64);

impl KeyId {
    /// Parses the id of an API key from 16 hexadecimal digits in lower case. Returns `None` for any other text.
    pub fn parse(text: &str) -> Option<Self> {
        let is_valid = text.len() == 16 && text.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'));
        if !is_valid {
            return None;
        }
        u64::from_str_radix(text, 16).ok().map(Self)
    }
}

impl fmt::Display for KeyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

/// The salted hash of an API key's secret. The secret itself is never stored.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SecretHash {
    /// The random salt that is hashed together with the secret.
    pub salt: [u8; 16],
    /// The SHA-256 of the salt and the API key's secret.
    pub hash: [u8; 32],
}

/// A stored API key, which has only a hash of its secret. Times are in milliseconds since the epoch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyItem {
    /// The public id of the API key.
    pub id: KeyId,
    /// The revision number of the API key: 1 for a new key, and one more with each rotation of its secret.
    pub revision: u64,
    /// The name of the key's principal, without the prefix `key:`.
    pub principal: String,
    /// The roles that the key grants, as strings such as `developer=orders-*`.
    pub roles: Vec<String>,
    /// The groups of the key's principal, without the prefix `key:`.
    pub groups: Vec<String>,
    /// Attributes of the principal, which custom policies can test.
    pub attributes: BTreeMap<String, String>,
    /// Free text that describes the key to people.
    pub description: String,
    /// When the API key was created, in milliseconds since the epoch.
    pub created: u64,
    /// When the API key becomes invalid, in milliseconds since the epoch. `None` if it never expires.
    pub expires: Option<u64>,
    /// The salted hash of the current secret.
    pub secret: SecretHash,
    /// The hash of the secret from before the last rotation, and when that secret becomes invalid, in milliseconds
    /// since the epoch. `None` if the key was never rotated, or was last rotated without a grace period.
    pub previous: Option<(SecretHash, u64)>,
}

impl KeyItem {
    /// Returns the size of the serialized API key in bytes, not counting its partition key and sort key.
    pub fn stored_size(&self) -> usize {
        encode_key(self).len()
    }

    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        decode_key(Attributes::of(item).binary(BODY)?)
    }
}

/// Builds the transaction that creates or replaces an API key. It commits only if the stored key has the revision
/// before `key.revision`, where a missing key counts as revision 0.
pub fn set_key(key: &KeyItem) -> Plan {
    let item = vec![(BODY, binary(encode_key(key))), (REVISION, number(key.revision))];
    change_key(key.id, key.revision.saturating_sub(1), &Change::Put(item))
}

/// Builds the transaction that revokes an API key, on the condition that the key is unchanged since it was read. Its
/// id is remembered, so that no import or restore brings the key back.
pub fn remove_key(key: &KeyItem) -> Plan {
    let mut plan = change_key(key.id, key.revision, &Change::Delete);
    plan.push(Key::KeyUse(key.id), revocation(), Vec::new());
    plan
}

/// Returns the change that turns the note of a key's last use into that of its revocation.
pub(crate) fn revocation() -> Change {
    Change::Put(vec![(REVOKED, number(1_u64))])
}

fn change_key(id: KeyId, revision: u64, change: &Change) -> Plan {
    let mut plan = Plan::new(PlanName::SetKey);
    plan.push(
        Key::ListedKey(id),
        change.clone(),
        vec![Guard::new(GuardName::KeyRevision, Condition::Counts(REVISION, revision))],
    );
    (0..KEY_COPIES).for_each(|copy| plan.push(Key::KeyCopy(id, copy), change.clone(), Vec::new()));
    plan
}

fn is_revocation(key_use: &Item) -> Result<bool, StoreError> {
    Ok(Attributes::of(key_use).count(REVOKED)? > 0)
}

impl Store {
    /// Reads an API key from the list of all keys, in order to change it. Authentication reads one of its copies.
    pub async fn access_key(&self, id: KeyId) -> Result<Option<KeyItem>, StoreError> {
        self.get(&Key::ListedKey(id)).await?.as_ref().map(KeyItem::decode).transpose()
    }

    /// Reads all API keys, sorted by id. Each comes with the day of its last recorded use, counted from the epoch.
    pub async fn access_keys(&self) -> Result<Vec<(KeyItem, Option<u64>)>, StoreError> {
        let all = |pk: &str| self.query(Range::all(pk.to_owned(), ""));
        let (keys, uses) = try_join(all(KEYS_PK), all(KEY_USES_PK)).await?;
        self.record_keys(&keys)?;
        let with_use = |key: &Item| {
            let at = uses.binary_search_by_key(&key.sort_key(), Item::sort_key).ok();
            Ok((KeyItem::decode(key)?, at.map_or(Ok(None), |at| Attributes::of(&uses[at]).optional_number(DAY))?))
        };
        keys.iter().map(with_use).collect()
    }

    /// Whether this registry has revoked the API key `id`.
    pub async fn is_key_revoked(&self, id: KeyId) -> Result<bool, StoreError> {
        self.get(&Key::KeyUse(id)).await?.map_or(Ok(false), |item| is_revocation(&item))
    }

    /// Reads the ids of all API keys that this registry has revoked.
    pub async fn revoked_keys(&self) -> Result<Vec<KeyId>, StoreError> {
        let mut ids = Vec::new();
        for item in self.query(Range::all(KEY_USES_PK.to_owned(), "")).await? {
            if is_revocation(&item)? {
                ids.extend(KeyId::parse(item.sort_key()));
            }
        }
        Ok(ids)
    }

    /// Remembers that an API key, which this table does not have, was revoked.
    pub async fn note_revocation(&self, id: KeyId) -> Result<(), StoreError> {
        self.raise(Key::KeyUse(id), REVOKED, 1).await
    }

    /// Notes that a key was used on a day, counted from the epoch. The note is an item of its own, so it cannot bring a
    /// revoked key back.
    pub async fn note_key_use(&self, id: KeyId, day: u64) -> Result<(), StoreError> {
        self.raise(Key::KeyUse(id), DAY, day).await
    }
}
