//! Stores the references between schemas, so that a referenced version cannot be deleted.
//!
//! A *pin* records one reference, beside the referenced version. Until its registration commits, a pin is listed in an
//! *intent*, so that it can be removed after a failure.

pub(crate) mod codec;
pub(crate) mod intent;
pub(crate) mod intent_life;
pub(crate) mod invariants;
pub(crate) mod key;
pub(crate) mod pin;
pub(crate) mod plans;
mod reads;
