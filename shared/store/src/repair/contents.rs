//! Recovers the schema of each id in a damaged table, from any item that still has its text.

use super::table_repair::TableRepair;
use crate::schemas::item::SchemaHead;
use crate::table::Item;
use crate::table::attributes::{Attributes, binary};
use crate::versions::row::{BODY, GUID, HASH};
use crate::{Chunks, IntentId, Key, StoreError, VersionRow};
use registrar_model::{ContextName, Guid, SchemaContent, SchemaId, SchemaType, Sha256Hash, Subject};
use std::collections::BTreeMap;

/// A schema id together with its context.
pub(super) type Id = (ContextName, SchemaId);
pub(super) type Contents = BTreeMap<Id, Content>;

/// A schema whose whole text has survived in the damaged table.
pub(super) struct Content {
    pub(super) item: Item,
    pub(super) hash: Sha256Hash,
    pub(super) guid: Guid,
    pub(super) chunks: Option<Chunks>,
    pub(super) schema_type: SchemaType,
}

impl TableRepair {
    /// Returns the schema of each id whose whole text is still somewhere in the table. The id's schema item decides
    /// which schema that is. If that item is missing or incomplete, the version with this id that was written last
    /// decides.
    pub(super) fn surviving_contents(&self) -> Result<Contents, StoreError> {
        let mut contents = Contents::new();
        for (key, item) in self.known_items() {
            if let Key::Schema(context, id) = key
                && let Some(content) = self.content_if_complete(item.clone())?
            {
                contents.insert((context, id), content);
            }
        }

        let mut rows = self.rows()?;
        rows.sort_by_key(|(_, row)| std::cmp::Reverse(row.written));
        for (subject, row) in rows {
            let id = (subject.context().clone(), row.id);
            if contents.contains_key(&id) {
                continue;
            }
            if let Some(content) = self.recover_content(subject, &row, &contents)? {
                contents.insert(id, content);
            }
        }
        Ok(contents)
    }

    /// Rebuilds the schema item of a version. Its body may survive in the version's row, under another id with the same
    /// hash, or in chunks that no id uses. Returns `None` if none of them has the whole text.
    fn recover_content(
        &self,
        subject: Subject,
        row: &VersionRow,
        contents: &Contents,
    ) -> Result<Option<Content>, StoreError> {
        let mut source_items = Vec::from_iter(self.get(&Key::Version(subject, row.version)));
        for content in contents.values().filter(|content| content.hash == row.hash) {
            source_items.push(content.item.clone());
        }
        let inline_bodies = source_items.iter().filter_map(|item| Some(vec![(BODY, item.get(BODY)?)]));
        let chunked_bodies =
            self.spare_chunks(row.hash, contents).into_iter().map(|chunks| chunks.attributes().to_vec());

        for mut attributes in inline_bodies.chain(chunked_bodies) {
            attributes.extend([(HASH, binary(row.hash.0)), (GUID, binary(row.guid.0))]);
            if let Some(content) = self.content_if_complete(Item::new("#", attributes))? {
                return Ok(Some(content));
            }
        }
        Ok(None)
    }

    /// Returns the sets of chunks with this hash that no schema in `contents` uses. Chunks are written before their
    /// transaction, so they survive if it is lost.
    fn spare_chunks(&self, hash: Sha256Hash, contents: &Contents) -> Vec<Chunks> {
        let mut counts: BTreeMap<IntentId, u16> = BTreeMap::new();
        // The chunks of one content lie together, so only they are parsed.
        let first = (Key::Chunk(hash, IntentId(0), 0).pk(), String::new());
        let end = (Key::Chunk(hash, IntentId::LAST, 0).pk(), String::new());
        for ((pk, sk), _) in self.items.range(first..end) {
            if let Some(Key::Chunk(_, intent, _)) = Key::parse(pk, sk) {
                *counts.entry(intent).or_default() += 1;
            }
        }
        let all = counts.into_iter().map(|(intent, count)| Chunks { intent, count });
        all.filter(|chunks| contents.values().all(|content| content.chunks != Some(*chunks))).collect()
    }

    fn content_if_complete(&self, item: Item) -> Result<Option<Content>, StoreError> {
        let SchemaHead { hash, guid, chunks, .. } = SchemaHead::decode(&item)?;
        let Some(SchemaContent { schema_type, .. }) = self.content_of(&item)? else { return Ok(None) };
        Ok(Some(Content { item, hash, guid, chunks, schema_type }))
    }

    /// Decodes the content of a schema item, or returns `None` if one of its chunks is missing. A damaged body is an
    /// error, since no partial transaction causes that.
    pub(super) fn content_of(&self, item: &Item) -> Result<Option<SchemaContent>, StoreError> {
        let SchemaHead { hash, chunks, body, .. } = SchemaHead::decode(item)?;
        let mut body = body.unwrap_or_default().to_vec();
        for key in chunks.iter().flat_map(|chunks| chunks.keys(hash)) {
            let Some(chunk) = self.get(&key) else { return Ok(None) };
            body.extend(Attributes::of(&chunk).binary(BODY)?);
        }
        let content = match self.store.content(&body, hash) {
            // The last chunks are missing.
            Err(StoreError::Broken(_)) if chunks.is_some() && body.len() % crate::schemas::body::CHUNK_BYTES == 0 => {
                return Ok(None);
            }
            read => read?,
        };
        self.store.check_hash(&content, hash)?;
        Ok(Some(content))
    }
}
