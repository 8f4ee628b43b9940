//! Reads when the versions of a subject were last fetched by clients.

use crate::registry::SIDE_BY_SIDE;
use crate::{Registry, RegistryError};
use futures_util::future::{try_join, try_join_all};
use registrar_access::{Action, Resource};
use registrar_model::{Subject, Version, VersionSpec};
use registrar_store::{FetchedSchema, LastFetch, VersionRow};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::Range;

/// A version, with when its schema was last fetched by id or by guid.
#[derive(Clone, Debug)]
pub struct UsedVersion {
    /// The stored version whose fetches are reported.
    pub row: VersionRow,
    /// Whether the version is live, and not soft-deleted.
    pub is_live: bool,
    /// The last day on which anybody has fetched the version's schema, in days since the epoch. It is `None` if no
    /// fetch is recorded.
    pub last_day: Option<u64>,
    /// Who has last fetched the version and when, most recent first. It is `None` if the caller may not know that.
    pub fetches: Option<Vec<LastFetch>>,
}

impl Registry {
    /// Reads when a subject's versions were last fetched, or only `version` if it is given. `places` selects a range of
    /// the resulting list. Soft-deleted versions count.
    pub async fn subject_usage(
        &self,
        subject: &Subject,
        version: Option<Version>,
        places: Range<usize>,
    ) -> Result<Vec<UsedVersion>, RegistryError> {
        self.require_permission(Action::ReadSubject, Resource::Subject(subject))?;
        let (head, mut rows) = self.rows(subject, true).await?;
        self.check_alias(subject, &head)?;
        if rows.is_empty() {
            return Err(RegistryError::SubjectNotFound(subject.clone()));
        }

        rows.retain(|row| version.is_none_or(|wanted| wanted == row.version));
        if let Some(version) = version
            && rows.is_empty()
        {
            return Err(RegistryError::VersionNotFound(VersionSpec::Number(version)));
        }

        let rows: Vec<_> = rows.into_iter().take(places.end).skip(places.start).collect();
        let mut used = Vec::new();
        for rows in rows.chunks(SIDE_BY_SIDE) {
            used.extend(try_join_all(rows.iter().map(|row| self.used(subject, row, row.is_live(&head)))).await?);
        }
        Ok(used)
    }

    async fn used(&self, subject: &Subject, row: &VersionRow, is_live: bool) -> Result<UsedVersion, RegistryError> {
        let id = FetchedSchema::Id(subject.context().clone(), row.id);
        let guid = FetchedSchema::Guid(row.guid);
        let (mut fetches, by_guid) = try_join(self.store.last_fetches(&id), self.store.last_fetches(&guid)).await?;
        fetches.extend(by_guid);
        fetches.sort_by_key(|fetch| Reverse(fetch.day));
        let mut seen = BTreeSet::new();
        fetches.retain(|fetch| seen.insert((fetch.principal.clone(), fetch.kind)));
        let last_day = fetches.first().map(|fetch| fetch.day);
        let fetches = self.has_right(Action::ReadAudit, Resource::Subject(subject)).then_some(fetches);
        Ok(UsedVersion { row: row.clone(), is_live, last_day, fetches })
    }
}
