//! Reads the versions of a group of subjects, for the list of schemas and for searches. The subjects' states are read
//! in one batch, and so are the versions of subjects that show only one.

use crate::associations::each;
use crate::registry::SIDE_BY_SIDE;
use crate::{Registry, RegistryError, ResourceAssociation, SchemasQuery};
use futures_util::future::try_join_all;
use registrar_model::{Subject, Version};
use registrar_store::{FetchedItems, Head, Key, VersionRow};

/// A subject whose versions the list of schemas or a search is about to read, with its stored state.
pub(super) struct ListedSubject {
    subject: Subject,
    head: Head,
    associations: Vec<ResourceAssociation>,
    /// The version after which the listing of this subject continues, or `None` if it starts at the first version.
    after: Option<Version>,
    /// How many of the subject's versions the whole list has, including any that earlier pages have returned.
    count: usize,
}

/// One version in the list of schemas or in a search, before its response is built.
pub(super) struct ListedRow {
    pub(super) subject: Subject,
    pub(super) row: VersionRow,
    pub(super) deleted: bool,
    pub(super) associations: Vec<ResourceAssociation>,
}

impl ListedSubject {
    fn new(subject: Subject, head: Head, query: &SchemasQuery) -> Self {
        let cursor = query.window.after.as_ref().filter(|after| after.subject == subject);
        let count = usize::try_from(if query.deleted { head.total } else { head.live }).unwrap_or(usize::MAX);
        let has_latest = query.deleted || head.latest.is_some();
        let count = if query.latest_only { count.min(has_latest.into()) } else { count };
        Self {
            after: cursor.and_then(|cursor| Version::new(cursor.number.into())),
            subject,
            head,
            associations: Vec::new(),
            count,
        }
    }

    /// Restricts the listing of this subject to the versions after `version`.
    pub(super) fn after(self, version: Version) -> Self {
        Self { after: Some(version), ..self }
    }

    /// Returns how many versions of the subject are listed, or `None` if the listing starts within the subject.
    pub(super) fn count(&self) -> Option<usize> {
        self.after.is_none().then_some(self.count)
    }

    /// Returns the number of the subject's listed version, if exactly one is listed and the subject's state names it.
    /// That version can be read by its key, without a query.
    fn only(&self, query: &SchemasQuery) -> Option<Version> {
        if self.count != 1 {
            return None;
        }
        if query.deleted { self.head.highest } else { self.head.latest }
    }

    pub(super) fn key(&self, query: &SchemasQuery) -> Option<Key> {
        self.only(query).map(|version| Key::Version(self.subject.clone(), version))
    }

    fn listed(&self, row: VersionRow, head: &Head, query: &SchemasQuery) -> Option<ListedRow> {
        let deleted = !row.is_live(head);
        let is_shown = (query.deleted || !deleted) && Some(row.version) > self.after;
        is_shown.then(|| ListedRow {
            subject: self.subject.clone(),
            row,
            deleted,
            associations: self.associations.clone(),
        })
    }
}

impl Registry {
    /// Reads the state of each of `subjects`, and keeps those that have versions to list and pass the query's filter on
    /// associations.
    pub(super) async fn listed_subjects(
        &self,
        subjects: Vec<Subject>,
        query: &SchemasQuery,
    ) -> Result<Vec<ListedSubject>, RegistryError> {
        let fetched = self.store.fetch(subjects.iter().cloned().map(Key::Head)).await?;
        self.listed_among(&subjects, &fetched, query).await
    }

    /// Selects among `subjects` as [`Registry::listed_subjects`] does, by their states in `fetched`.
    pub(super) async fn listed_among(
        &self,
        subjects: &[Subject],
        fetched: &FetchedItems,
        query: &SchemasQuery,
    ) -> Result<Vec<ListedSubject>, RegistryError> {
        let mut listed = Vec::new();
        for subjects in subjects.chunks(SIDE_BY_SIDE) {
            let reads = subjects.iter().map(|subject| self.listed_subject(subject, fetched, query));
            listed.extend(try_join_all(reads).await?.into_iter().flatten().filter(|one| one.count > 0));
        }
        Ok(listed)
    }

    async fn listed_subject(
        &self,
        subject: &Subject,
        heads: &FetchedItems,
        query: &SchemasQuery,
    ) -> Result<Option<ListedSubject>, RegistryError> {
        let one = ListedSubject::new(subject.clone(), heads.head(subject)?, query);
        let Some(wanted) = &query.associations else { return Ok(Some(one)) };
        let all =
            if one.head.associations > 0 { Box::pin(self.store.associations_with(subject)).await? } else { Vec::new() };
        Ok(wanted
            .select(all.into_iter().flat_map(each).collect())
            .map(|associations| ListedSubject { associations, ..one }))
    }

    /// Returns a subject's versions for the list of schemas, or at least the first `wanted` of them. `fetched` must
    /// hold the item that [`ListedSubject::key`] names.
    pub(super) async fn listed_rows(
        &self,
        one: &ListedSubject,
        fetched: &FetchedItems,
        query: &SchemasQuery,
        wanted: usize,
    ) -> Result<Vec<ListedRow>, RegistryError> {
        let Some(only) = one.only(query) else { return Box::pin(self.first_rows(one, query, wanted)).await };
        let is_still = |row: &VersionRow| query.deleted || row.may_be_latest(&one.head);
        if let Some(row) = fetched.version(&one.subject, only)?.filter(is_still) {
            return Ok(Vec::from_iter(one.listed(row, &one.head, query)));
        }
        // The version was deleted or disabled after the head was read. Another one may be the latest now.
        let (head, mut rows) = Box::pin(self.rows(&one.subject, query.deleted)).await?;
        rows.retain(|row| query.deleted || !query.latest_only || row.may_be_latest(&head));
        let first = if query.latest_only { rows.len().saturating_sub(1) } else { 0 };
        Ok(rows.into_iter().skip(first).filter_map(|row| one.listed(row, &head, query)).collect())
    }

    async fn first_rows(
        &self,
        one: &ListedSubject,
        query: &SchemasQuery,
        wanted: usize,
    ) -> Result<Vec<ListedRow>, RegistryError> {
        let mut listed = Vec::new();
        let mut after = one.after;
        let mut limit = wanted;
        loop {
            let rows = self.store.versions_after(&one.subject, after, limit).await?;
            after = if rows.len() >= limit { rows.last().map(|last| last.version) } else { None };
            listed.extend(rows.into_iter().filter_map(|row| one.listed(row, &one.head, query)));
            if after.is_none() || listed.len() >= wanted {
                return Ok(listed);
            }
            limit = limit.saturating_mul(2);
        }
    }
}
