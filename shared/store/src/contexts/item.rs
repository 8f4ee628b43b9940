//! The record of a context.

use crate::StoreError;
use crate::table::Item;
use crate::table::attributes::Attributes;

pub(crate) const DESCRIPTION: &str = "ds";

/// A context that holds schemas, held some, or was created empty. The item's revision is the highest that a
/// registration has read in the context's settings.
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
