//! The version of a subject that has a content (rest-api.md §6.2).

use super::content_read::ContentRead;
use crate::Registry;
use crate::retry::Abort;
use registrar_model::{DatedState, SchemaId, Subject, Version};
use registrar_store::{Head, Lookup, VersionRow};

/// A version with the content asked for.
#[derive(Clone, Debug)]
pub(crate) struct FoundVersion {
    pub(crate) version: Version,
    pub(crate) id: SchemaId,
    pub(crate) state: DatedState,
    /// Whether its content is exactly the one asked for, and not only equal to it.
    pub(crate) exact: bool,
    /// The row, if it was read.
    pub(crate) row: Option<VersionRow>,
}

/// Which versions count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum VersionScope {
    Live,
    All,
}

/// Which versions count, and with which id if not any.
#[derive(Clone, Copy, Debug)]
pub(crate) struct VersionFilter {
    pub(crate) among: VersionScope,
    pub(crate) id: Option<SchemaId>,
}

impl VersionFilter {
    pub(crate) fn any(among: VersionScope) -> Self {
        Self { among, id: None }
    }

    fn admits_id(self, id: SchemaId) -> bool {
        self.id.is_none_or(|wanted| wanted == id)
    }

    fn admits(self, row: &VersionRow, head: &Head) -> bool {
        let counts = match self.among {
            VersionScope::Live => row.is_live(head),
            VersionScope::All => head.purge_revision.is_none(),
        };
        counts && self.admits_id(row.id)
    }

    /// Whether any version under a key may count. The lookup row names a live one if there is one.
    fn admits_any(self, lookup: &Lookup, head: &Head) -> bool {
        match self.among {
            VersionScope::Live => lookup.is_live(head),
            VersionScope::All => head.purge_revision.is_none(),
        }
    }
}

impl FoundVersion {
    pub(crate) fn row(row: VersionRow, exact: bool) -> Self {
        Self { version: row.version, id: row.id, state: row.state, exact, row: Some(row) }
    }
}

impl Registry {
    /// Finds a version that has the content and that `wanted` admits. It tries the version in the lookup row, other
    /// versions under that row's key, and the content's alternative hashes. Last, it looks for a version whose inlined
    /// form is the content or, if the content has references, searches by id.
    pub(crate) async fn find(&self, read: &ContentRead, wanted: VersionFilter) -> Result<Option<FoundVersion>, Abort> {
        let keys = read.candidate.keys();
        if let Some(lookup) = read.lookup.as_ref().filter(|lookup| wanted.admits_any(lookup, &read.state.head)) {
            let found =
                |exact| FoundVersion { version: lookup.version, id: lookup.id, state: lookup.state, exact, row: None };
            let is_wanted = wanted.admits_id(lookup.id);
            if is_wanted && lookup.hash == keys.hash {
                return Ok(Some(found(true)));
            }
            if lookup.several {
                if let Some(found) = self.find_among_several(read, wanted).await? {
                    return Ok(Some(found));
                }
            } else if is_wanted && keys.discriminator.finds(&lookup.discriminator, lookup.version) {
                return Ok(Some(found(false)));
            }
        }

        if read.lookup.is_none() && read.state.head.total > 0 && !read.state.mode().takes_ids() {
            for equality in read.candidate.alternative_hashes() {
                let lookup = self.store.lookup(&read.state.subject, equality).await?;
                let fits = |lookup: &Lookup| {
                    wanted.admits_any(lookup, &read.state.head)
                        && wanted.admits_id(lookup.id)
                        && keys.discriminator.finds(&lookup.discriminator, lookup.version)
                };
                if let Some(Lookup { version, id, state, .. }) = lookup.filter(fits) {
                    return Ok(Some(FoundVersion { version, id, state, exact: false, row: None }));
                }
            }
        }

        if read.candidate.content.references.is_empty() {
            return if read.state.head.has_references { self.find_inlined(read, wanted).await } else { Ok(None) };
        }
        self.find_by_id(read, wanted).await
    }

    /// The version with exactly the content asked for, by way of its id. The lookup row of a schema with references is
    /// of the types they bring, which an import may have written over since.
    async fn find_by_id(&self, read: &ContentRead, wanted: VersionFilter) -> Result<Option<FoundVersion>, Abort> {
        let subject = &read.state.subject;
        let hash = read.candidate.keys().hash;
        let Some(known) = self.store.fingerprint(subject.context(), hash).await? else { return Ok(None) };
        let Some(usage) = self.store.usage_in(subject, known.id).await? else { return Ok(None) };
        let row = self.store.version(subject, usage.version).await?;
        let head = &read.state.head;
        let row = row.filter(|row| row.hash == hash && wanted.admits(row, head) && self.is_known(row, head));
        Ok(row.map(|row| FoundVersion::row(row, true)))
    }

    /// Of several versions filed under one key, the newest with exactly the content asked for, else the newest whose
    /// metadata count as equal. It looks at every version.
    async fn find_among_several(
        &self,
        read: &ContentRead,
        wanted: VersionFilter,
    ) -> Result<Option<FoundVersion>, Abort> {
        let keys = read.candidate.keys();
        let mut rows = self.rows_at(&read.state, wanted.among == VersionScope::All).await?;
        rows.retain(|row| row.equality == keys.equality && wanted.admits(row, &read.state.head));
        let exact = rows.iter().rposition(|row| row.hash == keys.hash);
        let equal = || rows.iter().rposition(|row| keys.discriminator.finds(&row.discriminator, row.version));
        let newest = exact.or_else(equal);
        Ok(newest.map(|newest| FoundVersion::row(rows.swap_remove(newest), exact.is_some())))
    }

    /// A schema without references also finds a version with references whose inlined form it is, if no version has
    /// exactly that text. This is rare, so it may read every version.
    async fn find_inlined(&self, read: &ContentRead, wanted: VersionFilter) -> Result<Option<FoundVersion>, Abort> {
        let keys = read.candidate.keys();
        let rows = self.rows_at(&read.state, wanted.among == VersionScope::All).await?;
        let same = |row: &VersionRow| {
            row.inlined == Some(keys.equality)
                && keys.discriminator.finds(&row.discriminator, row.version)
                && wanted.admits(row, &read.state.head)
        };
        Ok(rows.into_iter().rev().find(same).map(|row| FoundVersion::row(row, false)))
    }

    /// The row of a found version, its content filled in.
    pub(crate) async fn found_row(&self, subject: &Subject, found: &FoundVersion) -> Result<VersionRow, Abort> {
        let row = match &found.row {
            Some(row) => Some(row.clone()),
            None => self.store.version(subject, found.version).await?,
        };
        let row = row.filter(|row| row.id == found.id).ok_or(Abort::Conflict)?;
        self.with_content(subject.context(), row).await
    }
}
