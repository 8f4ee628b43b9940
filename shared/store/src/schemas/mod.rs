//! Stores schemas under their ids, with the index that finds an id by the schema's content, the id counters, and the
//! counts of the versions that use each id.

pub(crate) mod body;
pub(crate) mod codec;
pub(crate) mod counter;
pub(crate) mod fingerprint;
pub(crate) mod invariants;
pub(crate) mod item;
pub(crate) mod key;
mod reads;
mod share;
pub(crate) mod usage;
pub(crate) mod users;
pub(crate) mod uses;
