//! Why a restore is refused, or has not ended.

use registrar_embedded::OpenError;
use registrar_model::SchemaId;
use registrar_registry::RegistryError;
use registrar_store::{LineageError, StoreError};

/// Why a restore is refused, or has not ended. Each is one line, to which the caller adds the place of the restored data.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "each has its sentence")]
pub enum RestoreError {
    #[error("{0}")]
    Open(String),
    #[error(transparent)]
    Folder(#[from] OpenError),
    #[error("{}", crate::place::with_remedy(.0))]
    Store(#[from] StoreError),
    #[error("it has no data of a registry")]
    NoData,
    #[error(
        "{old} is a backup or the restored data, and cannot know the lost ids; name the data that were in use last, or give --first-id"
    )]
    OldIsBackup { old: String },
    #[error("the old data in {old} cannot be read: {source}; stop their writers, or give --first-id if they are lost")]
    OldUnreadable { old: String, source: Box<Self> },
    #[error("{old} fails `registrar verify`, so it may have lost ids itself ({finding}); give --first-id")]
    OldDamaged { old: String, finding: String },
    #[error(
        "{old} {why}; name the data that were in use last, or give a --first-id above all ids that were ever assigned"
    )]
    NoSuccessor { old: String, why: LineageError },
    #[error("--first-id {id} is too low: the restored data have assigned id {last} already")]
    FirstIdAssigned { id: SchemaId, last: u64 },
    #[error("--first-id {id} is too low: the ids of the restored data go on from {least}")]
    FirstIdBelowRange { id: SchemaId, least: SchemaId },
    #[error("authentication was not turned on: {0}")]
    Authentication(#[source] RegistryError),
    #[error("exporter {name} was not paused: {source}")]
    Pause { name: String, source: RegistryError },
    #[error("{error}; the unfinished copy, which no server opens, was not removed: {source}")]
    CopyLeft { error: Box<Self>, source: OpenError },
}
