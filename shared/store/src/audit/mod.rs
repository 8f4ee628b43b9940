//! Audit events: written in the transaction of their change, read by subject or by time (`docs/security/audit.md`).

mod event;
pub(crate) mod key;
mod trail;

pub use event::{AuditEvent, Author, Effect, EventId};
pub(crate) use event::{EXPIRES, fingerprint};
pub use trail::EventRange;
