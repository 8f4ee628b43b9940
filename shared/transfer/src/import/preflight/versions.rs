//! Plans which versions an import writes or removes. An original is on the source, and its copy is on the target.

use super::{CHANGED_BY_OTHER_WRITER, ImportPlan, Preflight, difference};
use crate::import::evidence::{CopyDecision, Part};
use crate::import::journal::Mark;
use crate::version::{StoredVersion, VersionKey};

const ONLY_ON_TARGET: &str = "only the target has it, so it was registered there or permanently deleted in the source";

impl Preflight<'_> {
    /// Adds the writes for one version to the plan, or returns the reason why the version is in conflict.
    pub(super) fn plan_version(&mut self, key: &VersionKey, plan: &mut ImportPlan) -> Result<(), String> {
        match (self.source.versions.get(key), self.target.versions.get(key)) {
            (Some(original), Some(copy)) => self.plan_version_on_both_sides(key, original, copy, plan),
            (Some(original), None) => {
                self.check_against_journal(key, None)?;
                plan.write(key, original);
                Ok(())
            }
            (None, Some(copy)) => self.plan_target_only_version(key, copy, plan),
            (None, None) => Ok(()),
        }
    }

    /// Plans a version that both source and target have, or returns the reason why it is in conflict.
    fn plan_version_on_both_sides(
        &mut self,
        key: &VersionKey,
        original: &StoredVersion,
        copy: &StoredVersion,
        plan: &mut ImportPlan,
    ) -> Result<(), String> {
        if original.agrees_with(copy) {
            if self.copies_permanent_deletes {
                self.journal.settle(Mark::version(key, Some(copy)));
            }
            return Ok(());
        }

        let is_tracked = self.check_against_journal(key, Some(copy))?;
        if original.is_same_schema(copy) {
            self.plan_state_change(key, original, copy, is_tracked, plan)
        } else if is_tracked {
            self.plan_outdated_copy(key, copy, plan)
        } else {
            Err(difference(original, copy))
        }
    }

    /// Plans a version that only the target has. If the journal knows it as a copy from the source, it may be removed.
    /// Otherwise it stays, and is a conflict if the source has versions of that subject and `--only` is not used.
    fn plan_target_only_version(
        &mut self,
        key: &VersionKey,
        copy: &StoredVersion,
        plan: &mut ImportPlan,
    ) -> Result<(), String> {
        let is_tracked = self.check_against_journal(key, Some(copy))?;
        if is_tracked {
            return self.plan_outdated_copy(key, copy, plan);
        }

        if self.source.has_versions(&key.subject) && !self.source.is_part {
            return Err(ONLY_ON_TARGET.to_owned());
        }
        Ok(())
    }

    /// Returns whether the target's state of a version is one that the import's journal expects from its own writes.
    /// Fails if the journal has recorded something else, because another writer has then changed the version.
    ///
    /// It returns `false` for an import that has neither `--watch` nor `--delete-missing`, which tracks no versions.
    fn check_against_journal(&self, key: &VersionKey, copy: Option<&StoredVersion>) -> Result<bool, String> {
        if !self.copies_permanent_deletes {
            return Ok(false);
        }

        let mark = Mark::version(key, copy);
        let is_expected = self.journal.expects(&mark);
        if self.journal.knows(&mark) && !is_expected {
            return Err(CHANGED_BY_OTHER_WRITER.to_owned());
        }
        Ok(is_expected)
    }

    /// Plans the writes for a version that has the same schema on source and target, but differs in its state or in
    /// being soft-deleted. A soft-deleted copy that cannot be brought back is a conflict. `is_tracked` says that the
    /// import's journal expects this copy.
    fn plan_state_change(
        &self,
        key: &VersionKey,
        original: &StoredVersion,
        copy: &StoredVersion,
        is_tracked: bool,
        plan: &mut ImportPlan,
    ) -> Result<(), String> {
        let may_undelete = (is_tracked || self.source.is_part) && self.can_undelete;
        if !copy.deleted || may_undelete {
            plan.align_state(key, original, copy);
            return Ok(());
        }

        // Without an undelete, the version must be removed and written again. Only its writer may do that.
        if is_tracked && self.journal.owns(&Mark::version(key, None)) {
            plan.removals.insert(key.clone());
            return Ok(());
        }
        Err(difference(original, copy))
    }

    /// Plans whether to overwrite, remove or keep a copied version that the source now lacks or has another schema for.
    fn plan_outdated_copy(
        &mut self,
        key: &VersionKey,
        copy: &StoredVersion,
        plan: &mut ImportPlan,
    ) -> Result<(), String> {
        let is_id_reused = || {
            self.source.versions.iter().any(|(source_key, version)| {
                version.id == copy.id
                    && source_key.subject.context() == key.subject.context()
                    && version.content != copy.content
            })
        };

        let part = Part::Version { number: key.number, id: copy.id };
        match (self.decide_on_copy(&key.subject, part.clone()), self.source.versions.get(key)) {
            // Writing over it keeps its referrers. An id that is to get another schema must be freed first.
            (CopyDecision::Delete, Some(original)) if !is_id_reused() => plan.write(key, original),
            (CopyDecision::Delete, _) => plan.removals.extend([key.clone()]),
            (CopyDecision::Wait, _) => plan.deferred_removals.extend([key.clone()]),
            (CopyDecision::Keep, original) => {
                self.report_missing(&key.subject, part, Mark::version(key, None), plan);
                return original.map_or(Ok(()), |original| Err(difference(original, copy)));
            }
        }
        Ok(())
    }
}
