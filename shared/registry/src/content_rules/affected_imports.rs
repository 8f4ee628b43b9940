//! Which old versions of a subject refer to a text that a change can affect.
//!
//! 300 versions of a file reach some 2,000 versions of its imports, most of them many times. Each is read and searched
//! once, and only the result is kept.

use crate::schema::{Pointer, ReferenceCache, pointers};
use crate::{Registry, RegistryError};
use registrar_formats::review::ChangeReview;
use std::collections::{BTreeSet, HashMap, HashSet};

/// The most versions whose rows the search asks the table for at once, if they have not been read ahead.
const ROWS_PER_BATCH: usize = 100;

#[derive(Default)]
pub(super) struct AffectedImports {
    /// The versions that have been reached, each with the imports that refer to it.
    referrers: HashMap<Pointer, Vec<Pointer>>,
    /// The versions that the change can affect, in their own text or in a schema that they import.
    affected: HashSet<Pointer>,
}

impl AffectedImports {
    /// Reads `targets` and their transitive imports, each only once, and records which of them the change can affect.
    /// `id` is the version whose review waits for the result.
    pub(super) async fn search(
        &mut self,
        registry: &Registry,
        cache: &mut ReferenceCache,
        targets: &BTreeSet<Pointer>,
        review: &mut ChangeReview<'_>,
        id: usize,
    ) -> Result<(), RegistryError> {
        let mut waiting: Vec<_> =
            targets.iter().filter(|target| !self.referrers.contains_key(target)).cloned().collect();
        self.referrers.extend(waiting.iter().map(|target| (target.clone(), Vec::new())));

        while !waiting.is_empty() && review.needs_more() {
            let batch = waiting.split_off(waiting.len().saturating_sub(ROWS_PER_BATCH));
            cache.shrink(registry.settings.max_referenced_bytes, |_| false);
            cache.read(&registry.store, &batch).await?;

            for pointer in batch {
                if !review.needs_more() {
                    break;
                }
                let row = cache.with_text(&registry.store, &pointer).await?;
                match row.as_ref().and_then(|row| row.content.as_ref()) {
                    Some(content) if !review.may_affect(id, &content.text) => {
                        waiting.extend(self.link(&pointer, pointers(pointer.0.context(), &content.references)));
                    }
                    // A missing version counts as affected, so that the comparison of its referrers reports it.
                    _ => self.mark(pointer),
                }
            }
        }
        Ok(())
    }

    pub(super) fn has_any(&self, targets: &BTreeSet<Pointer>) -> bool {
        targets.iter().any(|target| self.affected.contains(target))
    }

    /// Records that `referrer` imports `targets`, and returns those that must still be read. If a target is known to be
    /// affected, it marks the referrer as affected instead.
    fn link(&mut self, referrer: &Pointer, targets: BTreeSet<Pointer>) -> Vec<Pointer> {
        if self.has_any(&targets) {
            self.mark(referrer.clone());
            return Vec::new();
        }
        let unknown = targets.iter().filter(|target| !self.referrers.contains_key(target)).cloned().collect();
        for target in targets {
            self.referrers.entry(target).or_default().push(referrer.clone());
        }
        unknown
    }

    fn mark(&mut self, pointer: Pointer) {
        let mut waiting = vec![pointer];
        while let Some(pointer) = waiting.pop() {
            if self.affected.insert(pointer.clone()) {
                waiting.extend(self.referrers.get(&pointer).into_iter().flatten().cloned());
            }
        }
    }
}
