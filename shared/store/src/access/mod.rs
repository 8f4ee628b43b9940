//! Keys and policy in the table, and the read by which a request is authorized (`docs/security/authorization.md`).

mod codec;
pub(crate) mod invariants;
pub(crate) mod key;
mod keys;
mod policy;
mod proviso;

pub use keys::{KEY_COPIES, KeyId, KeyItem, SecretHash, remove_key, set_key};
pub use policy::{Epoch, PolicyItem, set_policy};
pub use proviso::AccessItems;
pub(crate) use proviso::Proviso;
