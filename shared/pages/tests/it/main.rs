//! The integration tests of the web UI, which run through the HTTP service without a browser. `tests/browser` has the
//! tests in Chromium.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod answers;
mod budget;
mod changes;
mod faults;
mod hostile;
mod issuer;
mod permissions;
mod room;
mod sessions;
mod settings;
mod site;
mod verdicts;
