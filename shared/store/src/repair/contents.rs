//! The schema of each id, from any item that still has its text.

use super::table_repair::TableRepair;
use crate::schemas::item::SchemaHead;
use crate::table::Item;
use crate::table::attributes::{Attributes, binary};
use crate::versions::row::{BODY, GUID, HASH};
use crate::{Chunks, IntentId, Key, StoreError};
use registrar_model::{ContextName, Guid, SchemaContent, SchemaId, SchemaType, Sha256Hash};
use std::collections::BTreeMap;

/// An id in its context.
pub(super) type Id = (ContextName, SchemaId);
pub(super) type Contents = BTreeMap<Id, Content>;

/// A schema whose whole text is there.
pub(super) struct Content {
    pub(super) item: Item,
    pub(super) hash: Sha256Hash,
    pub(super) guid: Guid,
    pub(super) chunks: Option<Chunks>,
    pub(super) schema_type: SchemaType,
}

impl TableRepair {
    /// The schema item decides what an id means. Without one, the version that was written last does.
    pub(super) fn surviving_contents(&self) -> Result<Contents, StoreError> {
        let mut contents = Contents::new();
        for (key, item) in self.known_items() {
            if let Key::Schema(context, id) = key {
                contents.extend(self.whole(item.clone())?.map(|content| ((context, id), content)));
            }
        }

        let mut rows = self.rows()?;
        rows.sort_by_key(|(_, row)| std::cmp::Reverse(row.written));
        for (subject, row) in rows {
            let id = (subject.context().clone(), row.id);
            if contents.contains_key(&id) {
                continue;
            }

            // The body may survive in the row, under another id with the same hash, or in spare chunks.
            let same_hash = contents.values().filter(|other| other.hash == row.hash).map(|other| other.item.clone());
            let holders: Vec<Item> =
                self.get(&Key::Version(subject, row.version)).into_iter().chain(same_hash).collect();
            let bodies = holders.iter().filter_map(|item| Some(vec![(BODY, item.get(BODY)?)]));
            let spare = self.spare_chunks(row.hash, &contents).into_iter().map(|chunks| chunks.attributes().to_vec());
            for mut attributes in bodies.chain(spare) {
                attributes.extend([(HASH, binary(row.hash.0)), (GUID, binary(row.guid.0))]);
                if let Some(content) = self.whole(Item::new("#", attributes))? {
                    contents.insert(id, content);
                    break;
                }
            }
        }
        Ok(contents)
    }

    /// Chunks are written before their transaction, so they outlive its loss.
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

    fn whole(&self, item: Item) -> Result<Option<Content>, StoreError> {
        let SchemaHead { hash, guid, chunks, .. } = SchemaHead::decode(&item)?;
        let Some(SchemaContent { schema_type, .. }) = self.content_of(&item)? else { return Ok(None) };
        Ok(Some(Content { item, hash, guid, chunks, schema_type }))
    }

    /// `None` if a chunk is missing. A damaged body is an error, since no partial transaction causes that.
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
