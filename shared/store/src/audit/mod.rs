//! Stores audit events. Each is written in the same transaction as the change that it records, and can be read by
//! subject or by time (`docs/security/audit.md`).

mod event;
pub(crate) mod key;
mod trail;

pub use event::{AuditEvent, Author, Effect, EventId};
pub(crate) use event::{EXPIRES, fingerprint};
pub use trail::EventRange;
