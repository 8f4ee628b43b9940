//! Permission checks inside operations, and the operations on API keys, the access policy and the audit log
//! (`docs/security/authorization.md`).
//!
//! `http` judges the resource that a path names. An operation judges all that it finds by itself.

mod administration;
mod audit;
mod ids;
mod permissions;
mod policy_filter;

pub use administration::{RestoredKey, Rotation};
pub(crate) use audit::audited_owner;
pub use permissions::{Forbidden, HiddenId, Permissions};
pub(crate) use policy_filter::PolicyFilter;
