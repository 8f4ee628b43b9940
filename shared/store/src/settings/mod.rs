//! Stores the configurations and modes of the whole registry, of contexts and of subjects.

pub(crate) mod codec;
mod hold;
pub(crate) mod invariants;
pub(crate) mod item;
pub(crate) mod key;
pub(crate) mod large;
pub(crate) mod plans;
mod reads;
