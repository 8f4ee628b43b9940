//! The errors of operations on the keys of field encryption: key encryption keys (KEKs) and data encryption keys
//! (DEKs).

use crate::RegistryError;
use crate::retry::Abort;
use registrar_model::KekName;
use std::fmt;

/// Why an operation on a KEK or DEK fails. A text is the name of the KEK, or the subject of the DEK.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeyRegistryError {
    /// The KEK or DEK does not exist, or is soft-deleted and the request does not ask for such keys.
    NotFound(String),
    /// A permanent delete was requested for a KEK or DEK that has not been soft-deleted first.
    NotSoftDeleted(String),
    /// A DEK cannot be undeleted, because this KEK, which wraps it, is soft-deleted.
    KekSoftDeleted(KekName),
    /// The KEK, or the requested version of the DEK, exists already. Holds the KEK's name or the DEK's subject.
    Exists(String),
    /// The DEK has this many versions, and no room for a further one.
    TooMany(usize),
    /// A member of the KEK or DEK in the request is missing or invalid. Holds the member's JSON name.
    Invalid(&'static str),
    /// A member of the KEK or DEK in the request is too long. Holds the member's JSON name and its limit in bytes.
    TooLong(&'static str, usize),
    /// The KEK cannot be deleted, because it still has DEKs.
    Referenced(KekName),
    /// The server is not configured to use the KMS key of this KEK.
    KmsKeyNotListed(KekName),
    /// The KMS denies the server the use of this KEK's KMS key. Holds the reason, for the log.
    KmsDenied(KekName, String),
    /// A DEK could not be generated, wrapped or unwrapped for this KEK. Holds the reason, for the log.
    KmsFailed(KekName, String),
}

impl From<KeyRegistryError> for RegistryError {
    fn from(error: KeyRegistryError) -> Self {
        Self::KeyRegistry(error)
    }
}

impl From<KeyRegistryError> for Abort {
    fn from(error: KeyRegistryError) -> Self {
        Self::Failed(error.into())
    }
}

/// Refuses a request if its JSON member `member`, which has `bytes` bytes, is longer than `most` bytes.
pub(super) fn at_most(member: &'static str, bytes: usize, most: usize) -> Result<(), KeyRegistryError> {
    if bytes <= most { Ok(()) } else { Err(KeyRegistryError::TooLong(member, most)) }
}

impl fmt::Display for KeyRegistryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotFound(name) => write!(f, "Key '{name}' not found"),
            Self::NotSoftDeleted(name) => {
                write!(f, "Key '{name}' was not deleted first before being permanently deleted")
            }
            Self::KekSoftDeleted(name) => write!(f, "Key '{name}' must be undeleted first"),
            Self::Exists(name) => write!(f, "Key '{name}' already exists; use a different value"),
            Self::TooMany(count) => write!(f, "A maximum of {count} keys already exist"),
            Self::Invalid(member) => write!(f, "Invalid or missing value for field '{member}' of key"),
            Self::TooLong(member, bytes) => {
                write!(f, "Invalid or missing value for field '{member}' of key: it has more than {bytes} bytes")
            }
            Self::Referenced(name) => write!(f, "One or more references exist to the key '{name}'"),
            Self::KmsKeyNotListed(name) => write!(
                f,
                "This server does not use the KMS key of '{name}'; list it (on AWS, KekKmsKeyArns), or do not share \
                 the key"
            ),
            Self::KmsDenied(name, _) => write!(f, "The KMS denies this server the key of '{name}'"),
            Self::KmsFailed(name, _) => write!(f, "The KMS could not wrap or unwrap a DEK with the key of '{name}'"),
        }
    }
}

impl std::error::Error for KeyRegistryError {}
