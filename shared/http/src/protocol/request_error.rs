//! The errors of this layer.

use registrar_registry::RegistryError;
use registrar_store::StoreError;

/// Why a request fails: an error of the registry, or one of HTTP (rest-api.md §1.8).
#[derive(Debug)]
pub(crate) enum RequestError {
    /// An error of the registry.
    Registry(RegistryError),
    /// An unknown path, or text in the place of a number.
    NotFound,
    /// The request has no credentials, and needs some.
    NoCredentials,
    /// The credentials are wrong; the reason for the log.
    Unauthenticated(&'static str),
    /// A correctly signed token has wrong claims; the reason for the log and for the caller.
    InvalidClaims(&'static str),
    /// A call about keys or permissions to a registry that is open.
    Open,
    /// The principal has sent more than this many requests in a second.
    OverRate(u32),
    /// Too many passwords are being checked, or were wrong.
    TooManyPasswords,
    /// The keys of an issuer or the table cannot be had now; the reason for the log.
    Unavailable(String),
    /// A web page of this other origin may only read.
    OtherOrigin(String),
    /// The path has other methods.
    MethodNotAllowed,
    /// The client accepts no media type of responses.
    NotAcceptable,
    /// A body whose media type is not read.
    UnsupportedMediaType,
    /// A path, parameter or body that does not parse; the message for the client.
    BadRequest(String),
    /// A body without a state of a version, or with an unknown one.
    InvalidState,
    /// A call of the codecs, which are off or not in this program.
    NoCodecs,
    /// A search, which is off.
    NoSearch,
    /// A read of the feed in a replica, whose items arrive in any order.
    NoFeedOfReplica,
    /// A held request has waited, and starts again with this query.
    WaitEnded(String),
    /// A question about usage, which is not recorded.
    NoUsage,
    /// A write to a replica.
    Replica,
    /// A missing body; its name in the message.
    MissingBody(&'static str),
    /// A body longer than this many bytes.
    BodyTooLarge(usize),
    /// A body of more values than this.
    BodyTooFull(usize),
    /// A body nested deeper than this.
    BodyTooDeep(usize),
    /// The bodies and answers of other requests leave no room below this many bytes.
    TooManyRequests(usize),
    /// A body that did not arrive within so many seconds.
    BodyTimeout(u64),
    /// The request was given up after this many seconds.
    Overdue { seconds: u64, may_have_written: bool },
    /// The request was not begun, because too many others wait for the table; the advice for the log.
    Overloaded(&'static str),
    /// A bug; the message for the log.
    Internal(String),
}

impl From<RegistryError> for RequestError {
    fn from(error: RegistryError) -> Self {
        Self::Registry(error)
    }
}

impl From<StoreError> for RequestError {
    fn from(error: StoreError) -> Self {
        Self::Registry(error.into())
    }
}

impl RequestError {
    pub(crate) fn is_table_unavailable(&self) -> bool {
        matches!(self, Self::Registry(RegistryError::Store(StoreError::Unavailable { .. })))
    }

    /// Why the credentials of a request were not accepted; `None` for any other failure.
    pub(crate) fn about_credentials(&self) -> Option<&str> {
        match self {
            Self::NoCredentials => Some("no credentials"),
            Self::Unauthenticated(why) | Self::InvalidClaims(why) => Some(why),
            Self::Unavailable(why) => Some(why),
            Self::TooManyPasswords => Some("too many passwords"),
            _ => None,
        }
    }
}
