//! Names the schema, configuration or exporter that an encrypted value belongs to. The encryption authenticates that
//! place, so a value that is copied elsewhere does not decrypt.

use crate::protocol::key::Scope;
use registrar_model::{Sha256Hash, Subject};

/// The schema, configuration or exporter to which an encrypted value belongs.
#[derive(Clone, Copy, Debug)]
pub(crate) enum SealPlace<'a> {
    /// The encrypted value belongs to the schema with this hash. The encryption is not bound to a subject or context,
    /// because all that have this schema have the same sensitive values.
    Content(Sha256Hash),
    /// The encrypted value belongs to this subject's own configuration.
    Subject(&'a Subject),
    /// The encrypted value belongs to the configuration of a context, of the whole registry, or of `.__GLOBAL`, which
    /// shares the registry's item.
    Scope(&'a Scope, Part),
    /// The encrypted value is a secret setting of the exporter with this name.
    Exporter(&'a str),
}

/// Which of the two configurations in a settings item is meant: the scope's own, or that of `.__GLOBAL`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    Own,
    Global,
}

/// The exact location of an encrypted value. It is authenticated with the value, so a moved value does not decrypt.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Slot<'a> {
    /// The schema, configuration or exporter that holds the value.
    pub(crate) place: SealPlace<'a>,
    /// The field of the schema, configuration or exporter that holds the encrypted value, such as `defaultMetadata`.
    pub(crate) member: &'static str,
    /// The name of the metadata property or exporter setting whose value is encrypted.
    pub(crate) property: &'a str,
}

impl Slot<'_> {
    /// Serializes this location and the name of the encryption key, as the associated data of AES-GCM. Each string has
    /// its length in front, so no two locations give the same bytes. Stored values decrypt only with this format, so
    /// never change it without changing the version number at the start of the bytes.
    pub(super) fn bytes(&self, key: &str) -> Vec<u8> {
        let hash;
        let owner: [&str; 3] = match self.place {
            SealPlace::Content(digest) => {
                hash = digest.to_string();
                ["content", &hash, ""]
            }
            SealPlace::Subject(subject) => ["subject", subject.context().as_str(), subject.name()],
            SealPlace::Exporter(name) => ["exporter", name, ""],
            SealPlace::Scope(Scope::Shared, Part::Own) => ["top", "", ""],
            SealPlace::Scope(Scope::Shared, Part::Global) => ["global", "", ""],
            SealPlace::Scope(Scope::Context(context), _) => ["context", context.as_str(), ""],
        };
        let mut bytes = b"registrar sensitive value 1".to_vec();
        for text in owner.into_iter().chain([key, self.member, self.property]) {
            bytes.extend_from_slice(&(text.len() as u64).to_be_bytes());
            bytes.extend_from_slice(text.as_bytes());
        }
        bytes
    }
}
