//! Loads and saves the checksums (marks) of the versions and configurations that an exporter may have written to its
//! destination registry.

use crate::clients::fresh;
use futures_util::future::LocalBoxFuture;
use registrar_client::{ErrorKind, Failure};
use registrar_model::Subject;
use registrar_store::{Store, StoreError};
use registrar_transfer::{CopyChecksums, MarkStore};

pub(crate) struct TableMarks<'a> {
    pub(crate) store: &'a Store,
    pub(crate) instance: u64,
    /// Identifies where the exporter copies to: the destination's URL, and how subjects are renamed there. Records of
    /// copies that were made to another place are ignored, so they cannot cause a delete at this one.
    pub(crate) place: String,
}

/// Turns a failure of this registry's own database into a transient error, so that the exporter tries again later.
pub(crate) fn unavailable(error: impl Into<StoreError>) -> Failure {
    ErrorKind::Unavailable.because(format!("the table of this registry: {}", error.into()))
}

impl MarkStore for TableMarks<'_> {
    fn load<'a>(&'a self, subject: &'a Subject) -> LocalBoxFuture<'a, Result<CopyChecksums, Failure>> {
        Box::pin(async {
            fresh(self.store).export_marks(self.instance, &self.place, subject).await.map_err(unavailable)
        })
    }

    fn save<'a>(
        &'a self,
        subject: &'a Subject,
        old: &'a CopyChecksums,
        new: &'a CopyChecksums,
    ) -> LocalBoxFuture<'a, Result<(), Failure>> {
        Box::pin(async {
            fresh(self.store)
                .save_export_marks(self.instance, &self.place, subject, old, new)
                .await
                .map_err(unavailable)
        })
    }
}
