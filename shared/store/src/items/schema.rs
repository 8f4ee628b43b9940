//! A schema by id.

use crate::StoreError;
use crate::attributes::Attributes;
use crate::table::Item;
use registrar_model::{Guid, SchemaContent, Sha256Hash};

pub(crate) const CHUNKS: &str = "ck";

/// The schema of an id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SchemaItem {
    /// Hash of the exact content.
    pub hash: Sha256Hash,
    /// The name of the content everywhere.
    pub guid: Guid,
    /// The content.
    pub content: SchemaContent,
}

/// A schema item whose body may still have to be fetched.
pub(crate) struct SchemaHead<'a> {
    pub(crate) hash: Sha256Hash,
    pub(crate) guid: Guid,
    pub(crate) chunks: u16,
    pub(crate) body: Option<&'a [u8]>,
}

impl<'a> SchemaHead<'a> {
    pub(crate) fn decode(item: &'a Item) -> Result<Self, StoreError> {
        let item = Attributes::of(item);
        Ok(Self {
            hash: Sha256Hash(item.digest(super::version::HASH)?),
            guid: Guid(item.digest(super::version::GUID)?),
            chunks: item.optional_number(CHUNKS)?.unwrap_or(0),
            body: item.optional_binary(super::version::BODY)?,
        })
    }
}
