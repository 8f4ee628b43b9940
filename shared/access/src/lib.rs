//! Who may do what: principals, actions, resources, roles, and the verdict (`docs/security/authorization.md`).
//!
//! The roles are the Cedar policies in `infra/policies`. This crate judges them from a table, and a test of `registrar-cedar`
//! shows that both agree. Nothing here does I/O or knows HTTP.

mod action;
mod grant;
mod principal;
mod resource;
mod rights;

pub use action::{Action, Role};
pub use grant::{Grant, Grants};
pub use principal::{AuthMethod, Principal};
pub use resource::Resource;
pub use rights::{OwnPolicies, OwnVerdict, Rights};
