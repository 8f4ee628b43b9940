//! The keys of client-side field encryption (rest-api.md appendix B): KEKs, which name a key of a KMS, and the DEKs
//! that such a key wraps.

use crate::subject::escaped_len;
use crate::{JavaString, MAX_NAME_BYTES, Subject};
use std::collections::BTreeMap;
use std::fmt;
use strum::{EnumString, IntoStaticStr, VariantArray};

const MAX_KEK_NAME_CHARACTERS: usize = 256;

/// The name of a key encryption key (KEK).
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct KekName(String);

impl KekName {
    /// Parses a KEK's name, which must have 1 to 256 characters: a letter or `_`, then letters, digits, `_` and `-`.
    pub fn parse(text: &str) -> Option<Self> {
        // Java judges UTF-16 units, and half of a pair is no letter.
        let is_allowed = |letter: char| letter.len_utf16() == 1 && (letter.is_alphanumeric() || "_-".contains(letter));
        let is_valid = text.starts_with(|first: char| first.is_alphabetic() || first == '_')
            && text.chars().all(is_allowed)
            && text.chars().count() <= MAX_KEK_NAME_CHARACTERS;
        is_valid.then(|| Self(text.to_owned()))
    }

    /// Returns the KEK's name as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for KekName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The subject of a DEK, as the client wrote it. It need not have a schema.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct DekSubject(String);

impl DekSubject {
    /// Parses a DEK's subject. Returns `None` if it is empty, has a control character, or exceeds [`MAX_NAME_BYTES`]
    /// when `%`, `/` and `#` count as three bytes each.
    pub fn parse(text: &str) -> Option<Self> {
        let is_valid = !text.is_empty() && !text.contains(char::is_control) && escaped_len(text) <= MAX_NAME_BYTES;
        is_valid.then(|| Self(text.to_owned()))
    }

    /// Returns the DEK's subject as the client wrote it.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns this name as a schema subject. Requests for the DEK use that subject's permissions and alias, and are
    /// audited under it.
    pub fn subject(&self) -> Subject {
        Subject::parse(&self.0)
    }
}

/// The cipher that a DEK is for.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, EnumString, IntoStaticStr, VariantArray,
)]
pub enum DekAlgorithm {
    /// AES-GCM with a key of 16 bytes.
    #[strum(serialize = "AES128_GCM")]
    Aes128Gcm,
    /// AES-GCM with a key of 32 bytes.
    #[default]
    #[strum(serialize = "AES256_GCM")]
    Aes256Gcm,
    /// AES-SIV with a key of 64 bytes: equal values get equal ciphertexts.
    #[strum(serialize = "AES256_SIV")]
    Aes256Siv,
}

impl DekAlgorithm {
    /// All ciphers that a DEK can be for.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// Returns the cipher's name in the REST API, such as `AES256_GCM`.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// Settings for the KMS driver of a client. A value may be null.
pub type KmsProps = BTreeMap<JavaString, Option<String>>;

/// A key encryption key: the name of a key that stays in a KMS.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Kek {
    /// The name of the KEK in the registry.
    pub name: KekName,
    /// The kind of KMS, such as `aws-kms`.
    pub kms_type: String,
    /// The id of the key in its KMS, such as an ARN.
    pub kms_key_id: String,
    /// The settings for the KMS driver of clients. The server never passes them to a KMS.
    pub kms_props: KmsProps,
    /// A free text that describes the KEK to people.
    pub doc: Option<String>,
    /// Whether the server, instead of the clients, is to call the KMS to make and unwrap this KEK's data keys.
    pub shared: bool,
    /// Whether the KEK is soft-deleted.
    pub deleted: bool,
}

/// What identifies a data encryption key (DEK) across its versions: its KEK, its subject and its cipher.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct DekName {
    /// The KEK that wraps the DEK.
    pub kek: KekName,
    /// The subject whose fields the DEK encrypts.
    pub subject: DekSubject,
    /// The cipher that the DEK is for.
    pub algorithm: DekAlgorithm,
}

/// One version of a data encryption key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dek {
    /// The version number, which the client chooses. One below 1 is stored, but never listed (rest-api.md B.1).
    pub version: i32,
    /// The key as its KEK has wrapped it, in base64.
    pub encrypted_material: String,
    /// Whether this version of the DEK is soft-deleted.
    pub deleted: bool,
    /// When this version of the DEK was last changed, in milliseconds since 1970.
    pub written: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_keks() {
        for name in ["k", "_", "_k-3", "Schlüssel", &"k".repeat(256), &"鍵".repeat(256)] {
            assert!(KekName::parse(name).is_some(), "{name}");
        }
        for name in ["", "9x", "-k", "a b", "a.b", "a/b", "k\u{1}", "k\u{20000}", &"k".repeat(257)] {
            assert_eq!(KekName::parse(name), None, "{name}");
        }
    }

    #[test]
    fn subjects_of_deks() {
        for text in ["s", "a/b", ":.c:s", " ", &"s".repeat(960), &"/".repeat(320)] {
            assert!(DekSubject::parse(text).is_some(), "{text}");
        }
        for text in ["", "a\u{1}", "a\u{85}", &"s".repeat(961), &"/".repeat(321)] {
            assert_eq!(DekSubject::parse(text), None, "{text}");
        }
    }
}
