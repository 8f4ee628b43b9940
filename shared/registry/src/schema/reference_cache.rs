//! The referenced versions that one pass over a subject's history has read.
//!
//! The versions of a subject mostly share their imports. With 300 versions and imports five levels deep, following each
//! version's references by itself would take 1,500 round trips instead of five.
//!
//! A cache lasts for one attempt at an operation, and serves only stored schemas. The references of a request are
//! always read anew, because its transaction has conditions on their state.

use super::references::{KnownRow, ReferenceError};
use crate::scheduler::content_bytes;
use crate::{Registry, RegistryError};
use registrar_model::{Subject, Version};
use registrar_store::{StoreError, VersionRow};
use std::collections::{BTreeSet, HashMap};

/// An estimate of the bytes that a cached version takes in memory, apart from its decompressed schema.
const ROW_BYTES: usize = 2_000;

type Rows = HashMap<(Subject, Version), KnownRow>;

/// Version rows with their texts.
#[derive(Default)]
pub(crate) struct ReferenceCache {
    rows: Rows,
    bytes: usize,
}

impl ReferenceCache {
    /// Removes the `wanted` versions from the cache, and returns them. Those that were not cached remain in `wanted`.
    pub(super) fn take(&mut self, wanted: &mut BTreeSet<(Subject, Version)>) -> Vec<(Subject, KnownRow)> {
        let mut taken = Vec::new();
        wanted.retain(|pointer| {
            let Some(((subject, _), known)) = self.rows.remove_entry(pointer) else { return true };
            self.bytes -= row_bytes(&known);
            taken.push((subject, known));
            false
        });
        taken
    }

    /// Adds `rows` to the cache. If the cache would exceed `max_bytes`, it drops all older rows and keeps the new ones,
    /// since the next schema probably has the same references.
    pub(super) fn with(mut self, rows: Rows, max_bytes: usize) -> Self {
        let bytes = rows.values().map(row_bytes).sum();
        if self.rows.is_empty() || self.bytes + bytes > max_bytes {
            return Self { rows, bytes };
        }
        self.rows.extend(rows);
        self.bytes += bytes;
        self
    }

    /// Returns an estimate of the bytes that the cached schemas take in memory.
    pub(super) fn content_bytes(&self) -> usize {
        self.bytes - self.rows.len() * ROW_BYTES
    }
}

fn row_bytes(known: &KnownRow) -> usize {
    ROW_BYTES + known.row.content.as_ref().map_or(0, content_bytes)
}

impl Registry {
    /// Reads the references of several versions together, which saves round trips if each has imports of its own.
    pub(crate) async fn prefetch_references(
        &self,
        rows: &[VersionRow],
        cache: &mut ReferenceCache,
    ) -> Result<(), RegistryError> {
        let targets: BTreeSet<_> =
            rows.iter().flat_map(|row| &row.targets).map(|target| (target.subject.clone(), target.version)).collect();
        if rows.len() < 2 || targets.is_empty() {
            return Ok(());
        }
        match Box::pin(self.read_into_cache(targets, cache)).await {
            Err(ReferenceError::Failed(RegistryError::Store(error))) if !matches!(error, StoreError::Locked(_)) => {
                Err(error.into())
            }
            // Limits and unreadable targets concern single versions. Each reports its own when it is compared.
            _ => Ok(()),
        }
    }
}
