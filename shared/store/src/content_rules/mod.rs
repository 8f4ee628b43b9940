//! Content rules, which lie with the settings of the top level.

mod codec;
pub(crate) mod invariants;
pub(crate) mod item;
