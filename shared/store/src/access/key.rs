//! The partition keys under which the table stores API keys and the access policy.

use crate::KeyId;

pub(crate) const KEYS_PK: &str = "KEY";
pub(crate) const KEY_USES_PK: &str = "KEY/USE";
pub(crate) const POLICY_PK: &str = "POL";

pub(crate) fn key_copy_pk(id: KeyId, copy: u8) -> String {
    format!("KEY/{id}/{copy}")
}

pub(crate) fn epoch_pk(copy: u8) -> String {
    format!("POL/{copy}")
}
