//! Encrypts and decrypts sensitive values at rest, and holds the keys for that (rest-api.md §6.13).
//!
//! AES-256-GCM by `ring`. A nonce is 96 random bits from the operating system, through the same crate, and not from
//! [`Runtime`](crate::Runtime): its numbers are seeded with little and can repeat between processes, and one repeated
//! nonce gives away two values and the key that authenticates them.

mod seal_place;

pub(crate) use seal_place::{Part, SealPlace, Slot};

use crate::StoreError;
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::rand::{SecureRandom, SystemRandom};
use std::fmt;
use std::sync::Arc;

/// The length of an AES-256 key in bytes.
const KEY_BYTES: usize = 32;
/// The most bytes in the name of an encryption key. The name is stored with every value that the key encrypts.
const MAX_NAME_BYTES: usize = 64;

/// An encryption key and its name. The name is stored with each value that the key encrypts, and is no secret.
pub struct DataKey {
    name: String,
    key: LessSafeKey,
}

impl DataKey {
    /// Creates an encryption key. `name` must be 1 to 64 ASCII letters, digits, `.`, `_` or `-`, and `secret` must be
    /// 32 bytes, which should be random.
    pub fn new(name: &str, secret: &[u8]) -> Result<Self, KeyError> {
        let plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'-');
        if name.is_empty() || name.len() > MAX_NAME_BYTES || !name.bytes().all(plain) {
            return Err(KeyError::Name(name.to_owned()));
        }
        let length = || KeyError::Length { name: name.to_owned(), bytes: secret.len() };
        if secret.len() != KEY_BYTES {
            return Err(length());
        }
        let key = UnboundKey::new(&AES_256_GCM, secret).map_err(|_| length())?;
        Ok(Self { name: name.to_owned(), key: LessSafeKey::new(key) })
    }
}

impl fmt::Debug for DataKey {
    /// Prints only the key's name, never its secret.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "DataKey({})", self.name)
    }
}

/// Why the configured encryption keys cannot be used. The error names a key, but does not show its secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeyError {
    /// The name of a key is empty, too long, or has a forbidden character.
    Name(String),
    /// The secret of a key does not have 32 bytes.
    Length {
        /// The key's name.
        name: String,
        /// How many bytes the key's secret has.
        bytes: usize,
    },
    /// Two encryption keys have this name.
    Repeated(String),
    /// The list of encryption keys is empty.
    None,
}

impl fmt::Display for KeyError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Name(name) => {
                write!(f, "{name:?} is not a valid key name: 1 to {MAX_NAME_BYTES} letters, digits, '.', '_' or '-'")
            }
            Self::Length { name, bytes } => write!(f, "key '{name}' has {bytes} bytes, not {KEY_BYTES}"),
            Self::Repeated(name) => write!(f, "there are two keys named '{name}'"),
            Self::None => f.write_str("there is no key"),
        }
    }
}

impl std::error::Error for KeyError {}

/// The keys with which this process protects sensitive values. The first key encrypts, and all keys decrypt. The
/// default keyring is empty, and then sensitive metadata is stored as plaintext.
#[derive(Clone, Debug, Default)]
pub struct Keyring(Option<Arc<Keys>>);

#[derive(Debug)]
struct Keys {
    seals: DataKey,
    older: Vec<DataKey>,
}

/// An encrypted value as it is stored, with the name of the key that decrypts it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct EncryptedValue {
    /// The name of the key that has encrypted the value.
    pub(crate) key: String,
    /// The nonce, the ciphertext and the authentication tag of AES-GCM, in that order.
    pub(crate) bytes: Vec<u8>,
}

impl Keyring {
    /// Creates a keyring. The first key encrypts new values, and the others only decrypt older ones.
    pub fn new(keys: impl IntoIterator<Item = DataKey>) -> Result<Self, KeyError> {
        let mut keys = keys.into_iter();
        let seals = keys.next().ok_or(KeyError::None)?;
        let older: Vec<DataKey> = keys.collect();
        let mut names: Vec<&str> = older.iter().chain([&seals]).map(|key| &*key.name).collect();
        names.sort_unstable();
        if let Some(pair) = names.windows(2).find(|pair| pair[0] == pair[1]) {
            return Err(KeyError::Repeated(pair[0].to_owned()));
        }
        Ok(Self(Some(Arc::new(Keys { seals, older }))))
    }

    /// Whether the keyring has no encryption key.
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Encrypts a value so that it decrypts only at the same `slot`, its location in the table. Returns `None` if the
    /// keyring is empty.
    pub(crate) fn seal(&self, value: &str, slot: &Slot<'_>) -> Result<Option<EncryptedValue>, StoreError> {
        let Some(keys) = &self.0 else { return Ok(None) };
        let DataKey { name, key } = &keys.seals;
        let mut nonce = [0; NONCE_LEN];
        let failed =
            |_| StoreError::Broken("the system gives no random numbers, or a value cannot be sealed".to_owned());
        SystemRandom::new().fill(&mut nonce).map_err(failed)?;
        let mut text = value.as_bytes().to_vec();
        let bound = Aad::from(slot.bytes(name));
        let tag =
            key.seal_in_place_separate_tag(Nonce::assume_unique_for_key(nonce), bound, &mut text).map_err(failed)?;
        let bytes = [&nonce[..], &text, tag.as_ref()].concat();
        Ok(Some(EncryptedValue { key: name.clone(), bytes }))
    }

    /// Decrypts a value that was encrypted for the location `slot`, or fails with [`StoreError::Locked`].
    pub(crate) fn open(&self, sealed: &EncryptedValue, slot: &Slot<'_>) -> Result<String, StoreError> {
        let name = &sealed.key;
        let property = slot.property;
        let mut keys = self.0.iter().flat_map(|keys| keys.older.iter().chain([&keys.seals]));
        let Some(DataKey { key, .. }) = keys.find(|key| key.name == *name) else {
            return Err(StoreError::Locked(format!(
                "metadata property '{property}' is encrypted with key '{name}', which this server does not have"
            )));
        };
        let locked = || {
            StoreError::Locked(format!(
                "metadata property '{property}' does not open with this server's key '{name}': it is another key of \
                 that name, or the data are damaged"
            ))
        };
        let (nonce, text) = sealed.bytes.split_at_checked(NONCE_LEN).ok_or_else(locked)?;
        let nonce = Nonce::try_assume_unique_for_key(nonce).map_err(|_| locked())?;
        let mut text = text.to_vec();
        let bound = Aad::from(slot.bytes(name));
        let value = key.open_in_place(nonce, bound, &mut text).map_err(|_| locked())?;
        String::from_utf8(value.to_vec()).map_err(|_| locked())
    }
}

#[cfg(test)]
mod tests;
