//! The stored record of a schema context (a namespace of subjects and ids), with its description.

use crate::StoreError;
use crate::table::Item;
use crate::table::attributes::Attributes;

pub(crate) const DESCRIPTION: &str = "ds";

/// The record of a context that holds schemas, held some, or was created empty. A subject's first registration also
/// writes into this item the revision of the context's settings that it has read, so that a concurrent delete of the
/// context fails.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ContextItem {
    /// The description of the context, as a client gave it.
    pub description: Option<String>,
}

impl ContextItem {
    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        Ok(Self { description: Attributes::of(item).optional_text(DESCRIPTION)?.map(str::to_owned) })
    }
}
