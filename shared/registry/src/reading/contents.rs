//! Loads the schemas that are too large to be stored inline in the rows of their versions.

use super::ContentReader;
use crate::retry::{Abort, restart_unless};
use crate::{LIGHT_BYTES, Registry, RegistryError};
use registrar_model::{ContextName, SchemaContent};
use registrar_store::{StoreError, VersionRow};
use std::hash::{Hash, Hasher};

impl Registry {
    /// Loads the schemas of version rows, and subtracts their sizes ([`weight`]) from `left`. It stops and returns
    /// `false` at the first schema that has more bytes than are left.
    pub(crate) async fn fill_within(
        &self,
        rows: Vec<(&ContextName, &mut VersionRow)>,
        left: &mut usize,
    ) -> Result<bool, RegistryError> {
        let mut reader = reader_of(&rows);
        for (context, row) in rows {
            reader.fill(&self.store, context, row).await?;
            let Some(rest) = left.checked_sub(row.content.as_ref().map_or(0, weight)) else { return Ok(false) };
            *left = rest;
        }
        Ok(true)
    }

    /// Loads the schema content of each version row, and returns the result of `inspect` for each, or the default if
    /// the content is gone. Large contents are dropped and read again on demand, since together they may take too much
    /// memory.
    pub(crate) async fn with_contents<T: Default>(
        &self,
        rows: Vec<(&ContextName, &mut VersionRow)>,
        inspect: impl Fn(&SchemaContent) -> T,
    ) -> Result<Vec<T>, RegistryError> {
        let mut reader = reader_of(&rows);
        let mut found = Vec::with_capacity(rows.len());
        for (context, row) in rows {
            reader.fill(&self.store, context, row).await?;
            found.push(row.content.as_ref().map(&inspect).unwrap_or_default());
            row.content.take_if(|content| weight(content) > LIGHT_BYTES);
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
            row.content = Box::pin(self.store.schema(context, row.id)).await?.map(|schema| schema.content);
        }
        Ok(row.content.is_some())
    }

    /// Returns `row` with its schema loaded. If another writer has deleted the schema permanently, the attempt
    /// restarts.
    pub(crate) async fn with_content(&self, context: &ContextName, mut row: VersionRow) -> Result<VersionRow, Abort> {
        restart_unless(self.fill_content(context, &mut row).await?)?;
        Ok(row)
    }
}

/// Returns a reader that expects to fill all of `rows`, in their order.
fn reader_of(rows: &[(&ContextName, &mut VersionRow)]) -> ContentReader {
    let mut reader = ContentReader::for_all();
    reader.expect(rows.iter().map(|(context, row)| (*context, &**row)));
    reader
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
