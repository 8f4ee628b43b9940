//! `StoreError`, the error of a failed read or write of the table, and its causes.

use std::fmt;

/// A failure to read or write the table. A write that has failed may still have taken effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StoreError {
    /// The time or the attempts for retries are used up, for example because of conflicts or throttling. An outage that
    /// the circuit breaker has found is `Unavailable` instead.
    Exhausted(String),
    /// The time or the attempts were used up while a write had got no response, so that write may have taken effect.
    OutcomeUnknown(String),
    /// The table is down, or a call was given up after attempts that ended in a server error or got no response.
    Unavailable {
        /// The name of the table.
        table: String,
        /// Whether a change was sent, and may have taken effect.
        is_outcome_unknown: bool,
        /// Why the last attempt failed, for the log. `None` during an outage, whose cause is logged once.
        cause: Option<String>,
    },
    /// The call is refused for a reason that a retry would not change, such as a missing table or denied access.
    Refused(RefusalCause, String),
    /// The store has met a bug, or data that is damaged or that this release cannot read. A retry would not help.
    Broken(String),
    /// No key of this process can decrypt a sensitive value. The message names the needed key, and never the value.
    Locked(String),
    /// The files of an embedded table cannot be used, for example because the disk is full, read-only or broken. The
    /// text is for the client.
    Disk(String),
    /// A write exceeds a size limit of the table, such as the 100 actions or 4 MB of one transaction.
    TooLarge(String),
}

/// Why a call to the table is refused in a way that a retry would not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RefusalCause {
    /// The table does not exist, or is still being created.
    MissingTable,
    /// The credentials lack a permission.
    Denied,
    /// The credentials have expired. A process that serves requests treats that as an outage.
    ExpiredCredentials,
    /// AWS does not know the access key, or the signature is wrong.
    InvalidCredentials,
    /// The database of a local data folder is corrupt. The error's text is meant to be shown to the client.
    Damaged,
    /// The local data folder is a backup, which is served read-only. The error's text is meant for the client.
    Backup,
    /// The TLS certificate of the DynamoDB endpoint is not accepted.
    Certificate,
    /// No new schema id can be assigned safely, because it might have been assigned before, as during an unfinished
    /// restore. The error's text is meant to be shown to the client.
    UnsafeIds,
    /// A refusal that no caller treats specially.
    Other,
}

impl StoreError {
    /// Creates a `Refused` error with the cause `Other`, for failures that no caller treats specially.
    pub fn refused(why: String) -> Self {
        Self::Refused(RefusalCause::Other, why)
    }
}

impl fmt::Display for StoreError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exhausted(detail) => write!(f, "gave up on the table: {detail}"),
            Self::OutcomeUnknown(detail) => write!(f, "gave up on a commit whose outcome is unknown: {detail}"),
            Self::Refused(RefusalCause::UnsafeIds | RefusalCause::Damaged | RefusalCause::Backup, why) => {
                f.write_str(why)
            }
            Self::Refused(_, detail) => write!(f, "the table refused: {detail}"),
            Self::Unavailable { table, cause: Some(cause), .. } => {
                write!(f, "the table {table} is unavailable: {cause}")
            }
            Self::Unavailable { table, .. } => write!(f, "the table {table} is unavailable"),
            Self::Broken(detail) => write!(f, "unexpected state of the table: {detail}"),
            Self::Locked(detail) => write!(f, "no key for a sensitive value: {detail}"),
            Self::Disk(detail) => write!(f, "the disk is full, read-only or broken: {detail}"),
            Self::TooLarge(detail) => write!(f, "too large for one transaction: {detail}"),
        }
    }
}

impl std::error::Error for StoreError {}
