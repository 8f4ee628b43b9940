//! The record of a context.

use crate::StoreError;
use crate::table::Item;
use crate::table::attributes::Attributes;

pub(crate) const DESCRIPTION: &str = "ds";

/// The record of a context that holds schemas, held some, or was created empty. Registrations also write into this item
/// the revision of the context's settings that they have read, so that a concurrent delete of the context fails.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ContextItem {
    /// The description, as a client gave it.
    pub description: Option<String>,
}

impl ContextItem {
    pub(crate) fn decode(item: &Item) -> Result<Self, StoreError> {
        Ok(Self { description: Attributes::of(item).optional_text(DESCRIPTION)?.map(str::to_owned) })
    }
}
