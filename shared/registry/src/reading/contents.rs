//! Contents that are too large for their version rows.

use crate::retry::{Abort, restart_unless};
use crate::{LIGHT_BYTES, Registry, RegistryError};
use registrar_model::{ContextName, SchemaContent, SchemaId};
use registrar_store::{StoreError, VersionRow};
use std::collections::{BTreeSet, HashMap};
use std::hash::{Hash, Hasher};

/// How many schemas are loaded at a time before their total size is checked. It is low, since each may be large.
pub(crate) const AT_A_TIME: usize = 8;

impl Registry {
    /// Fills in the schema content of each version row. It reads the table only for rows that do not hold their schema.
    pub(crate) async fn fill_contents<'a>(
        &self,
        rows: impl IntoIterator<Item = (ContextName, &'a mut VersionRow)>,
    ) -> Result<(), RegistryError> {
        let mut empty: HashMap<ContextName, Vec<&mut VersionRow>> = HashMap::new();
        for (context, row) in rows {
            if !self.store.expand(row)? {
                empty.entry(context).or_default().push(row);
            }
        }
        for (context, rows) in empty {
            let ids: BTreeSet<SchemaId> = rows.iter().map(|row| row.id).collect();
            let schemas = self.store.schemas(&context, &ids.into_iter().collect::<Vec<_>>()).await?;
            for row in rows {
                row.content = schemas.get(&row.id).map(|schema| schema.content.clone());
            }
        }
        Ok(())
    }

    /// Reads the contents of version rows, a few at a time, and subtracts their [`weight`] from `left`. It stops and
    /// returns `false` when they have more than `left` bytes.
    pub(crate) async fn fill_within<'a>(
        &self,
        rows: impl IntoIterator<Item = (ContextName, &'a mut VersionRow)>,
        left: &mut usize,
    ) -> Result<bool, RegistryError> {
        let mut rows: Vec<_> = rows.into_iter().collect();
        for group in rows.chunks_mut(AT_A_TIME) {
            self.fill_contents(group.iter_mut().map(|(context, row)| (context.clone(), &mut **row))).await?;
            let bytes = group.iter().filter_map(|(_, row)| row.content.as_ref().map(weight)).sum();
            let Some(rest) = left.checked_sub(bytes) else { return Ok(false) };
            *left = rest;
        }
        Ok(true)
    }

    /// Reads the schema texts of version rows, and returns `false` when they have more than `left` bytes. Metadata and
    /// rules are dropped as they are read, since they may be large and do not count.
    pub(crate) async fn fill_texts_within<'a>(
        &self,
        rows: impl IntoIterator<Item = (ContextName, &'a mut VersionRow)>,
        left: &mut usize,
    ) -> Result<bool, RegistryError> {
        let mut rows: Vec<_> = rows.into_iter().collect();
        for group in rows.chunks_mut(AT_A_TIME) {
            self.fill_contents(group.iter_mut().map(|(context, row)| (context.clone(), &mut **row))).await?;
            for content in group.iter_mut().filter_map(|(_, row)| row.content.as_mut()) {
                (content.metadata, content.rule_set) = (None, None);
                let Some(rest) = left.checked_sub(content.text.len()) else { return Ok(false) };
                *left = rest;
            }
        }
        Ok(true)
    }

    /// Loads the schema content of each version row, and returns the result of `inspect` for each, or the default if
    /// the content is gone. Large contents are dropped and read again on demand, since together they may take too much
    /// memory.
    pub(crate) async fn with_contents<'a, T: Default>(
        &self,
        rows: impl IntoIterator<Item = (ContextName, &'a mut VersionRow)>,
        inspect: impl Fn(&SchemaContent) -> T,
    ) -> Result<Vec<T>, RegistryError> {
        let mut rows: Vec<_> = rows.into_iter().collect();
        let mut found = Vec::with_capacity(rows.len());
        for group in rows.chunks_mut(AT_A_TIME) {
            self.fill_contents(group.iter_mut().map(|(context, row)| (context.clone(), &mut **row))).await?;
            for (_, row) in group {
                found.push(row.content.as_ref().map(&inspect).unwrap_or_default());
                row.content.take_if(|content| weight(content) > LIGHT_BYTES);
            }
        }
        Ok(found)
    }

    /// Loads the schema content of one version row. Returns false if another writer deleted the content permanently.
    pub(crate) async fn fill_content(
        &self,
        context: &ContextName,
        row: &mut VersionRow,
    ) -> Result<bool, RegistryError> {
        if !self.store.expand(row)? {
            Box::pin(self.fill_contents([(context.clone(), &mut *row)])).await?;
        }
        Ok(row.content.is_some())
    }

    /// The row with its content. If another writer deleted the content permanently, the operation starts again.
    pub(crate) async fn with_content(&self, context: &ContextName, mut row: VersionRow) -> Result<VersionRow, Abort> {
        restart_unless(self.fill_content(context, &mut row).await?)?;
        Ok(row)
    }
}

/// Estimates a schema's size in bytes: its text, or its metadata, rules and references together, whichever is larger.
/// A new version inherits metadata and rules, so even a short request can store a large schema.
fn weight(content: &SchemaContent) -> usize {
    let mut attached = ByteCount(0);
    (&content.metadata, &content.rule_set, &content.references).hash(&mut attached);
    content.text.len().max(attached.0)
}

/// A hasher that only counts bytes. It measures a value, since hashing visits every member and copies none.
struct ByteCount(usize);

impl Hasher for ByteCount {
    fn write(&mut self, bytes: &[u8]) {
        self.0 += bytes.len();
    }

    fn finish(&self) -> u64 {
        self.0 as u64
    }
}

/// Builds the error for a version whose schema should be stored but is missing. It reports the table as damaged.
pub(crate) fn no_content(row: &VersionRow) -> RegistryError {
    StoreError::Broken(format!("schema {} of version {} is missing", row.id, row.version)).into()
}
