//! Why a request has no response.

use http::StatusCode;
use rustls::CertificateError;
use std::error::Error;
use std::{fmt, io};

/// The failure of one attempt.
#[derive(Clone, Debug)]
pub struct NoResponse {
    /// What decides about another attempt.
    pub cause: Cause,
    /// One line. It names the proxy, if there is one, without user and password.
    pub reason: String,
}

/// The kinds of failures.
#[derive(Clone, Debug)]
pub enum Cause {
    /// The server has not seen the request.
    NotSent,
    /// The server may have acted on the request.
    Lost,
    /// The certificate of the server or of the proxy is not accepted.
    Certificate(CertificateError),
    /// The body of a response with this status is over the limit.
    TooLong(StatusCode),
    /// The variable that names the proxy is wrong, or the proxy refuses its credentials.
    ProxySetting,
}

impl Cause {
    pub(crate) fn because(self, reason: impl Into<String>) -> NoResponse {
        NoResponse { cause: self, reason: reason.into() }
    }

    /// Returns whether another attempt may end in another way.
    pub fn is_transient(&self) -> bool {
        matches!(self, Self::NotSent | Self::Lost)
    }
}

impl fmt::Display for NoResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.reason)
    }
}

/// Returns the texts of an error and its causes. The text of hyper alone is "client error".
pub fn with_causes(error: &dyn Error) -> String {
    let causes = std::iter::successors(Some(error), |&error| error.source());
    causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}

/// Returns what is wrong with the server's certificate, if a call has failed because of it.
pub fn certificate_error<'a>(error: &'a (dyn Error + 'static)) -> Option<&'a CertificateError> {
    std::iter::successors(Some(error), |&error| cause(error)).find_map(|error| match error.downcast_ref() {
        Some(rustls::Error::InvalidCertificate(why)) => Some(why),
        _ => None,
    })
}

/// `io::Error::source` skips the error that it wraps.
fn cause<'a>(error: &'a (dyn Error + 'static)) -> Option<&'a (dyn Error + 'static)> {
    match error.downcast_ref().and_then(io::Error::get_ref) {
        Some(wrapped) => Some(wrapped),
        None => error.source(),
    }
}
