//! Decides which versions exist after the repair of a damaged table. A version stays if its schema has survived, and a
//! missing version is rebuilt if an index still names it.

use super::contents::{Content, Contents, Id};
use super::table_repair::TableRepair;
use super::{LOST_AND_FOUND, RowDescriber};
use crate::references::codec::encode_targets;
use crate::subjects::head::{PURGE_REVISION, PURGED};
use crate::table::attributes::{binary, number, text};
use crate::versions::row::{
    CREATED_AT_REVISION, DELETED, DISCRIMINATOR, EQUALITY, GUID, HASH, ID, INLINED, KEEPS_FEATURES, NUMBER, TARGETS,
    WRITTEN, encode_discriminator,
};
use crate::{Key, Lookup, StoreError};
use registrar_model::{SchemaId, SchemaType, Subject, Version};
use std::collections::BTreeSet;

/// Evidence that a version existed, from an item that finds it by its content or by its id. A repair uses it to rebuild
/// a lost version.
pub(super) struct VersionClue {
    pub(super) subject: Subject,
    pub(super) version: Version,
    id: SchemaId,
    lookup: Option<Lookup>,
}

impl TableRepair {
    /// Decides which versions exist after the repair. It removes those that were deleted permanently or whose schema is
    /// lost. It rebuilds a missing version if an index still names it and its schema has survived.
    ///
    /// Returns the schema ids of the versions whose subject was being deleted permanently.
    pub(super) async fn settle_rows(
        &mut self,
        contents: &Contents,
        describer: &dyn RowDescriber,
    ) -> Result<BTreeSet<Id>, StoreError> {
        let mut deleted_ids = self.drop_rows(contents)?;
        for clue in self.version_clues()? {
            let id = (clue.subject.context().clone(), clue.id);
            if self.get(&Key::Version(clue.subject.clone(), clue.version)).is_some() {
                continue;
            }
            if self.head(&clue.subject)?.purge_revision.is_some() {
                deleted_ids.insert(id);
            } else if let Some(content) = contents.get(&id)
                && clue.lookup.as_ref().is_none_or(|lookup| lookup.hash == content.hash)
            {
                self.rebuild_row(&clue, content, describer).await?;
            }
        }

        self.adopt_unused_ids(contents, &deleted_ids, describer).await?;

        // All permanent deletes are finished now.
        for subject in self.subjects() {
            self.set(&Key::Head(subject.clone()), PURGE_REVISION, None);
            self.set(&Key::Head(subject), PURGED, None);
        }
        Ok(deleted_ids)
    }

    /// Adds a version to the lost-and-found subject for each surviving schema id that no version uses, so that the id
    /// stays readable. Ids in `deleted_ids` are skipped.
    async fn adopt_unused_ids(
        &mut self,
        contents: &Contents,
        deleted_ids: &BTreeSet<Id>,
        describer: &dyn RowDescriber,
    ) -> Result<(), StoreError> {
        let used_ids: BTreeSet<Id> =
            self.rows()?.iter().map(|(subject, row)| (subject.context().clone(), row.id)).collect();
        for (id_in_context @ (context, id), content) in contents {
            if used_ids.contains(id_in_context) || deleted_ids.contains(id_in_context) {
                continue;
            }

            let subject = Subject::new(context.clone(), LOST_AND_FOUND);
            let mut numbers = std::iter::successors(Some(Version::FIRST), |version| version.next());
            let free_version = numbers.find(|&version| self.get(&Key::Version(subject.clone(), version)).is_none());
            let version = free_version.ok_or_else(|| StoreError::Broken(format!("{subject} has no free version")))?;
            self.rebuild_row(&VersionClue { subject, version, id: *id, lookup: None }, content, describer).await?;
        }
        Ok(())
    }

    /// Removes the remaining rows of permanently deleted subjects, and the versions whose schema is lost. Returns the
    /// ids of the permanently deleted rows.
    fn drop_rows(&mut self, contents: &Contents) -> Result<BTreeSet<Id>, StoreError> {
        let mut deleted = BTreeSet::new();
        for (subject, row) in self.rows()? {
            let id = (subject.context().clone(), row.id);
            if self.head(&subject)?.purge_revision.is_some_and(|revision| row.created_at_revision <= revision) {
                deleted.insert(id);
            } else if contents.get(&id).is_some_and(|content| content.hash == row.hash) {
                continue;
            } else {
                self.note(format!("{subject} version {} is removed: its schema, id {}, is lost", row.version, row.id));
                self.remove(&Key::Usage(subject.clone(), row.id, row.version));
            }
            self.remove(&Key::Version(subject, row.version));
        }
        Ok(deleted)
    }

    /// Returns the versions that the index by content and the index by schema id mention. Those from the index by
    /// content come first, since its entries hold more facts.
    pub(super) fn version_clues(&self) -> Result<Vec<VersionClue>, StoreError> {
        let mut clues = Vec::new();
        for (key, item) in self.known_items() {
            let Key::Lookup(subject, _) = key else { continue };
            let lookup = Lookup::decode(item)?;
            clues.push(VersionClue { subject, version: lookup.version, id: lookup.id, lookup: Some(lookup) });
        }
        for (key, _) in self.known_items() {
            let Key::Usage(subject, id, version) = key else { continue };
            clues.push(VersionClue { subject, version, id, lookup: None });
        }
        Ok(clues)
    }

    /// Writes the missing item of the version that `clue` names, from its surviving schema. Unless other items show
    /// that the version was live, it comes back soft-deleted: consumers can read its id, and producers do not get it.
    async fn rebuild_row(
        &mut self,
        clue: &VersionClue,
        content: &Content,
        describer: &dyn RowDescriber,
    ) -> Result<(), StoreError> {
        let VersionClue { subject, version, id, lookup } = clue;
        let Some(schema) = self.content_of(&content.item)? else { return Ok(()) };
        let (hashes, targets) = describer.describe(subject.context(), &schema).await?;

        let head = self.head(subject)?;
        let is_live = match lookup {
            Some(lookup) => lookup.is_live(&head),
            None => head.latest == Some(*version),
        };
        let written = match self.count(&Key::Usage(subject.clone(), *id, *version), WRITTEN) {
            0 => self.store.runtime().now_millis(),
            written => written,
        };

        let mut item = vec![
            (NUMBER, number(version.get())),
            (ID, number(id.get())),
            (HASH, binary(content.hash.0)),
            (GUID, binary(content.guid.0)),
            (EQUALITY, binary(hashes.equality.0)),
            (CREATED_AT_REVISION, number(head.revision + 1)),
            (WRITTEN, number(written)),
        ];
        item.extend(hashes.inlined.map(|hash| (INLINED, binary(hash.0))));
        item.extend(encode_discriminator(&hashes.discriminator).map(|value| (DISCRIMINATOR, text(value))));
        if !targets.is_empty() {
            item.push((TARGETS, binary(encode_targets(&targets))));
        }
        if let Some(lookup) = lookup {
            item.extend(crate::versions::state::attributes(lookup.state).into_iter().flatten());
        }

        let key = Key::Version(subject.clone(), *version);
        self.put(&key, item);
        self.set_flag(&key, DELETED, !is_live);
        self.set_flag(&key, KEEPS_FEATURES, content.schema_type == SchemaType::Protobuf);

        let state = if is_live { "" } else { ", soft-deleted" };
        self.note(format!("id {id} stays readable as {subject} version {version}{state}"));
        Ok(())
    }
}
