//! Lists the subjects that refer to (import) a given subject, each with the version that it refers to.

use crate::access::PolicyFilter;
use crate::protocol::{MOST_PINS, Referrer};
use crate::registry::SIDE_BY_SIDE;
use crate::{Registry, RegistryError};
use registrar_model::{ContextName, SchemaId, Subject, Version, VersionSpec};
use registrar_store::{IntentId, PinKey};
use std::fmt;

/// The most references that are read and verified in one round of parallel reads.
const LARGEST_BATCH: usize = SIDE_BY_SIDE * MOST_PINS;

/// Which versions of the importing subjects are listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImportingVersions {
    /// The latest version of each subject.
    Latest,
    /// All versions that are not soft-deleted.
    Live,
    /// All versions, also the soft-deleted ones.
    All,
}

/// A request for one page of a subject's importers.
#[derive(Clone, Debug)]
pub struct ImportersQuery {
    /// The imported version, or `None` for all versions of the subject.
    pub imported: Option<VersionSpec>,
    /// Which versions of the importing subjects count.
    pub importing: ImportingVersions,
    /// The position after which the page begins, or `None` for the start of the list.
    pub after: Option<ImporterCursor>,
    /// The most importers on the page.
    pub limit: usize,
}

/// A version that refers directly to a version of the imported subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Importer {
    /// The subject that has the reference.
    pub subject: Subject,
    /// The version that has the reference.
    pub version: Version,
    /// The schema id of that version.
    pub id: SchemaId,
    /// Whether that version is the latest of its subject.
    pub is_latest: bool,
    /// The version of the imported subject that it refers to.
    pub imported: Version,
}

/// One page of a subject's importers.
#[derive(Clone, Debug, Default)]
pub struct ImporterPage {
    /// The importers, sorted by the imported version, and then by their context and id.
    pub importers: Vec<Importer>,
    /// The position after which the next page begins, or `None` if the list ends here.
    pub next: Option<ImporterCursor>,
}

/// A position in the list of a subject's importers. It is the key of a stored reference, without the imported subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImporterCursor {
    imported: Version,
    context: ContextName,
    id: SchemaId,
    intent: IntentId,
}

impl ImporterCursor {
    /// Reads a position from its text form. Returns `None` if the text is malformed.
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.splitn(4, ' ');
        let cursor = Self {
            imported: Version::new(parts.next()?.parse().ok()?)?,
            id: SchemaId::new(parts.next()?.parse().ok()?)?,
            intent: IntentId::parse(parts.next()?)?,
            context: ContextName::parse(parts.next()?)?,
        };
        Subject::new(cursor.context.clone(), "").check().ok()?;
        Some(cursor)
    }

    fn of(key: &PinKey) -> Self {
        Self { imported: key.version, context: key.context.clone(), id: key.id, intent: key.intent }
    }

    fn key(&self, target: &Subject) -> PinKey {
        let Self { imported, context, id, intent } = self.clone();
        PinKey { target: target.clone(), version: imported, context, id, intent }
    }
}

impl fmt::Display for ImporterCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {} {}", self.imported, self.id, self.intent, self.context.as_str())
    }
}

impl Registry {
    /// Lists one page of the versions that refer to `subject`, as far as the caller may read their subjects. A version
    /// that refers to two versions of `subject` is listed twice.
    pub async fn importers(&self, subject: &Subject, query: &ImportersQuery) -> Result<ImporterPage, RegistryError> {
        self.admit_browsing().await;
        let (target, version) = self.imported_subject(subject, query.imported).await?;
        let mut policy_filter = PolicyFilter::resumed(self, query.after.is_some()).await;

        // A cursor of another version would name a key outside the range that is read.
        let cursor = query.after.as_ref().filter(|after| version.is_none_or(|version| version == after.imported));
        let mut after = cursor.map(|cursor| cursor.key(&target));
        let mut page = ImporterPage::default();
        let mut last_listed = None;
        let mut batch_size = query.limit.saturating_add(1).min(LARGEST_BATCH);
        loop {
            let referrers = Box::pin(self.referrers(&target, version, after.take(), batch_size)).await?;
            for referrer in &referrers {
                let position = Some(ImporterCursor::of(&referrer.pin.key));
                if let Some(importer) = importer_of(referrer, query.importing)
                    && policy_filter.passes(&importer.subject)
                {
                    if page.importers.len() == query.limit {
                        return Ok(ImporterPage { next: last_listed, ..page });
                    }
                    page.importers.push(importer);
                    last_listed.clone_from(&position);
                }
                if policy_filter.is_spent() {
                    return Ok(ImporterPage { next: position, ..page });
                }
            }

            if referrers.len() < batch_size {
                return Ok(page);
            }
            after = referrers.last().map(|last| last.pin.key.clone());
            batch_size = (4 * batch_size).min(LARGEST_BATCH);
        }
    }

    /// Returns the subject whose importers are meant, and the number of `version`. Fails if either does not exist.
    async fn imported_subject(
        &self,
        subject: &Subject,
        version: Option<VersionSpec>,
    ) -> Result<(Subject, Option<Version>), RegistryError> {
        if let Some(version) = version {
            let (target, number) = self.referenced_version(subject, version).await?;
            return Ok((target, Some(number)));
        }

        let head = self.store.head(subject).await?;
        self.check_alias(subject, &head)?;
        if head.total == 0 {
            return Err(RegistryError::SubjectNotFound(subject.clone()));
        }
        Ok((subject.clone(), None))
    }
}

/// Returns the version that owns a stored reference, if it is one of the `wanted` versions. An interrupted registration
/// can leave further records of the same reference, which no version owns.
fn importer_of(referrer: &Referrer, wanted: ImportingVersions) -> Option<Importer> {
    let holder = referrer.holder?;
    let is_wanted = match wanted {
        ImportingVersions::Latest => holder.is_latest,
        ImportingVersions::Live => holder.is_live,
        ImportingVersions::All => true,
    };
    is_wanted.then(|| Importer {
        subject: referrer.pin.subject.clone(),
        version: holder.version,
        id: referrer.pin.key.id,
        is_latest: holder.is_latest,
        imported: referrer.pin.key.version,
    })
}
