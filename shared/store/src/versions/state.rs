//! Encodes and decodes whether a version is enabled, deprecated or disabled, and since when. An enabled version stores
//! neither attribute.

use crate::StoreError;
use crate::table::attributes::{Attributes, number, text, wrong};
use crate::table::{Edit, Value};
use registrar_model::{DatedState, VersionState};

const STATE: &str = "sa";
const SINCE: &str = "sb";

#[inline]
pub(crate) fn decode(item: &Attributes<'_>) -> Result<DatedState, StoreError> {
    let Some(name) = item.optional_text(STATE)? else { return Ok(DatedState::Enabled) };
    let state = VersionState::parse(name).ok_or_else(|| wrong(STATE, item.get(STATE)))?;
    Ok(DatedState::Enabled.changed_to(state, item.number(SINCE)?))
}

/// Returns the attributes that store a version's state in a new item, or `None` for an enabled version.
pub(crate) fn attributes(state: DatedState) -> Option<[(&'static str, Value<'static>); 2]> {
    state.since().map(|since| [(STATE, text(state.undated().name())), (SINCE, number(since))])
}

/// Returns the edits that store a version's state in an existing item.
pub(crate) fn edits(state: DatedState) -> [Edit; 2] {
    match attributes(state) {
        Some(attributes) => attributes.map(|(name, value)| Edit::Set(name, value)),
        None => [STATE, SINCE].map(Edit::Remove),
    }
}
