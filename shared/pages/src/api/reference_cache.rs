//! A cache of the referenced versions that one page has read. A comparison parses up to a hundred versions, which
//! mostly share their imports.

use super::answers::StoredVersion;
use super::{Api, SIDE_BY_SIDE, name_of, none_if_denied};
use crate::error::PageError;
use futures_util::future::join_all;
use registrar_client::calls;
use registrar_model::{ContextName, Reference, Subject};
use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The estimated bytes of memory that one cached version, or one of its references, takes apart from its strings.
const ENTRY_BYTES: usize = 100;

/// A version that a schema refers to, reduced to what a parser needs: its number, its text and its own references.
pub(super) struct ReferencedVersion {
    pub(super) version: u32,
    pub(super) text: String,
    pub(super) references: Vec<Reference>,
}

impl ReferencedVersion {
    fn bytes(&self) -> usize {
        let names =
            self.references.iter().map(|reference| ENTRY_BYTES + reference.name.len() + reference.subject.len());
        self.text.len() + names.sum::<usize>()
    }
}

/// The cache of the referenced schema versions that a page has read. It lasts for one request, so it serves one user.
#[derive(Default)]
pub(crate) struct ReferenceCache(Mutex<CachedVersions>);

#[derive(Default)]
struct CachedVersions {
    /// The cached versions by subject, version number, and whether aliases were followed. A value is
    /// `None` if the user may not read the version.
    versions: HashMap<(Subject, i32, bool), Option<Arc<ReferencedVersion>>>,
    bytes: usize,
}

impl ReferenceCache {
    fn lock(&self) -> MutexGuard<'_, CachedVersions> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Api<'_> {
    /// Reads the version that a reference points to, from the page's cache if it is there. Returns `None` if the user
    /// may not read it.
    pub(super) async fn referenced_version(
        self,
        subject: &Subject,
        version: i32,
    ) -> Result<Option<Arc<ReferencedVersion>>, PageError> {
        let key = (subject.clone(), version, self.follows_alias);
        let cached = self.references.lock().versions.get(&key).cloned();
        if let Some(cached) = cached {
            return Ok(cached);
        }
        let call = calls::version(name_of(subject), version).flag("deleted", version > 0);
        let target = none_if_denied(self.fetch::<StoredVersion>(call).await)?.map(|stored| {
            let version = stored.version;
            Arc::new(ReferencedVersion { version, text: stored.content.schema, references: stored.content.references })
        });
        let held = {
            let mut cache = self.references.lock();
            if cache.bytes > self.ui_request.settings().max_referenced_bytes {
                *cache = CachedVersions::default();
            }
            cache.bytes += ENTRY_BYTES + target.as_deref().map_or(0, ReferencedVersion::bytes);
            cache.versions.insert(key, target.clone());
            cache.bytes
        };
        self.ui_request.admit(held).await;
        Ok(target)
    }

    /// Fills the page's cache with all versions that these references lead to, breadth first and several at a time. It
    /// stops at the registry's limits for one schema.
    pub(crate) async fn prefetch_references(
        self,
        context: &ContextName,
        references: &[Reference],
    ) -> Result<(), PageError> {
        let settings = self.ui_request.settings();
        let mut seen_targets = HashSet::new();
        let mut queue = VecDeque::from(unseen_targets(context, references, &mut seen_targets));
        let mut bytes = 0;
        while !queue.is_empty()
            && seen_targets.len() <= settings.max_reference_closure
            && bytes <= settings.max_referenced_bytes
        {
            let batch: Vec<_> = queue.drain(..SIDE_BY_SIDE.min(queue.len())).collect();
            let reads: Vec<_> =
                batch.iter().map(|(subject, version)| self.referenced_version(subject, *version)).collect();
            for (result, (subject, _)) in join_all(reads).await.into_iter().zip(&batch) {
                match result {
                    Ok(Some(target)) => {
                        bytes += target.bytes();
                        queue.extend(unseen_targets(subject.context(), &target.references, &mut seen_targets));
                    }
                    Err(error) if !error.status.is_client_error() => return Err(error),
                    // Only the first reference of a name counts, so `Api::transitive_references` decides whether
                    // this one is an error.
                    Ok(None) | Err(_) => {}
                }
            }
        }
        Ok(())
    }
}

fn unseen_targets(
    context: &ContextName,
    references: &[Reference],
    seen: &mut HashSet<(Subject, i32)>,
) -> Vec<(Subject, i32)> {
    let targets = references.iter().map(|reference| (reference.target(context), reference.version));
    targets.filter(|target| seen.insert(target.clone())).collect()
}
