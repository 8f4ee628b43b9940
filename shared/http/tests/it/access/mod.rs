//! Tests of access control through the HTTP service: credentials, access modes, hidden subjects, lists and the audit
//! log.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod audit;
mod closed;
mod conditional;
mod credentials;
mod governance;
mod hidden;
mod lists;
mod modes;
mod search;
