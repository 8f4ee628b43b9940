//! Reads when the versions of a subject were last fetched by clients.

use crate::registry::SIDE_BY_SIDE;
use crate::{Registry, RegistryError};
use futures_util::future::{try_join, try_join_all};
use registrar_access::{Action, Resource};
use registrar_model::{ContextName, Guid, NamePattern, SchemaId, Subject, Version, VersionSpec};
use registrar_store::{FetchedSchema, LastFetch, UsageReader, VersionRow};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::Range;

/// How many of the subjects that have one id are read at a time.
const USAGES_PER_READ: usize = 1_000;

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
    /// Who has last fetched the version and when, most recent first. Others than the caller are named only if it may
    /// read the audit of every subject with that id or guid. It is `None` if it may not read this subject's audit, and
    /// has not fetched the schema itself.
    pub fetches: Option<Vec<LastFetch>>,
    /// Whether `fetches` may lack some who have fetched the schema by its id. Hidden fetches by guid do not count,
    /// because that would reveal that another context has the schema.
    pub hides_fetches: bool,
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
        let (mut fetches, mut by_guid) = try_join(self.store.last_fetches(&id), self.store.last_fetches(&guid)).await?;
        let last_day = fetches.iter().chain(&by_guid).map(|fetch| fetch.day).max();

        // A fetch names no subject, so it may belong to any that has the schema, also to one of another team.
        let may_audit = self.has_right(Action::ReadAudit, Resource::Subject(subject));
        let is_own = |fetch: &LastFetch| {
            self.permissions().is_none_or(|caller| caller.effective.principal.name() == fetch.principal)
        };
        let shows_id =
            fetches.iter().all(is_own) || (may_audit && self.may_audit_id(subject.context(), row.id).await?);
        let shows_guid = by_guid.iter().all(is_own) || (may_audit && self.may_audit_guid(row.guid).await?);
        fetches.retain(|fetch| shows_id || is_own(fetch));
        by_guid.retain(|fetch| shows_guid || is_own(fetch));

        fetches.extend(by_guid);
        fetches.sort_by_key(|fetch| Reverse(fetch.day));
        let mut seen = BTreeSet::new();
        fetches.retain(|fetch| seen.insert((fetch.principal.clone(), fetch.kind)));
        let fetches = (may_audit || !fetches.is_empty()).then_some(fetches);
        Ok(UsedVersion { row: row.clone(), is_live, last_day, fetches, hides_fetches: !(may_audit && shows_id) })
    }

    /// Returns whether the caller may read the audit of every subject that has a version with this id.
    async fn may_audit_id(&self, context: &ContextName, id: SchemaId) -> Result<bool, RegistryError> {
        let mut usages = UsageReader::new(context, id, &[NamePattern::ALL], None, USAGES_PER_READ);
        loop {
            let batch = usages.take(&self.store, USAGES_PER_READ).await?;
            if batch.is_empty() {
                return Ok(true);
            }
            if !batch.iter().all(|usage| self.has_right(Action::ReadAudit, Resource::Subject(&usage.subject))) {
                return Ok(false);
            }
        }
    }

    /// Returns whether the caller may read the audit of every subject, in any context, that has this guid.
    async fn may_audit_guid(&self, guid: Guid) -> Result<bool, RegistryError> {
        for (context, id) in self.store.guid(guid).await? {
            if !self.may_audit_id(&context, id).await? {
                return Ok(false);
            }
        }
        Ok(true)
    }
}
