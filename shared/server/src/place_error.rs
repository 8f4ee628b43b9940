//! The errors of choosing and opening the location of a registry's data: a folder, memory or a DynamoDB table.

use crate::{ProfileError, RestoreError};
use registrar_aws::data_keys::DataKeyError;
use registrar_embedded::OpenError;
use registrar_net::aws::PROFILE_ADVICE;
use registrar_store::StoreError;
use std::path::PathBuf;

/// Why the location of a registry's data cannot be chosen from the settings, or cannot be opened. Each message is one
/// line.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "each has its sentence")]
pub enum PlaceError {
    #[error(
        "--data, --in-memory and --table exclude each other (also as REGISTRAR_DATA, REGISTRAR_IN_MEMORY and \
         REGISTRAR_TABLE); these are set: {}",
        .0.join("; ")
    )]
    SeveralPlaces(Vec<String>),
    #[error("{} needs --table", .0.join(", "))]
    FlagsNeedTable(Vec<String>),
    #[error("--create-table and REGISTRAR_REPLICA exclude each other")]
    CreateReplica,
    #[error(
        "{} holds no registry, but {} does; name that folder, or one elsewhere for a new registry",
        folder.display(),
        other.display()
    )]
    BesideRegistry { folder: PathBuf, other: PathBuf },
    #[error(transparent)]
    Folder(#[from] OpenError),
    #[error("{0}")]
    CaBundle(String),
    #[error(
        "no AWS credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or use a role ({cause}). {PROFILE_ADVICE}"
    )]
    NoCredentials { cause: String },
    #[error("no AWS credentials: {0}")]
    EndedSignIn(String),
    #[error(transparent)]
    Profile(#[from] ProfileError),
    #[error(transparent)]
    DataKeys(#[from] DataKeyError),
    #[error("{place}: {source}")]
    Store { place: String, source: StoreError },
    #[error("{place}: {source}")]
    Restored { place: String, source: Box<RestoreError> },
}

/// Turns the error into its message, for callers that only print it.
impl From<PlaceError> for String {
    fn from(error: PlaceError) -> Self {
        error.to_string()
    }
}
