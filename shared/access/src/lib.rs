//! Who may do what: principals, actions, resources, roles, and the verdict (`docs/security/authorization.md`).
//!
//! The roles are the Cedar policies in `infra/policies`. This crate judges them from a table, and a test of
//! `registrar-cedar` shows that both agree. Nothing here does I/O or knows HTTP.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod action;
mod grant;
mod permissions;
mod principal;
mod resource;

pub use action::{Action, Role};
pub use grant::{Grant, Grants};
pub use permissions::{CustomPolicies, CustomVerdict, EffectivePermissions};
pub use principal::{AuthMethod, Principal};
pub use resource::Resource;
