//! The embedded table by itself. `store::both_tables` in the harness compares its verdicts with those of DynamoDB.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod cache;
mod copies;
mod folder;
#[path = "../support/mod.rs"]
mod support;
