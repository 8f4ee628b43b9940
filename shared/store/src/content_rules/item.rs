//! The registry's content rules, which registered schemas must satisfy, in their stored form.
//!
//! They are part of the registry-wide settings. So the condition that those settings are unchanged (`SettingsRevision`)
//! covers the rules too.

use super::codec::{decode_content_rules, encode_content_rules};
use crate::StoreError;
use crate::audit::fingerprint;
use registrar_model::{ContentRule, Sha256Hash};
use std::sync::Arc;

pub(crate) const CONTENT_RULES: &str = "vr";

/// The registry's rules for the content of schemas, in their stored bytes. Only an operation that needs the rules pays
/// for decoding them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PackedRules(pub(crate) Option<Arc<[u8]>>);

impl PackedRules {
    /// Serializes content rules into the bytes that the table stores.
    pub fn of(rules: &[ContentRule]) -> Self {
        Self((!rules.is_empty()).then(|| encode_content_rules(rules).into()))
    }

    /// Decodes the content rules, in the order in which they were serialized.
    pub fn unpack(&self) -> Result<Vec<ContentRule>, StoreError> {
        self.0.as_deref().map_or_else(|| Ok(Vec::new()), decode_content_rules)
    }

    /// How many bytes the rules take in the table.
    pub fn bytes(&self) -> usize {
        self.0.as_deref().map_or(0, <[u8]>::len)
    }

    /// Returns the SHA-256 of the serialized rules, for audit events, or `None` if there are no rules.
    pub fn fingerprint(&self) -> Option<Sha256Hash> {
        self.0.as_deref().map(fingerprint)
    }
}
