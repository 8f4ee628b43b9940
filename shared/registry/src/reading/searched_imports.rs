//! Reads the imported schemas whose types and fields a search takes as a part of their importers.

use super::{ContentReader, unless_locked};
use crate::Registry;
use crate::scheduler::content_bytes;
use registrar_formats::search::{ImportedNames, PathSteps};
use registrar_store::{StoreError, Target};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// The most versions that are followed from one importer.
const MAX_FOLLOWED: usize = 1_000;

/// The names of an imported version, and the versions that it imports.
type ReadImport = (Arc<ImportedNames>, Vec<Target>);

/// The direct and indirect imports of one version.
#[derive(Default)]
pub(super) struct FoundImports {
    pub(super) names: Vec<Arc<ImportedNames>>,
    /// Whether an import is missing, because it is hidden from the caller, cannot be read, or is beyond the limit.
    pub(super) has_gap: bool,
    /// How many versions had to be read from the table.
    pub(super) versions_read: usize,
    /// The size of those versions.
    pub(super) bytes_read: usize,
}

/// The imports that one page of a search has read. An import that cannot be used is `None`.
#[derive(Default)]
pub(super) struct SearchedImports(HashMap<Target, Option<ReadImport>>);

impl SearchedImports {
    /// Returns the names of the `direct` imports of a version, and of all that they import.
    pub(super) async fn behind(&mut self, registry: &Registry, direct: &[Target]) -> Result<FoundImports, StoreError> {
        let mut found = FoundImports::default();
        let mut seen = HashSet::new();
        let mut waiting = direct.to_vec();
        while let Some(target) = waiting.pop() {
            if !seen.insert(target.clone()) {
                continue;
            }
            if seen.len() > MAX_FOLLOWED || !registry.sees(&target.subject) {
                found.has_gap = true;
                continue;
            }
            if !self.0.contains_key(&target) {
                let import = read(registry, &target, &mut found).await?;
                self.0.insert(target.clone(), import);
            }

            match &self.0[&target] {
                Some((names, further)) => {
                    found.names.push(Arc::clone(names));
                    waiting.extend(further.iter().cloned());
                }
                None => found.has_gap = true,
            }
        }
        Ok(found)
    }
}

/// Reads the names and the imports of one version, and counts that work in `found`.
async fn read(
    registry: &Registry,
    target: &Target,
    found: &mut FoundImports,
) -> Result<Option<ReadImport>, StoreError> {
    found.versions_read += 1;
    let Some(mut row) = registry.store.version(&target.subject, target.version).await? else { return Ok(None) };
    unless_locked(ContentReader::for_search().fill(&registry.store, target.subject.context(), &mut row).await)?;
    let Some(content) = &row.content else { return Ok(None) };
    found.bytes_read += content_bytes(content);

    match ImportedNames::of(content, &mut PathSteps::default()) {
        Ok(names) => Ok(Some((Arc::new(names), row.targets))),
        Err(why) => {
            tracing::warn!(subject = %target.subject, version = %target.version, %why, "left out of a search");
            Ok(None)
        }
    }
}
