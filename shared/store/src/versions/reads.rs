//! Reads a subject's versions from the table, by number, by schema id, or by the hash of their schema.

use super::key::VERSION_PREFIX;
use super::lookup::Lookup;
use super::row::VersionRow;
use crate::schemas::key::{schema_pk, usage_prefix};
use crate::schemas::usage::Usage;
use crate::subjects::key::subject_pk;
use crate::table::Range;
use crate::{FetchedItems, Key, Store, StoreError};
use registrar_model::{SchemaId, Sha256Hash, Subject, Version};

/// How many versions a search from a version reads at first. Mostly the first of them is the wanted one.
const FIRST_ROWS: usize = 10;

impl FetchedItems {
    /// Returns one version of a subject from the fetched items, even if it is soft-deleted.
    pub fn version(&self, subject: &Subject, version: Version) -> Result<Option<VersionRow>, StoreError> {
        self.item(&Key::Version(subject.clone(), version)).map(VersionRow::decode).transpose()
    }

    /// Returns the fetched lookup row, which names the subject's version whose schema has the hash `equality`.
    pub fn lookup(&self, subject: &Subject, equality: Sha256Hash) -> Result<Option<Lookup>, StoreError> {
        self.item(&Key::Lookup(subject.clone(), equality)).map(Lookup::decode).transpose()
    }
}

impl Store {
    /// Reads one version of a subject, even if it is soft-deleted. Returns `None` if the table has no such version.
    pub async fn version(&self, subject: &Subject, version: Version) -> Result<Option<VersionRow>, StoreError> {
        self.fetch([Key::Version(subject.clone(), version)]).await?.version(subject, version)
    }

    /// Reads the lookup row, which names the subject's version whose schema has the hash `equality`.
    pub async fn lookup(&self, subject: &Subject, equality: Sha256Hash) -> Result<Option<Lookup>, StoreError> {
        self.fetch([Key::Lookup(subject.clone(), equality)]).await?.lookup(subject, equality)
    }

    /// Fills `row.content` from the copy of a small schema that the row holds. Returns false if the content is still
    /// missing, because the schema has to be read by its id.
    pub fn expand(&self, row: &mut VersionRow) -> Result<bool, StoreError> {
        row.expand(self)
    }

    /// Reads all versions of a subject in ascending order, including soft-deleted ones. Some may be newer than a state
    /// of the subject that was read earlier (`docs/internals/storage.md`).
    pub async fn versions(&self, subject: &Subject) -> Result<Vec<VersionRow>, StoreError> {
        let items = self.query(Range::all(subject_pk(subject), VERSION_PREFIX)).await?;
        items.iter().map(VersionRow::decode).collect()
    }

    /// Reads the subject's version with the highest number, even if it is soft-deleted or disabled.
    pub async fn highest_version(&self, subject: &Subject) -> Result<Option<VersionRow>, StoreError> {
        let items = self.query(Range::last(subject_pk(subject), VERSION_PREFIX)).await?;
        items.first().map(VersionRow::decode).transpose()
    }

    /// Returns the number of the version that [`Self::nearest_below`] finds.
    pub async fn highest_below(
        &self,
        subject: &Subject,
        version: Version,
        wanted: impl Fn(&VersionRow) -> bool,
    ) -> Result<Option<Version>, StoreError> {
        Ok(self.nearest_below(subject, version, wanted).await?.map(|row| row.version))
    }

    /// Returns the subject's highest version below `version` that passes the test `wanted`. That takes one small read if
    /// it is among the next ten versions.
    pub async fn nearest_below(
        &self,
        subject: &Subject,
        version: Version,
        wanted: impl Fn(&VersionRow) -> bool,
    ) -> Result<Option<VersionRow>, StoreError> {
        self.nearest(subject, version, Range::last(subject_pk(subject), VERSION_PREFIX), wanted).await
    }

    /// Returns the subject's lowest version above `version` that passes the test `wanted`, like [`Self::nearest_below`].
    pub async fn nearest_above(
        &self,
        subject: &Subject,
        version: Version,
        wanted: impl Fn(&VersionRow) -> bool,
    ) -> Result<Option<VersionRow>, StoreError> {
        self.nearest(subject, version, Range::all(subject_pk(subject), VERSION_PREFIX), wanted).await
    }

    /// Returns the first version after `version`, in the direction of `versions`, that passes the test `wanted`.
    async fn nearest(
        &self,
        subject: &Subject,
        version: Version,
        versions: Range,
        wanted: impl Fn(&VersionRow) -> bool,
    ) -> Result<Option<VersionRow>, StoreError> {
        let after = |version| Some(Key::Version(subject.clone(), version).sk());
        let mut range = Range { after: after(version), limit: Some(FIRST_ROWS), ..versions };
        loop {
            let items = self.query(range.clone()).await?;
            for item in &items {
                let row = VersionRow::decode(item)?;
                if wanted(&row) {
                    return Ok(Some(row));
                }
                range.after = after(row.version);
            }

            if range.limit.take().is_none_or(|limit| items.len() < limit) {
                return Ok(None);
            }
        }
    }

    /// Reads a subject's versions above `after`, in ascending order. Fewer than `limit` results mean that none follow.
    pub async fn versions_after(
        &self,
        subject: &Subject,
        after: Option<Version>,
        limit: usize,
    ) -> Result<Vec<VersionRow>, StoreError> {
        let after = after.map(|after| Key::Version(subject.clone(), after).sk());
        let range = Range { after, limit: Some(limit), ..Range::all(subject_pk(subject), VERSION_PREFIX) };
        self.query(range).await?.iter().map(VersionRow::decode).collect()
    }

    /// Reads the subject's versions whose schema id is `id`, including soft-deleted ones. It normally takes two round
    /// trips.
    pub async fn versions_with(&self, subject: &Subject, id: SchemaId) -> Result<Vec<VersionRow>, StoreError> {
        let items = self.query(Range::all(schema_pk(subject.context(), id), usage_prefix(subject))).await?;
        let usages = items.iter().map(|item| Usage::decode(subject.context(), item)).collect::<Result<Vec<_>, _>>()?;
        let fetched = self.fetch(usages.iter().map(|usage| Key::Version(subject.clone(), usage.version))).await?;
        let rows = usages.iter().map(|usage| fetched.version(subject, usage.version)).collect::<Result<Vec<_>, _>>()?;
        Ok(rows.into_iter().flatten().filter(|row| row.id == id).collect())
    }
}
