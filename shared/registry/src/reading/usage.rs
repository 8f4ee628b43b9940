//! Reads when the versions of a subject were last fetched by clients.

use crate::registry::SIDE_BY_SIDE;
use crate::{Registry, RegistryError};
use futures_util::future::{try_join, try_join_all};
use registrar_access::{Action, Resource};
use registrar_model::{NamePattern, Subject, Version, VersionSpec};
use registrar_store::{FetchedSchema, LastFetch, SubjectDigest, Usage, UsageReader, VersionRow};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::Range;

/// How many of the subjects that have one id are read at a time.
const USAGES_PER_READ: usize = 1_000;

/// A version, with when it was last fetched through its subject, or by its id or guid alone.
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
    /// read this subject's audit, and for a fetch that names no subject, that of every subject with the schema. It is
    /// `None` if the caller may not read this subject's audit, and has not fetched the schema itself.
    pub fetches: Option<Vec<LastFetch>>,
    /// Whether `fetches` may lack some who have fetched the schema by its id. Hidden fetches by guid do not count,
    /// because that would reveal that another context has the schema.
    pub hides_fetches: bool,
    /// Whether a fetch that names no subject may belong to another subject that the caller can read.
    pub is_shared: bool,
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
        let digest = SubjectDigest::of(subject);
        fetches.retain(|fetch| fetch.subject.is_none_or(|named| named == digest));
        let last_day = fetches.iter().chain(&by_guid).map(|fetch| fetch.day).max();

        // A fetch that names no subject may belong to any that has the schema, also to one of another team.
        let has_unnamed = fetches.iter().any(|fetch| fetch.subject.is_none());
        let id_holders = if has_unnamed { self.holders_of(&id).await? } else { Vec::new() };
        let guid_holders = if by_guid.is_empty() { Vec::new() } else { self.holders_of(&guid).await? };
        let is_shared = id_holders
            .iter()
            .chain(&guid_holders)
            .any(|holder| holder.subject != *subject && self.sees(&holder.subject));

        let may_audit = self.has_right(Action::ReadAudit, Resource::Subject(subject));
        let shows_id = may_audit && self.may_audit_all(&id_holders);
        let shows_guid = may_audit && self.may_audit_all(&guid_holders);
        let is_shown = |fetch: &LastFetch| {
            self.is_caller(&fetch.principal) || if fetch.subject.is_some() { may_audit } else { shows_id }
        };
        let hides_fetches = !may_audit || !fetches.iter().all(is_shown);
        fetches.retain(is_shown);
        by_guid.retain(|fetch| shows_guid || self.is_caller(&fetch.principal));

        fetches.extend(by_guid);
        fetches.sort_by_key(|fetch| (Reverse(fetch.day), fetch.subject.is_none()));
        let mut seen = BTreeSet::new();
        fetches.retain(|fetch| seen.insert((fetch.principal.clone(), fetch.kind)));
        let fetches = (may_audit || !fetches.is_empty()).then_some(fetches);
        Ok(UsedVersion { row: row.clone(), is_live, last_day, fetches, hides_fetches, is_shared })
    }

    /// Whether `principal` is the caller. Without authentication, every principal is.
    pub(super) fn is_caller(&self, principal: &str) -> bool {
        self.permissions().is_none_or(|caller| caller.effective.principal.name() == principal)
    }

    pub(super) fn may_audit_all(&self, holders: &[Usage]) -> bool {
        holders.iter().all(|holder| self.has_right(Action::ReadAudit, Resource::Subject(&holder.subject)))
    }

    /// Reads all versions that have a schema, including those that are hidden from the caller.
    pub(super) async fn holders_of(&self, schema: &FetchedSchema) -> Result<Vec<Usage>, RegistryError> {
        let ids = match schema {
            FetchedSchema::Id(context, id) => vec![(context.clone(), *id)],
            FetchedSchema::Guid(guid) => self.store.guid(*guid).await?,
        };
        let mut holders = Vec::new();
        for (context, id) in ids {
            let mut usages = UsageReader::new(&context, id, &[NamePattern::ALL], None, USAGES_PER_READ);
            holders.extend(usages.take(&self.store, usize::MAX).await?);
        }
        Ok(holders)
    }
}
