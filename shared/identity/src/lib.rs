//! Tokens, passwords and certificates, checked and turned into principals (`docs/security/authentication.md`).
//!
//! The caller gives the time. No error and no `Debug` output has a credential in it.
//!
//! This crate is internal to registrar, and its interface may change in any release.

mod certificate;
mod files;
mod htpasswd;
mod token;

pub use certificate::{CertificateRules, certificate_from_pem};
pub use files::{FileStamp, read_key_file, read_secret_file, read_secret_text};
pub use htpasswd::Htpasswd;
pub use token::{
    IssuerResponse, Issuers, JwksFetcher, JwksFuture, SignInAttempt, TokenExchange, TokenFuture, is_about_claims,
};

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

/// The reason why a caller could not be authenticated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AuthenticationError {
    /// The credentials are wrong: 401.
    Invalid(&'static str),
    /// A token is signed by a trusted issuer, but its claims are wrong: 401. The caller may be told the cause.
    InvalidClaims(&'static str),
    /// In a sign-in, the issuer refuses this registry's client id or secret: 503. The text is for the log.
    ClientRefused(String),
    /// The credentials cannot be checked, for example without the issuer's keys: 503. The text is for the log.
    Unavailable(String),
    /// Too many password checks are waiting, or the client has tried too many passwords: 429.
    Busy,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns the time between `then` and `now` in either direction, so entries still expire if the clock is set back.
fn age(then: SystemTime, now: SystemTime) -> Duration {
    now.duration_since(then).unwrap_or_else(|earlier| earlier.duration())
}
