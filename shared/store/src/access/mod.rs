//! Stores API keys and the access policy in the table, and reads both to authorize a request
//! (`docs/security/authorization.md`).

mod codec;
pub(crate) mod invariants;
pub(crate) mod key;
pub(crate) mod keys;
mod pending_authorization;
pub(crate) mod policy;
pub(crate) mod sessions;

pub use keys::{KEY_COPIES, KeyId, KeyItem, SecretHash, remove_key, set_key};
pub use pending_authorization::AccessItems;
pub(crate) use pending_authorization::PendingAuthorization;
pub use policy::{Epoch, PolicyItem, set_policy};
