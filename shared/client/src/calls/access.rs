//! Requests for the access policy and the audit events. Only registrar has these routes.

use crate::Call;
use http::Method;
use registrar_api::{AuditEvent, Policy};
use serde_json::Value;

/// Reads the access policy: the grants of roles, and the custom Cedar policies.
pub fn policy() -> Call<Policy> {
    Call::new(Method::GET, "/x/policy", None)
}

/// Replaces the access policy: the grants of roles, and the custom Cedar policies. If the body has an `epoch`, which
/// counts the policy's changes, the request fails unless that is the current number.
pub fn set_policy(body: Value) -> Call<Policy> {
    Call::new(Method::PUT, "/x/policy", Some(body))
}

/// Lists one page of audit events.
pub fn audit() -> Call<Vec<AuditEvent<'static>>> {
    Call::new(Method::GET, "/x/audit", None)
}
