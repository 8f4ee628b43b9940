//! The stored record that one version of a subject uses a given schema id.

use crate::StoreError;
use crate::protocol::parse_key::{parse_usage, unexpected_key};
use crate::table::Item;
use crate::table::attributes::Attributes;
use crate::versions::row;
use registrar_model::{ContextName, Subject, Version};

/// The record that one version of a subject has a given schema id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Usage {
    /// The subject that uses the schema id.
    pub subject: Subject,
    /// The version of the subject that has the schema id.
    pub version: Version,
    /// When the version was registered, or last soft-deleted by itself or undeleted, in milliseconds since the epoch.
    pub written: u64,
}

impl Usage {
    pub(crate) fn decode(context: &ContextName, item: &Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        let sk = item.sort_key();
        let (subject, version) = parse_usage(context.clone(), sk).ok_or_else(|| unexpected_key("usage", sk))?;
        Ok(Self { subject, version, written: item.count(row::WRITTEN)? })
    }
}
