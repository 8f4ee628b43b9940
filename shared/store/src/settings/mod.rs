//! Stores the configurations and modes of the whole registry, of contexts and of subjects.
//!
//! A configuration of up to 512 bytes is stored in the head or the settings item, which operations read anyway, so it
//! usually costs no further read unit. A larger one has its own item, which processes cache by its revision and
//! checksum. Content rules are stored with the top-level configuration, so a change of them restarts running
//! registrations through `SettingsRevision`.
//!
//! The settings of a context or of the registry are stored in 16 copies. A registration checks the copy that a hash of
//! its subject selects, and a change of the settings writes all 16 in one transaction. On a busy registry, one copy
//! might always be in use. So after its second conflict, the change sets `held_until` on the copies, which makes other
//! writers pause for up to half a second.

pub(crate) mod codec;
mod hold;
pub(crate) mod invariants;
pub(crate) mod item;
pub(crate) mod key;
pub(crate) mod large;
pub(crate) mod plans;
mod reads;
