//! `NoResponse`, the error of an HTTP request that has got no complete response, with its cause and whether a retry may
//! help.

use http::StatusCode;
use rustls::{AlertDescription, CertificateError};
use std::error::Error;
use std::{fmt, io};

/// Why an HTTP request has got no complete response.
#[derive(Clone, Debug)]
pub struct NoResponse {
    /// The kind of the failure, which decides whether a retry makes sense.
    pub cause: Cause,
    /// Which part of the connection has failed, if that is known, for advice to the user.
    pub symptom: Option<Symptom>,
    /// The message, in one line. It names the proxy, if there is one, without user and password.
    pub reason: String,
}

/// The kind of failure of an HTTP request, which tells whether a retry is safe and useful.
#[derive(Clone, Debug)]
pub enum Cause {
    /// The request was not sent, because no connection could be made.
    NotSent,
    /// No complete response has arrived, but the server may have received the request and acted on it.
    Lost,
    /// The certificate of the server or of the proxy is not accepted, or there are no CA certificates to check it with.
    Certificate(CertificateError),
    /// The server has responded with this status, but the body is longer than the client's limit.
    TooLong(StatusCode),
    /// The variable that names the proxy is wrong, the proxy refuses its credentials, or the request's URL has an
    /// invalid port.
    ProxySetting,
}

/// Which step of reaching a server has failed, as a basis for advice to the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Symptom {
    /// One side does not accept the certificate of the other.
    Certificate,
    /// The host name could not be resolved.
    UnknownHost,
    /// Nothing listens on the port.
    ClosedPort,
    /// The port does not speak TLS.
    NoTls,
    /// The request has failed at the proxy, or on the way from the proxy to the server.
    Proxy,
}

impl Symptom {
    pub(crate) fn of(error: &(dyn Error + 'static)) -> Option<Self> {
        std::iter::successors(Some(error), |&error| cause(error)).find_map(Self::of_one)
    }

    fn of_one(error: &(dyn Error + 'static)) -> Option<Self> {
        use AlertDescription as Alert;
        if error.downcast_ref().map(io::Error::kind) == Some(io::ErrorKind::ConnectionRefused) {
            return Some(Self::ClosedPort);
        }
        match error.downcast_ref() {
            Some(
                rustls::Error::InvalidCertificate(_)
                | rustls::Error::AlertReceived(
                    Alert::BadCertificate
                    | Alert::CertificateExpired
                    | Alert::CertificateRequired
                    | Alert::CertificateRevoked
                    | Alert::CertificateUnknown
                    | Alert::UnknownCA
                    | Alert::UnsupportedCertificate,
                ),
            ) => Some(Self::Certificate),
            Some(rustls::Error::InvalidMessage(_)) => Some(Self::NoTls),
            // `hyper-util` keeps the type of this error private.
            _ => (error.to_string() == "dns error").then_some(Self::UnknownHost),
        }
    }
}

impl Cause {
    pub(crate) fn because(self, reason: impl Into<String>) -> NoResponse {
        NoResponse { cause: self, symptom: None, reason: reason.into() }
    }

    /// Whether a retry may succeed, which is so if the request was not sent or its response was lost.
    pub fn is_transient(&self) -> bool {
        matches!(self, Self::NotSent | Self::Lost)
    }
}

impl fmt::Display for NoResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.reason)
    }
}

/// Joins the messages of an error and of its causes with colons. The top message alone may say little, such as hyper's
/// "client error".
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

/// A failure whose source is a refused certificate, so that [`certificate_error`] finds it.
#[derive(Debug)]
pub(crate) struct BadCertificate {
    pub(crate) reason: String,
    pub(crate) why: rustls::Error,
}

impl fmt::Display for BadCertificate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.reason)
    }
}

impl Error for BadCertificate {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        Some(&self.why)
    }
}

/// Returns the next error in a chain. Unlike `io::Error::source`, it does not skip the error that an `io::Error` wraps.
fn cause<'a>(error: &'a (dyn Error + 'static)) -> Option<&'a (dyn Error + 'static)> {
    match error.downcast_ref().and_then(io::Error::get_ref) {
        Some(wrapped) => Some(wrapped),
        None => error.source(),
    }
}
