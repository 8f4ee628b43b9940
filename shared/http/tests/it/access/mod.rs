//! A closed registry, seen through the service: credentials, modes, what stays hidden, lists, and the audit.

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
