//! `LinkError`: why the imports of a schema cannot be found.

use crate::files::tree::Unreadable;
use registrar_client::Failure;

/// Why a schema cannot be linked with the files that it imports. A name that no file defines is no such error.
#[derive(Debug, thiserror::Error)]
pub(crate) enum LinkError {
    #[error(transparent)]
    Unreadable(#[from] Unreadable),
    /// Two files have an equal claim to a name that `importer` uses.
    #[error("{importer} uses {name}, which both {} and {} define; keep one of them", files[0], files[1])]
    TwoDefinitions { importer: String, name: String, files: [String; 2] },
}

impl From<LinkError> for Failure {
    fn from(error: LinkError) -> Self {
        error.to_string().into()
    }
}
