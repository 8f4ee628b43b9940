//! Decides which subjects on the target an import may change. `import --watch` and exporters take that from their
//! journal, and never infer it.

use super::{ExistingSubjects, ImportPlan, Preflight};
use crate::finding::{Finding, FindingKind};
use crate::import::custody::Custody;
use crate::import::evidence::{CopyDecision, CopyStanding, Part, decide_on_copy};
use crate::import::journal::Mark;
use crate::inventory::{IMPORT, SettingKind, scope_of};
use crate::version::VersionKey;
use registrar_model::Subject;

impl Preflight<'_> {
    /// Returns whether a subject on the target now belongs to another writer, so that a watch or exporter must stop
    /// copying to it. It is false for an import that has neither `--watch` nor `--delete-missing`.
    pub(super) fn is_taken_over(&self, subject: &Subject) -> bool {
        if !self.copies_permanent_deletes {
            return false;
        }
        match self.journal.watch.custody(subject) {
            Some(Custody::TakenOver) => true,
            Some(Custody::Released) => self.existing != ExistingSubjects::Extend,
            Some(Custody::Adopting | Custody::Followed) | None => {
                self.existing == ExistingSubjects::Stay && !self.is_open(subject)
            }
        }
    }

    fn is_open(&self, subject: &Subject) -> bool {
        self.target.mode(subject) == IMPORT || !self.target.has_versions(subject)
    }

    pub(super) fn may_adopt(&self, subject: &Subject) -> bool {
        !self.is_open(subject) && !self.is_taken_over(subject) && self.obstacle(subject).is_none()
    }

    /// Returns whether the import may change a subject on the target freely, instead of at most appending versions.
    pub(super) fn may_import(&self, subject: &Subject) -> bool {
        !self.is_taken_over(subject) && (self.is_open(subject) || self.may_force(subject))
    }

    /// Returns whether the user has allowed the import to force a subject into IMPORT mode. Passing `--only` allows it.
    /// So does putting the subject's context or the top level into IMPORT, even if the subject has another mode. It is
    /// always false for an exporter, and with `--watch` or `--delete-missing`.
    fn may_force(&self, subject: &Subject) -> bool {
        if self.copies_permanent_deletes {
            return false;
        }
        let is_opened = |scope: Subject| self.target.mode(&scope) == IMPORT && !self.journal.holds(&scope);
        self.source.is_part || [scope_of(subject.context()), Subject::parse("")].into_iter().any(is_opened)
    }

    /// Returns whether `--delete-missing` is given and applies to a copy on the target. It never applies in a subject
    /// that another writer has taken over. In a subject that `import --watch` has finished with, or that has versions
    /// and is not in IMPORT mode, it applies only to what an earlier run has reported as missing.
    pub(super) fn is_ordered(&self, subject: &Subject, mark: &Mark) -> bool {
        if !self.evidence.is_ordered {
            return false;
        }
        match self.journal.watch.custody(subject) {
            Some(Custody::TakenOver) => false,
            Some(Custody::Released) => self.journal.was_missing(mark),
            Some(Custody::Adopting | Custody::Followed) | None => {
                self.is_open(subject) || self.journal.was_missing(mark)
            }
        }
    }

    pub(super) fn decide_on_copy(&self, subject: &Subject, part: Part) -> CopyDecision {
        let standing = match part {
            Part::Version { number, .. } => {
                let mark = Mark::version(&VersionKey::new(subject, number), None);
                CopyStanding { is_own: self.journal.owns(&mark), is_ordered: self.is_ordered(subject, &mark) }
            }
            // These hold no id, so they follow the source also if the target had them before.
            Part::Config => {
                let mark = Mark::setting(&(SettingKind::Config, subject.clone()), None);
                CopyStanding { is_own: true, is_ordered: self.is_ordered(subject, &mark) }
            }
            Part::Association { .. } => CopyStanding { is_own: true, is_ordered: self.evidence.is_ordered },
        };
        decide_on_copy(self.evidence, standing, subject, part, self.source, self.target)
    }

    /// Adds to the plan a report that a copied version, configuration or association stays on the target although the
    /// source no longer has it, with the reason.
    pub(super) fn report_missing(&mut self, subject: &Subject, part: Part, mark: Mark, plan: &mut ImportPlan) {
        let what = match &part {
            Part::Version { number, id } => format!("version {number}, id {id}"),
            Part::Config => "the configuration".to_owned(),
            Part::Association { resource, .. } => format!("the association of {resource:?}"),
        };

        let why = if self.journal.watch.custody(subject) == Some(Custody::TakenOver) {
            "the source does not show it, but the subject is taken over on the target"
        } else if self.evidence.is_ordered {
            "the subject is not in IMPORT on the target, and no earlier run has reported this as missing"
        } else {
            self.journal.note_missing(mark);
            if self.evidence.ended.contains(&(subject.clone(), part)) {
                "the source has deleted it, but the state file does not show that this watch wrote it"
            } else {
                "the source does not show it, and has not said that it was deleted"
            }
        };
        plan.missing.push(Finding::new(FindingKind::Missing, subject, format!("{what}: {why}")));
    }

    /// Records in the journal that this import or exporter writes the plan's versions, so that it may delete them.
    pub(super) fn claim_writes(&mut self, plan: &ImportPlan) {
        for key in &plan.writes {
            // A schema that is registered again moves to a new version (rest-api.md §6.1 C15). If the copier has only
            // found its id, the move must not make that id its own.
            let id = self.source.versions[key].id;
            let mut holders = self.target.versions_of(&key.subject).filter(|(_, found)| found.id == id);
            if holders.all(|(holder, _)| self.journal.owns(&Mark::version(holder, None))) {
                self.journal.claim(Mark::version(key, None));
            }
        }
    }
}
