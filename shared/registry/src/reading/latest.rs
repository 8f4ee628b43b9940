//! Reads the latest version of a subject, which is the highest one that is neither deleted nor disabled.

use super::content_reader::{ContentReader, FIRST_BATCH};
use crate::protocol::{SubjectState, latest_live_version};
use crate::retry::Abort;
use crate::{MODERATE_BYTES, Registry, RegistryError, VersionOptions, VersionedSchema};
use futures_util::future::try_join;
use registrar_model::Subject;
use registrar_store::{Head, ProtocolStep, VersionRow};
use std::collections::BTreeMap;
use std::pin::pin;

/// A subject's latest version, together with the subject's state (its head) in which that version is the latest.
pub(super) struct Latest {
    pub(super) head: Head,
    /// The latest version with its content, or `None` if the subject has no latest version.
    pub(super) row: Option<VersionRow>,
}

impl Registry {
    /// Reads the subject's latest version with its schema, or returns `None` if it has none. This usually takes one
    /// round trip if the schema is small and the highest version is the latest.
    pub(crate) async fn latest_row(&self, subject: &Subject) -> Result<Option<VersionRow>, RegistryError> {
        Ok(self.latest(subject).await?.row)
    }

    /// Reads the subject's latest version like [`Registry::latest_row`], and in parallel its state and settings.
    pub(crate) async fn state_and_latest_row(
        &self,
        subject: &Subject,
    ) -> Result<(SubjectState, Option<VersionRow>), RegistryError> {
        let highest = async { Ok(self.store.highest_version(subject).await?) };
        let (state, highest) = try_join(pin!(self.subject_state(subject)), pin!(highest)).await?;
        let latest = self.latest_after(subject, state.head.clone(), highest).await?;
        Ok((state, latest.row))
    }

    pub(super) async fn latest(&self, subject: &Subject) -> Result<Latest, RegistryError> {
        let (head, highest) = self.head_and_highest(subject).await?;
        self.latest_after(subject, head, highest).await
    }

    /// Reads a subject's latest version, or returns the error `Aliased` if the subject is an alias.
    pub(super) async fn latest_unless_aliased(&self, subject: &Subject) -> Result<Latest, RegistryError> {
        let (head, highest) = self.head_and_highest(subject).await?;
        self.check_alias(subject, &head)?;
        self.latest_after(subject, head, highest).await
    }

    async fn head_and_highest(&self, subject: &Subject) -> Result<(Head, Option<VersionRow>), RegistryError> {
        Ok(try_join(pin!(self.store.head(subject)), pin!(self.store.highest_version(subject))).await?)
    }

    /// Returns the subject's latest version. That is usually `highest`, the highest-numbered row, which was read in
    /// parallel with the subject's state `head`. If `head` names another version, this reads that one.
    async fn latest_after(
        &self,
        subject: &Subject,
        head: Head,
        highest: Option<VersionRow>,
    ) -> Result<Latest, RegistryError> {
        let is_latest = |row: &VersionRow| {
            let newest = head.latest == Some(row.version)
                && row.may_be_latest(&head)
                && row.created_at_revision <= head.revision;
            self.store.confirms(ProtocolStep::LatestRead, newest)
        };
        let mut row = highest.filter(is_latest);
        if let Some(found) = &mut row
            && head.live > 0
            && self.store.expand(found)?
        {
            return Ok(Latest { head, row });
        }
        let mut read = Some((head, row));
        self.retry("read the latest version", || {
            let read = read.take();
            async move {
                match read {
                    Some((head, row)) => self.latest_at(subject, head, row).await,
                    None => self.latest_at(subject, self.store.head(subject).await?, None).await,
                }
            }
        })
        .await
    }

    /// Reads the version that `head` names as the latest, with its content. `row` is that version, if already read.
    async fn latest_at(&self, subject: &Subject, head: Head, row: Option<VersionRow>) -> Result<Latest, Abort> {
        let Some(latest) = latest_live_version(&head) else { return Ok(Latest { head, row: None }) };
        let row = match row {
            Some(row) => Some(row),
            // The head decides: the row counts even if it was deleted after the head was read, but not with a newer
            // state.
            None => Box::pin(self.store.version(subject, latest)).await?.filter(|row| self.is_known(row, &head)),
        };
        let row = self.with_content(subject.context(), row.ok_or(Abort::Conflict)?).await?;
        Ok(Latest { head, row: Some(row) })
    }

    /// Returns the newest version whose metadata has all these properties (rest-api.md §4.1). If a key is given twice,
    /// its last value counts.
    pub async fn latest_with_metadata(
        &self,
        subject: &Subject,
        properties: &[(String, String)],
        options: &VersionOptions,
    ) -> Result<VersionedSchema, RegistryError> {
        let (head, mut rows) = self.rows(subject, options.deleted).await?;
        self.check_alias(subject, &head)?;
        rows.retain(|row| options.deleted || !row.state.is_disabled());
        if rows.is_empty() {
            return Err(self.no_schema(subject, &head, options.deleted).await);
        }
        if rows.iter().filter(|row| !row.is_whole()).count() > FIRST_BATCH {
            // A row has at most 2 KB of content. The other contents may be large, and all may have to be decompressed.
            self.admit_holding(MODERATE_BYTES + rows.len() * (size_of::<VersionRow>() + 2_048)).await;
        }

        let properties: BTreeMap<&str, &str> = properties.iter().map(|(key, value)| (&**key, &**value)).collect();
        let has_all = |row: &VersionRow| {
            let metadata = row.content.as_ref().and_then(|content| content.metadata.as_ref());
            metadata
                .is_some_and(|metadata| properties.iter().all(|(key, value)| metadata.property(key) == Some(*value)))
        };

        rows.reverse();
        let mut reader = ContentReader::for_history(subject.context(), &rows);
        for mut row in rows {
            reader.fill(&self.store, subject.context(), &mut row).await?;
            if has_all(&row) {
                let deleted = !row.is_live(&head);
                return self.versioned(subject, row, deleted, &options.format).await;
            }
        }
        Err(RegistryError::SchemaNotFound)
    }
}
