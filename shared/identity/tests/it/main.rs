//! Attacks on tokens and passwords, with a given time and a stand-in for the issuer's server.
//!
//! RSA, PEM, certificates and HTTPS need keys that ring cannot make; `tests/serve/access` has them.
#![cfg(test)]

mod key_sets;
mod passwords;
mod sign_in;
mod signer;
mod tokens;

use std::time::{Duration, SystemTime, UNIX_EPOCH};

fn at(seconds: u64) -> SystemTime {
    UNIX_EPOCH + Duration::from_secs(seconds)
}
