//! `RequestError`, which says why a request fails: an error of the registry, or one of HTTP.

use registrar_bodies::read::BodyError;
use registrar_registry::RegistryError;
use registrar_store::StoreError;

/// Why a request fails: an error of the registry, or one of HTTP (rest-api.md §1.8).
#[derive(Debug)]
pub(crate) enum RequestError {
    /// An operation of the registry or its store has failed, for example because a subject does not exist.
    Registry(RegistryError),
    /// A plain 404, such as for an unknown path, a feature that is off, or a parameter that is not the number or enum
    /// constant that it should be.
    NotFound,
    /// The request needs credentials, and has none of a kind that the access mode accepts.
    NoCredentials,
    /// The request's credentials are wrong. The text is the reason, which goes only to the log.
    Unauthenticated(&'static str),
    /// A correctly signed bearer token has wrong claims. The text is the reason, for both the log and the client.
    InvalidClaims(&'static str),
    /// The request needs an authenticated caller, as for managing API keys or restoring the authors of versions, but
    /// the registry does not enforce authentication for it.
    Open,
    /// The caller has exceeded its rate limit, which is this many requests per second.
    OverRate(u32),
    /// A password is not checked now, because too many checks are waiting, or the client has tried too many passwords.
    TooManyPasswords,
    /// The readiness probe cannot read the table, or the credentials cannot be checked now, for example without a token
    /// issuer's keys or the htpasswd file. The text is the reason for the log.
    Unavailable(String),
    /// A request that may write comes from a web page whose origin is not allowed. The text is that origin.
    OtherOrigin(String),
    /// The path exists, but does not support the request's method.
    MethodNotAllowed,
    /// The client accepts none of the media types that the server offers.
    NotAcceptable,
    /// The request body has a `Content-Type` that the server does not accept.
    UnsupportedMediaType,
    /// The request's path, query or body is malformed or invalid. The text is the message for the client.
    BadRequest(String),
    /// A request to set the state of a version names no state, or an unknown one.
    InvalidState,
    /// The request is to encode, decode or infer, but the codecs are switched off or not in this program.
    NoCodecs,
    /// The request is a search, but search is switched off.
    NoSearch,
    /// The request reads the change feed from a replica. A replica has no feed, since its items arrive in any order.
    NoFeedOfReplica,
    /// A long poll has finished waiting, and must be authorized and run again with this query. No client sees this.
    WaitEnded(String),
    /// The request asks for the usage of schemas, but usage is not recorded.
    NoUsage,
    /// The request would write, but this registry is a read-only replica.
    Replica,
    /// The request needs a body and has none. The text is the name that the error message gives the body.
    MissingBody(&'static str),
    /// The request body is longer than this many bytes.
    BodyTooLarge(usize),
    /// The request body has more JSON values than this limit.
    BodyTooFull(usize),
    /// The request body's JSON is nested more levels deep than this limit.
    BodyTooDeep(usize),
    /// The request's body or response does not fit beside those of other requests into this memory limit, in bytes.
    TooManyRequests(usize),
    /// The request body has not arrived within this number of seconds.
    BodyTimeout(u64),
    /// The request was given up at its time limit of `seconds`. With `may_have_written`, a change may have taken effect
    /// all the same.
    Overdue { seconds: u64, may_have_written: bool },
    /// The request was not begun, because too many others wait for the table. The text is advice for the operator,
    /// which goes to the log.
    Overloaded(&'static str),
    /// An unexpected failure, such as a bug or stored data that does not parse. The text is the message for the log.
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

    /// Returns the reason if this error is of a kind that authentication gives: the credentials are missing or wrong,
    /// or cannot be checked now. Returns `None` for any other kind.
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

impl From<BodyError> for RequestError {
    fn from(BodyError(message): BodyError) -> Self {
        Self::BadRequest(message)
    }
}
