//! Counting references at the versions referred to.

use crate::attributes::number;
use crate::items::Target;
use crate::items::head::{
    DELETED_THROUGH, INCOMING_REFERENCES, INCOMING_REFERENCES_REVISION, LATEST, PURGE_REVISION, STRONG,
};
use crate::items::version::{CREATED_AT_REVISION, DELETED, REFS, REFS_REVISION};
use crate::key::Key;
use crate::plan::{Guard, GuardName, Plan};
use crate::table::{Change, Edit, Test};
use registrar_model::{Subject, Version};
use std::collections::{BTreeMap, BTreeSet};

/// A version that a new row refers to, as it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReferenceTarget {
    /// The target, and the number of references to it.
    pub target: Target,
    /// The revision of the head that created that row.
    pub created_at_revision: u64,
    /// Whether it must be live at the commit (rest-api.md §6.9 "validating as new").
    pub must_be_live: bool,
    /// Whether it must be the latest version of its subject at the commit: the reference was to −1.
    pub must_be_latest: bool,
}

/// Changes of reference counts in one transaction, added up so that each item is touched once.
#[derive(Default)]
pub(super) struct ReferenceLedger<'a> {
    changes: BTreeMap<(&'a Subject, Version), CountChange<'a>>,
}

#[derive(Default)]
struct CountChange<'a> {
    delta: i64,
    required: Option<&'a ReferenceTarget>,
}

impl<'a> ReferenceLedger<'a> {
    /// A new row refers to this. Recorded even where the number stays the same, because the referrer is live now.
    pub(super) fn add(&mut self, target: &'a ReferenceTarget) {
        let change = self.changes.entry((&target.target.subject, target.target.version)).or_default();
        change.delta += count(&target.target);
        change.required = Some(target);
    }

    /// A row that is deleted referred to these.
    pub(super) fn release(&mut self, targets: impl IntoIterator<Item = &'a Target>) {
        for target in targets {
            self.changes.entry((&target.subject, target.version)).or_default().delta -= count(target);
        }
    }

    /// Writes the changes. `own` is the subject whose head the transaction writes anyway: references within it do not
    /// count there. Rows in `gone` are deleted by the same transaction.
    pub(super) fn write(self, plan: &mut Plan, own: &Subject, gone: &BTreeSet<Version>) {
        let mut heads: BTreeMap<&Subject, (i64, Vec<Guard>)> = BTreeMap::new();
        for ((subject, version), change) in self.changes {
            if subject != own {
                let (delta, guards) = heads.entry(subject).or_default();
                *delta += change.delta;
                guards.extend(change.required.into_iter().flat_map(head_guards));
            } else if gone.contains(&version) {
                continue;
            }
            let edits = vec![Edit::Add(REFS, change.delta), Edit::Add(REFS_REVISION, 1)];
            // Counting down needs no condition: the same transaction proves that the referring row still exists, and a target
            // of a row is not deleted.
            let guards = change.required.map_or_else(Vec::new, row_guards);
            plan.push(Key::Version(subject.clone(), version), Change::Update(edits), guards);
        }
        for (subject, (delta, guards)) in heads {
            let edits = vec![Edit::Add(INCOMING_REFERENCES, delta), Edit::Add(INCOMING_REFERENCES_REVISION, 1)];
            plan.push(Key::Head(subject.clone()), Change::Update(edits), strictest(&guards));
        }
    }
}

fn row_guards(required: &ReferenceTarget) -> Vec<Guard> {
    let mut guards =
        vec![Guard::new(GuardName::TargetLive, Test::Is(CREATED_AT_REVISION, number(required.created_at_revision)))];
    if required.must_be_live {
        guards.push(Guard::new(GuardName::TargetLive, Test::Unset(DELETED)));
    }
    guards
}

/// In any case, the subject must have no STRONG association (rest-api.md §6.1 C7).
fn head_guards(required: &ReferenceTarget) -> Vec<Guard> {
    let there = if required.must_be_live {
        Guard::new(GuardName::TargetSubjectLive, Test::Below(DELETED_THROUGH, required.created_at_revision))
    } else {
        // The target may be soft-deleted, but not one of the rows that a sweep is removing.
        Guard::new(GuardName::TargetSubjectKept, Test::Unset(PURGE_REVISION))
    };
    let mut guards = vec![there, Guard::new(GuardName::TargetNotStrong, Test::Counts(STRONG, 0))];
    if required.must_be_latest {
        guards.push(Guard::new(GuardName::TargetLatest, Test::Is(LATEST, number(required.target.version.get()))));
    }
    guards
}

/// Each of the guards once. Of several targets in one subject, the oldest decides.
fn strictest(guards: &[Guard]) -> Vec<Guard> {
    let oldest = guards
        .iter()
        .filter_map(|guard| if let Test::Below(_, created) = guard.test { Some(created) } else { None })
        .min();
    let first = |name: GuardName| guards.iter().find(move |guard| guard.name == name).cloned();
    let mut kept: Vec<Guard> = [GuardName::TargetSubjectKept, GuardName::TargetNotStrong, GuardName::TargetLatest]
        .into_iter()
        .filter_map(first)
        .collect();
    kept.extend(oldest.map(|created| Guard::new(GuardName::TargetSubjectLive, Test::Below(DELETED_THROUGH, created))));
    kept
}

fn count(target: &Target) -> i64 {
    i64::try_from(target.count).unwrap_or(i64::MAX)
}
