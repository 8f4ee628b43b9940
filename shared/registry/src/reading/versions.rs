//! Lists the versions of a subject (rest-api.md §4.2).

use super::existence::has_versions;
use crate::{Registry, RegistryError, VersionFilter};
use registrar_model::Subject;
use registrar_store::{Head, VersionRow};

impl Registry {
    /// Lists the subject's version numbers that `filter` selects, ascending by absolute value. With
    /// `deleted_as_negative`, soft-deleted versions are listed as negative numbers.
    pub async fn versions(&self, subject: &Subject, filter: VersionFilter) -> Result<Vec<i64>, RegistryError> {
        let counts_deleted = filter.deleted || filter.deleted_only;
        let shows_deleted = counts_deleted || filter.deleted_as_negative;
        let (head, rows) = self.rows(subject, shows_deleted).await?;
        self.check_alias(subject, &head)?;
        if !self.exists(subject, &head, counts_deleted).await? {
            return Err(RegistryError::SubjectNotFound(subject.clone()));
        }
        let number = |row: &VersionRow| {
            let number = i64::from(row.version.get());
            match (row.is_live(&head), filter) {
                (live, VersionFilter { deleted_as_negative: true, .. }) => Some(if live { number } else { -number }),
                (live, VersionFilter { deleted_only: true, .. }) => (!live).then_some(number),
                _ => Some(number),
            }
        };
        Ok(rows.iter().filter_map(number).collect())
    }

    /// Reads a subject's state and its versions as they were at one moment, in ascending order. Soft-deleted versions
    /// are included only with `deleted`.
    pub(crate) async fn rows(
        &self,
        subject: &Subject,
        deleted: bool,
    ) -> Result<(Head, Vec<VersionRow>), RegistryError> {
        self.retry("read the versions of a subject", || async {
            let head = self.store.head(subject).await?;
            if !has_versions(&head, deleted) {
                return Ok((head, Vec::new()));
            }
            let rows = self.snapshot(&head, self.store.versions(subject).await?, deleted)?;
            Ok((head, rows))
        })
        .await
    }
}
