//! The marks of one exporter in the table.

use crate::clients::fresh;
use futures_util::future::LocalBoxFuture;
use registrar_client::{Error, ErrorKind};
use registrar_model::Subject;
use registrar_store::{Store, StoreError};
use registrar_transfer::{CopyChecksums, MarkStore};

pub(crate) struct TableMarks<'a> {
    pub(crate) store: &'a Store,
    pub(crate) instance: u64,
    /// Where the copies go. Marks of another place do not count, so nothing is deleted there on their word.
    pub(crate) place: String,
}

/// A failure of the table passes, as one of the destination does.
pub(crate) fn unavailable(error: impl Into<StoreError>) -> Error {
    ErrorKind::Unavailable.because(format!("the table of this registry: {}", error.into()))
}

impl MarkStore for TableMarks<'_> {
    fn load<'a>(&'a self, subject: &'a Subject) -> LocalBoxFuture<'a, Result<CopyChecksums, Error>> {
        Box::pin(async {
            fresh(self.store).export_marks(self.instance, &self.place, subject).await.map_err(unavailable)
        })
    }

    fn save<'a>(
        &'a self,
        subject: &'a Subject,
        old: &'a CopyChecksums,
        new: &'a CopyChecksums,
    ) -> LocalBoxFuture<'a, Result<(), Error>> {
        Box::pin(async {
            fresh(self.store)
                .save_export_marks(self.instance, &self.place, subject, old, new)
                .await
                .map_err(unavailable)
        })
    }
}
