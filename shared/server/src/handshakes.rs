//! The log of failed TLS handshakes. A client sees only an alert, so the cause of a refused certificate belongs in the
//! default log.

use std::io;
use std::time::{Duration, Instant};
use tokio_rustls::rustls::Error;

/// The most warnings about refused client certificates in one minute. Anybody can start a handshake and cause one.
const MAX_WARNINGS: u32 = 20;

#[derive(Default)]
pub(crate) struct Failures {
    since: Option<Instant>,
    warnings: u32,
}

impl Failures {
    pub(crate) fn log(&mut self, error: &io::Error) {
        if self.since.is_none_or(|since| since.elapsed() > Duration::from_mins(1)) {
            *self = Self { since: Some(Instant::now()), warnings: 0 };
        }
        let cause = error.get_ref().and_then(|inner| inner.downcast_ref::<Error>());
        if self.warnings == MAX_WARNINGS
            || !matches!(cause, Some(Error::InvalidCertificate(_) | Error::NoCertificatesPresented))
        {
            return tracing::debug!(%error, "a TLS handshake failed");
        }
        self.warnings += 1;
        // The library has no variant for this cause.
        let remedy = error
            .to_string()
            .contains("UnsupportedCertVersion")
            .then_some("it needs X.509 version 3; sign it with extendedKeyUsage=clientAuth");
        tracing::warn!(%error, remedy, "a client certificate was refused");
    }
}
