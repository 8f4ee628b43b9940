//! `Failure`, the error of a request or a command, with a kind that callers can match on and an exit status.

use http::StatusCode;
use registrar_api::ErrorCode;
use registrar_net::Symptom;
use std::fmt;

/// The reason why a call to a registry, or a larger task such as an import, has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The server cannot be reached, or its response is lost.
    NoResponse(Option<Symptom>),
    /// The registry or its gateway has returned an error.
    Refused {
        /// The HTTP status of the error response.
        status: StatusCode,
        /// The error code of the response, if it is one that registrar knows.
        code: Option<ErrorCode>,
    },
    /// The server lacks a route of Confluent's API, and has returned this status.
    UnknownRoute(StatusCode),
    /// The server lacks a route that only registrar has, or has turned it off.
    NeedsRegistrar,
    /// A successful response is not what the call expects.
    Unreadable,
    /// There are no AWS credentials to sign with.
    NoAwsCredentials,
    /// The credentials are refused, typically by a service other than the registry, such as the OAuth server. The
    /// registry's own 401 or 403 is `Refused`.
    Denied,
    /// A service is failing temporarily, typically one other than the registry, such as the OAuth server or the
    /// database.
    Unavailable,
    /// Something that a task needs is not registered, such as a schema that another one refers to.
    NotFound,
    /// A task, such as a push or an import, has found a conflict with what is registered.
    Conflict,
    /// An argument or a setting is wrong.
    Usage,
    /// A failure that fits no other kind.
    Other,
    /// The responses of a registry contradict each other or its API, as when it lists a version that it does not show.
    Inconsistent,
}

impl ErrorKind {
    /// Returns an error of this kind.
    pub fn because(self, message: impl Into<String>) -> Failure {
        Failure { kind: self, message: message.into() }
    }
}

/// The error of a call or a command, with its kind. A plain text converts to [`ErrorKind::Other`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The kind of error, which callers match on in place of the message.
    pub kind: ErrorKind,
    /// The error's message for the user. Code should not parse it.
    pub message: String,
}

impl Failure {
    /// Returns the failure for a response that lacks `member`, which a registrar of this release would send.
    pub fn of_old_server(member: &str) -> Self {
        ErrorKind::NeedsRegistrar.because(format!("the response has no {member}; upgrade the server first"))
    }

    /// Returns the exit status of a command that ends with this failure.
    pub fn exit(&self) -> Exit {
        match self.kind {
            ErrorKind::Usage => Exit::Usage,
            ErrorKind::NeedsRegistrar => Exit::NeedsRegistrar,
            _ if self.is_transient() => Exit::Unavailable,
            _ if self.is_denied() => Exit::Denied,
            _ if self.is_not_found() => Exit::NotFound,
            _ if self.is_conflict() => Exit::Finding,
            ErrorKind::Refused { code: Some(ErrorCode::ContentRuleBroken), .. } => Exit::Finding,
            _ => Exit::Failed,
        }
    }

    /// Returns whether the failure may be temporary, so that a retry may succeed: a missing response, an unavailable
    /// service, or the status 408, 429 or 5xx.
    pub fn is_transient(&self) -> bool {
        match self.kind {
            ErrorKind::NoResponse(_) | ErrorKind::Unavailable => true,
            ErrorKind::Refused { status, .. } | ErrorKind::UnknownRoute(status) => {
                matches!(status.as_u16(), 408 | 429 | 500..)
            }
            _ => false,
        }
    }

    /// Returns whether the credentials are missing or refused, or lack a permission.
    pub fn is_denied(&self) -> bool {
        matches!(self.kind, ErrorKind::Denied | ErrorKind::NoAwsCredentials) || matches!(self.status(), Some(401 | 403))
    }

    /// Returns whether the registry or its gateway has responded with 401 or 403.
    pub fn is_forbidden(&self) -> bool {
        matches!(self.status(), Some(401 | 403))
    }

    /// Returns whether a resource, such as a subject or version, does not exist. A missing route does not count.
    pub fn is_not_found(&self) -> bool {
        self.kind == ErrorKind::NotFound || self.status() == Some(404)
    }

    /// Returns whether the error is a conflict with what is registered: the registry's 409, or the kind `Conflict`.
    pub fn is_conflict(&self) -> bool {
        self.kind == ErrorKind::Conflict || self.status() == Some(409)
    }

    fn status(&self) -> Option<u16> {
        if let ErrorKind::Refused { status, .. } = self.kind { Some(status.as_u16()) } else { None }
    }
}

/// The exit status of a command that has failed. Scripts rely on the numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// A failure that has no more specific exit status.
    Failed = 1,
    /// An argument or a setting is wrong.
    Usage = 2,
    /// The command did its work and found a problem, such as an incompatible schema.
    Finding = 3,
    /// Something that the command asks for does not exist, such as a subject, version or schema.
    NotFound = 4,
    /// The credentials are missing or refused, or lack the permission.
    Denied = 5,
    /// The server cannot be reached, or fails.
    Unavailable = 6,
    /// The server lacks a route that only registrar has, or has turned it off. The `backup` command also exits with
    /// this status if it is given a registry's URL.
    NeedsRegistrar = 7,
}

impl Exit {
    /// Returns a failure that ends a command with this status.
    pub fn because(self, message: impl Into<String>) -> Failure {
        let kind = match self {
            Self::Failed => ErrorKind::Other,
            Self::Usage => ErrorKind::Usage,
            Self::Finding => ErrorKind::Conflict,
            Self::NotFound => ErrorKind::NotFound,
            Self::Denied => ErrorKind::Denied,
            Self::Unavailable => ErrorKind::Unavailable,
            Self::NeedsRegistrar => ErrorKind::NeedsRegistrar,
        };
        kind.because(message)
    }
}

impl From<String> for Failure {
    fn from(message: String) -> Self {
        ErrorKind::Other.because(message)
    }
}

impl From<&str> for Failure {
    fn from(message: &str) -> Self {
        ErrorKind::Other.because(message)
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Failure {}
