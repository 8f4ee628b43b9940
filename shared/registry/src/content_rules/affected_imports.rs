//! Which old versions of a subject refer to a text that a change can affect.
//!
//! 300 versions of a file reach some 2,000 versions of its imports, most of them many times. Each is read and searched
//! once, and only the result is kept.

use crate::reading::AT_A_TIME;
use crate::schema::pointers;
use crate::{Registry, RegistryError};
use registrar_formats::review::ChangeReview;
use registrar_model::{Subject, Version};
use registrar_store::{Key, VersionRow};
use std::collections::{BTreeSet, HashMap, HashSet};

/// How many versions one batch read of the table fetches.
const ROWS_PER_BATCH: usize = 100;

type Pointer = (Subject, Version);

#[derive(Default)]
pub(super) struct AffectedImports {
    /// The versions that have been reached, each with the imports that refer to it.
    referrers: HashMap<Pointer, Vec<Pointer>>,
    /// The versions that the change can affect, in their own text or in a schema that they import.
    affected: HashSet<Pointer>,
}

impl AffectedImports {
    /// Reads `targets` and their transitive imports, each only once, and records which of them the change can affect.
    /// `id` is the newest version whose review waits for the result.
    pub(super) async fn search(
        &mut self,
        registry: &Registry,
        targets: BTreeSet<Pointer>,
        review: &mut ChangeReview<'_>,
        id: usize,
    ) -> Result<(), RegistryError> {
        let mut waiting: Vec<_> = targets.into_iter().filter(|target| !self.referrers.contains_key(target)).collect();
        self.referrers.extend(waiting.iter().map(|target| (target.clone(), Vec::new())));

        while !waiting.is_empty() && review.needs_more() {
            let batch = waiting.split_off(waiting.len().saturating_sub(ROWS_PER_BATCH));
            for rows in self.read_rows(registry, batch).await?.chunks_mut(AT_A_TIME) {
                if !review.needs_more() {
                    break;
                }
                registry
                    .fill_contents(rows.iter_mut().map(|((subject, _), row)| (subject.context().clone(), row)))
                    .await?;
                for (pointer, row) in rows {
                    match row.content.take() {
                        Some(content) if !review.may_affect(id, &content.text) => {
                            waiting.extend(self.link(pointer, pointers(pointer.0.context(), &content.references)));
                        }
                        _ => self.mark(pointer.clone()),
                    }
                }
            }
        }
        Ok(())
    }

    pub(super) fn has_any(&self, targets: &BTreeSet<Pointer>) -> bool {
        targets.iter().any(|target| self.affected.contains(target))
    }

    /// Reads a batch of versions. A missing one counts as affected, so that the comparison of its referrers reports it.
    async fn read_rows(
        &mut self,
        registry: &Registry,
        batch: Vec<Pointer>,
    ) -> Result<Vec<(Pointer, VersionRow)>, RegistryError> {
        let keys: Vec<_> = batch.iter().map(|(subject, version)| Key::Version(subject.clone(), *version)).collect();
        let fetched = registry.store.fetch(keys).await?;

        let mut rows = Vec::new();
        for pointer in batch {
            match fetched.version(&pointer.0, pointer.1)? {
                Some(row) => rows.push((pointer, row)),
                None => self.mark(pointer),
            }
        }
        Ok(rows)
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
