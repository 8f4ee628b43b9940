//! The stored policy and the audit events. Only in registrar.

use crate::Call;
use http::Method;
use registrar_api::{AuditEvent, Policy};
use serde_json::Value;

/// Reads the grants and custom policies.
pub fn policy() -> Call<Policy> {
    Call::new(Method::GET, "/x/policy", None)
}

/// Replaces the grants and custom policies. With an `epoch`, it fails if they have changed since.
pub fn set_policy(body: Value) -> Call<Policy> {
    Call::new(Method::PUT, "/x/policy", Some(body))
}

/// Lists one page of audit events.
pub fn audit() -> Call<Vec<AuditEvent<'static>>> {
    Call::new(Method::GET, "/x/audit", None)
}
