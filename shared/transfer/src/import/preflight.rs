//! Plans an import: compares source and target, and decides every write before the first is made. It sends no request.

mod ownership;
mod settings;
mod versions;

use super::evidence::{CopyDecision, DeleteEvidence, Part};
use super::journal::{Journal, Mark};
use super::mapping::Mapping;
use crate::config;
use crate::finding::{ConflictScope, Finding, FindingKind};
use crate::inheritance;
use crate::inventory::{IMPORT, Inventory, LEVEL, SettingKey, SettingKind, scope_of};
use crate::order::waves;
use crate::version::{StoredVersion, VersionKey};
use registrar_model::{ContextName, Subject};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, HashMap};

const CHANGED_BY_OTHER_WRITER: &str = "another writer has changed it on the target";
pub(super) const TAKEN_OVER: &str = "it differs, and the subject is not in IMPORT on the target";

/// The writes that make an import's target agree with its source, and the conflicts that keep parts from being written.
#[derive(Default)]
pub(super) struct ImportPlan {
    pub(super) conflicts: Vec<Finding>,
    /// The subjects that are in conflict because the import may only append versions to them on the target, and that is
    /// not enough to match the source.
    pub(super) subjects_needing_overwrite: BTreeSet<Subject>,
    /// The subjects on the target that another writer has taken over from a watch or exporter, which no longer copies
    /// to them.
    pub(super) taken_over: BTreeSet<Subject>,
    /// The target's versions whose schema id belongs to a different schema on the source.
    pub(super) id_holders: BTreeSet<VersionKey>,
    /// The versions to delete permanently from the target. The source has dropped or replaced them, or they must be
    /// written again because the target cannot undelete them.
    pub(super) removals: BTreeSet<VersionKey>,
    /// The versions whose permanent delete must wait for a write to the target: that of a higher version with the same
    /// schema id, or one that replaces a version which refers to them.
    pub(super) deferred_removals: BTreeSet<VersionKey>,
    /// A finding for each copy that stays on the target although the source lacks it. These block no write.
    pub(super) missing: Vec<Finding>,
    /// The copied associations to remove from the target, because the source has removed or changed them since. After
    /// their removal, the import plans again.
    pub(super) dissociations: Vec<(Subject, Value)>,
    /// The subjects to switch to IMPORT mode on the target. An empty context may be listed in place of its subjects.
    pub(super) switches: BTreeSet<Subject>,
    /// The subjects in `switches` that have versions. They are switched to IMPORT with force, which deletes nothing.
    pub(super) forced: BTreeSet<Subject>,
    pub(super) writes: BTreeSet<VersionKey>,
    /// The soft-deleted versions of the target to undelete, because they are live or have another state on the source.
    pub(super) undeletes: BTreeSet<VersionKey>,
    /// The versions whose state on the target, such as DEPRECATED or DISABLED, is to be set to that on the source.
    pub(super) states: BTreeSet<VersionKey>,
    pub(super) soft_deletes: BTreeSet<VersionKey>,
    /// The configurations, associations and context records to write on the target, and the configurations to remove
    /// there.
    pub(super) settings: Vec<SettingKey>,
    /// The subjects and contexts that get their mode from the source at the end of the import.
    pub(super) modes: Vec<Subject>,
}

impl ImportPlan {
    fn write(&mut self, key: &VersionKey, wanted: &StoredVersion) {
        self.writes.insert(key.clone());
        self.states.extend((!wanted.state.is_enabled()).then(|| key.clone()));
        self.soft_deletes.extend(wanted.deleted.then(|| key.clone()));
    }

    /// Plans the writes that give a copy the state of its original, including whether it is soft-deleted.
    fn align_state(&mut self, key: &VersionKey, original: &StoredVersion, copy: &StoredVersion) {
        if copy.deleted {
            self.undeletes.insert(key.clone());
        }
        if !original.has_state_of(copy) {
            self.states.insert(key.clone());
        }
        if original.deleted {
            self.soft_deletes.insert(key.clone());
        }
    }

    /// Returns the number of planned changes, without the changes of modes and the deferred removals.
    pub(super) fn changes(&self) -> usize {
        self.dissociations.len() + self.removals.len() + self.changed_versions().count() + self.settings.len()
    }

    /// Returns whether the plan switches a subject, or its whole context, to IMPORT mode while the subject has no
    /// versions on the target. No other importer can have written to it then.
    pub(super) fn opens(&self, subject: &Subject) -> bool {
        (self.switches.contains(subject) || self.switches.contains(&scope_of(subject.context())))
            && !self.forced.contains(subject)
    }

    /// Returns whether a conflict keeps the import from writing anything. Some conflicts, such as a schema text that
    /// cannot be read, stop only their own subject and the versions that refer to it.
    pub(super) fn is_blocked(&self) -> bool {
        self.conflicts.iter().any(|conflict| conflict.reach == ConflictScope::Import)
    }

    /// Returns the versions that the plan writes, undeletes, gives a state or soft-deletes, once for each such change.
    pub(super) fn changed_versions(&self) -> impl Iterator<Item = &VersionKey> {
        self.writes.iter().chain(&self.undeletes).chain(&self.states).chain(&self.soft_deletes)
    }
}

/// What an import may do to a subject that has versions on the target, and is not in IMPORT mode there.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ExistingSubjects {
    /// The import leaves the target's existing subject as it is, because it counts as taken over by another writer.
    Stay,
    /// The import appends the later versions that the target's existing subject lacks.
    Extend,
    /// The subject gets its later versions, and is switched to IMPORT even if it lacks none, so that `import --watch`
    /// can copy its future changes.
    Adopt,
}

pub(super) struct Preflight<'a> {
    pub(super) source: &'a Inventory,
    pub(super) target: &'a Inventory,
    pub(super) mapping: &'a Mapping,
    pub(super) journal: &'a mut Journal,
    /// Whether the copy keeps track of what it writes, and repeats the source's permanent deletes on the target. That
    /// is so for exporters, and with `--watch` or `--delete-missing`.
    pub(super) copies_permanent_deletes: bool,
    pub(super) existing: ExistingSubjects,
    pub(super) evidence: &'a DeleteEvidence,
    /// Whether the target can undelete a version. If not, a version that this import has written is removed and written
    /// again, so its id is missing in between. Any other version that needs an undelete is a conflict.
    pub(super) can_undelete: bool,
}

impl Preflight<'_> {
    /// Compares source and target, and returns the writes that make them agree, and the conflicts. It records in the
    /// journal which values those writes may leave on the target. `source_faults` were found in the source alone, and
    /// count as conflicts.
    pub(super) fn plan(mut self, source_faults: &[Finding]) -> ImportPlan {
        let mut plan = ImportPlan { conflicts: source_faults.to_vec(), ..ImportPlan::default() };
        if self.copies_permanent_deletes {
            self.journal.keep_claims_in(self.target);
            plan.taken_over = &self.source.scopes() | &self.target.scopes();
            plan.taken_over.retain(|subject| self.is_taken_over(subject));
        }

        let version_keys: BTreeSet<_> = self.source.versions.keys().chain(self.target.versions.keys()).collect();
        for key in version_keys {
            if let Err(reason) = self.plan_version(key, &mut plan) {
                let message = format!("version {}: {reason}", key.number);
                plan.conflicts.push(Finding::new(FindingKind::Version, &key.subject, message));
            }
        }
        if self.copies_permanent_deletes {
            self.plan_dissociations(&mut plan);
        }

        self.check_ids(&mut plan);
        self.check_deletes(&mut plan);
        self.check_associated_deletes(&mut plan);
        self.check_configured_deletes(&mut plan);
        self.check_associations(&mut plan);
        self.check_changed_subjects(&mut plan);
        let blocked_subjects = self.leave_out_conflicts(&mut plan);

        self.plan_switches_to_import(&blocked_subjects, &mut plan);
        self.plan_settings(&blocked_subjects, &mut plan);
        if self.copies_permanent_deletes {
            self.claim_writes(&plan);
        }
        self.record_writes_in_journal(&plan);
        plan.conflicts.sort();
        plan
    }

    /// Chooses the subjects that are switched to IMPORT mode, and those among them that need force.
    fn plan_switches_to_import(&self, blocked_subjects: &BTreeSet<Subject>, plan: &mut ImportPlan) {
        let mut switches = BTreeSet::new();
        for key in plan.changed_versions() {
            let needs_import_mode = self.source.is_part || plan.writes.contains(key);
            if needs_import_mode && self.target.mode(&key.subject) != IMPORT {
                switches.insert(key.subject.clone());
            }
        }
        if self.existing == ExistingSubjects::Adopt {
            for subject in self.source.subjects() {
                if !blocked_subjects.contains(subject) && self.may_adopt(subject) {
                    switches.insert(subject.clone());
                }
            }
        }

        plan.forced = switches.iter().filter(|subject| self.target.has_versions(subject)).cloned().collect();
        plan.switches = switches;
    }

    fn plan_dissociations(&mut self, plan: &mut ImportPlan) {
        let wanted = associations(self.source);
        for (place, (subject, one)) in associations(self.target) {
            if wanted.get(&place) == Some(&(subject, one)) || !self.journal.expects(&Mark::association(subject, one)) {
                continue;
            }
            // Another association in its place says that it has ended.
            if !wanted.contains_key(&place)
                && self.decide_on_copy(subject, Part::association(one)) != CopyDecision::Delete
            {
                self.report_missing(subject, Part::association(one), Mark::association(subject, one), plan);
                continue;
            }
            // In any other mode, the removal of a STRONG association deletes its subject.
            if self.target.mode(subject) == IMPORT && !self.is_taken_over(subject) {
                plan.dissociations.push((subject.clone(), one.clone()));
            } else {
                let why = format!("the source has removed that of {}, and the subject is not in IMPORT", place.0);
                plan.conflicts.push(Finding::new(FindingKind::Setting(SettingKind::Associations), subject, why));
            }
        }
        for (subject, one) in wanted.into_values() {
            self.journal.allow(Mark::association(subject, one));
        }
    }

    fn check_ids(&self, plan: &mut ImportPlan) {
        let staying = || self.target.versions.iter().filter(|(key, _)| !plan.removals.contains(key));
        let by_id: HashMap<_, _> = staying().map(|(key, found)| ((key.subject.context(), found.id), key)).collect();
        // A guid does not cover the type, so the source itself may have two schemas with one guid.
        let foreign = staying().filter(|(key, _)| !self.source.versions.contains_key(key));
        let by_guid: HashMap<_, _> = foreign.filter_map(|(key, found)| Some((found.guid.as_ref()?, key))).collect();
        for (key, wanted) in &self.source.versions {
            let id = by_id
                .get(&(key.subject.context(), wanted.id))
                .map(|other| (FindingKind::Id, wanted.id.to_string(), other));
            let guid =
                wanted.guid.as_ref().and_then(|guid| Some((FindingKind::Guid, guid.clone(), by_guid.get(guid)?)));
            for (kind, name, other) in id.into_iter().chain(guid) {
                if self.target.versions[*other].content != wanted.content {
                    let message =
                        format!("{kind} {name} of version {} is another schema on the target: {other}", key.number);
                    plan.conflicts.push(Finding::new(kind, &key.subject, message));
                    if kind == FindingKind::Id {
                        plan.id_holders.insert((*other).clone());
                    }
                }
            }
        }
    }

    /// Adds a conflict for each planned delete that the target would refuse, because another version refers to the
    /// deleted one. If the plan overwrites that other version, a permanent delete is only put off until then.
    fn check_deletes(&self, plan: &mut ImportPlan) {
        let staying: Vec<_> = self.target.versions.iter().filter(|(key, _)| !plan.removals.contains(key)).collect();
        for (key, found) in staying {
            let stays_live = !found.deleted && !plan.soft_deletes.contains(key);
            for used in found.content.targets(key) {
                // The removal must wait until this referrer is written over.
                if plan.writes.contains(key) {
                    if let Some(used) = plan.removals.take(&used) {
                        plan.deferred_removals.insert(used);
                    }
                    continue;
                }
                if plan.removals.contains(&used) || (stays_live && plan.soft_deletes.contains(&used)) {
                    let message = format!("version {} is deleted on the source, and {key} refers to it", used.number);
                    plan.conflicts.push(Finding::new(FindingKind::Reference, &used.subject, message));
                }
            }
        }
    }

    /// Adds a conflict for each subject with an association that would lose its last live version, even for a moment.
    /// Removals come before new versions, and soft deletes after them.
    fn check_associated_deletes(&self, plan: &mut ImportPlan) {
        for (subject, _) in self.target.settings_of(SettingKind::Associations) {
            let stays_live = self.source.versions_of(subject).any(|(_, original)| !original.deleted);
            let will_be_deleted =
                |key: &VersionKey| plan.removals.contains(key) || (!stays_live && plan.soft_deletes.contains(key));
            let mut live = self.target.versions_of(subject).filter(|(_, copy)| !copy.deleted).peekable();
            if live.peek().is_some() && live.all(|(key, _)| will_be_deleted(key)) {
                let why = "it is deleted on the source, and has an association on the target; delete that association";
                plan.conflicts.push(Finding::new(FindingKind::Setting(SettingKind::Associations), subject, why));
            }
        }
    }

    fn check_associations(&self, plan: &mut ImportPlan) {
        let taken = associations(self.target);
        for (place, wanted) in associations(self.source) {
            if taken.get(&place).is_some_and(|found| *found != wanted) {
                let message = format!("the resource {} has another association on the target", place.0);
                plan.conflicts.push(Finding::new(FindingKind::Setting(SettingKind::Associations), wanted.0, message));
            }
        }
    }

    fn check_changed_subjects(&self, plan: &mut ImportPlan) {
        let mut changed = BTreeMap::<_, BTreeSet<_>>::new();
        for key in plan.changed_versions().chain(&plan.removals) {
            changed.entry(key.subject.clone()).or_default().insert(key.clone());
        }
        let in_conflict: BTreeSet<_> = plan
            .conflicts
            .iter()
            .filter(|one| one.kind == FindingKind::Version)
            .map(|one| one.subject.clone())
            .collect();

        for (subject, keys) in changed {
            if let Some(obstacle) = self.obstacle(&subject) {
                plan.conflicts.push(obstacle);
            } else if !self.may_import(&subject)
                && !in_conflict.contains(&subject)
                && let Some(why) = keys.iter().find_map(|key| self.beyond_extension(key))
            {
                plan.conflicts.push(Finding::new(FindingKind::Setting(SettingKind::Mode), &subject, why));
                plan.subjects_needing_overwrite.insert(subject);
            }
        }
    }

    /// Returns why the change of a version is not allowed in a subject that may only get later versions appended, or
    /// `None` if it is allowed.
    fn beyond_extension(&self, key: &VersionKey) -> Option<String> {
        let mark = Mark::version(key, None);
        if self.journal.was_missing(&mark) && self.is_ordered(&key.subject, &mark) {
            return None;
        }

        let wanted = match self.source.versions.get(key) {
            Some(wanted) if !self.is_taken_over(&key.subject) => wanted,
            _ => return Some(TAKEN_OVER.to_owned()),
        };
        let mut existing = self.target.versions_of(&key.subject);
        let why = if let Some(found) = self.target.versions.get(key) {
            difference(wanted, found)
        } else if existing.clone().next_back().is_some_and(|(last, _)| last.number > key.number) {
            "the target lacks it, but has later ones".to_owned()
        } else {
            // rest-api.md §6.1 C15
            let (twin, _) = existing.find(|(_, found)| found.deleted && found.id == wanted.id)?;
            format!("it can replace the soft-deleted version {}, which has the same id", twin.number)
        };
        Some(format!("version {}: {why}", key.number))
    }

    /// Returns a conflict if no version can be imported into a subject, whatever its mode: its name is invalid, or it
    /// is an alias on the target.
    fn obstacle(&self, subject: &Subject) -> Option<Finding> {
        if subject.is_context() || subject.check().is_err() {
            return Some(Finding::new(
                FindingKind::Name,
                subject,
                "a subject of this name cannot be imported; use --rename",
            ));
        }
        self.target.is_alias(subject).then(|| Finding::new(FindingKind::Alias, subject, "it is an alias on the target"))
    }

    /// Drops the planned changes of each subject that has a conflict, and returns those subjects. It also drops each
    /// new version that refers to a schema which the target will then lack.
    fn leave_out_conflicts(&self, plan: &mut ImportPlan) -> BTreeSet<Subject> {
        let blocked_subjects: BTreeSet<_> = plan.conflicts.iter().map(|conflict| conflict.subject.clone()).collect();
        for changes in
            [&mut plan.writes, &mut plan.undeletes, &mut plan.states, &mut plan.soft_deletes, &mut plan.removals]
        {
            changes.retain(|key| !blocked_subjects.contains(&key.subject));
        }

        self.leave_out_unresolved_writes(plan);
        blocked_subjects
    }

    /// Turns the write of a version into a conflict if one of its references would not lead to the source's schema.
    fn leave_out_unresolved_writes(&self, plan: &mut ImportPlan) {
        // The waves put each version after those that it refers to.
        let mut resolvable_keys = BTreeSet::new();
        for key in waves(self.source).into_iter().flatten() {
            let original = &self.source.versions[key];
            let is_planned = plan.writes.contains(key) || plan.removals.contains(key);
            let will_exist =
                is_planned || self.target.versions.get(key).is_some_and(|copy| copy.is_same_schema(original));

            let Some(unresolved) = original.content.targets(key).find(|target| !resolvable_keys.contains(target))
            else {
                if will_exist {
                    resolvable_keys.insert(key);
                }
                continue;
            };
            if plan.writes.remove(key) {
                plan.states.remove(key);
                plan.soft_deletes.remove(key);
                let message = format!("version {} refers to {unresolved}, which is in conflict", key.number);
                plan.conflicts.push(Finding::unresolved(&key.subject, message));
            }
        }
    }

    fn record_writes_in_journal(&mut self, plan: &ImportPlan) {
        if self.copies_permanent_deletes {
            for key in plan.changed_versions().chain(&plan.removals) {
                let found = if plan.writes.contains(key) { None } else { self.target.versions.get(key) };
                let version = found.unwrap_or_else(|| &self.source.versions[key]);
                let may_be_deleted = plan.soft_deletes.contains(key) || plan.removals.contains(key);
                let state_of = |version: &StoredVersion| (version.state, version.note.clone());
                let before = found.map(state_of).unwrap_or_default();
                let after =
                    if plan.states.contains(key) { state_of(&self.source.versions[key]) } else { before.clone() };
                for (deleted, (state, note)) in [(false, before), (false, after.clone()), (may_be_deleted, after)] {
                    self.journal
                        .allow(Mark::version(key, Some(&StoredVersion { deleted, state, note, ..version.clone() })));
                }
            }
        }

        for key in plan.removals.iter().chain(&plan.deferred_removals) {
            self.journal.allow(Mark::version(key, None));
            // The last version takes the settings of its subject with it (rest-api.md §6.7).
            self.journal.allow(Mark::setting(&(SettingKind::Config, key.subject.clone()), None));
        }

        for key in &plan.settings {
            self.journal.allow(Mark::setting(key, self.source.settings.get(key)));
        }
    }
}

/// Returns each association with its subject, by resource id and association type.
fn associations(inventory: &Inventory) -> HashMap<(&Value, &Value), (&Subject, &Value)> {
    let lists = inventory.settings_of(SettingKind::Associations);
    let all = lists.flat_map(|(subject, list)| list.as_array().into_iter().flatten().map(move |one| (subject, one)));
    all.map(|(subject, one)| ((&one["resourceId"], &one["associationType"]), (subject, one))).collect()
}

/// Returns the scopes whose settings may apply to the subjects: themselves, their contexts and the global context.
pub(super) fn scopes_around(subjects: BTreeSet<&Subject>) -> BTreeSet<Subject> {
    subjects
        .into_iter()
        .flat_map(|one| [one.clone(), scope_of(one.context()), scope_of(&ContextName::global())])
        .collect()
}

/// Returns whether the target's value of a setting amounts to `wanted`, which is the source's.
pub(super) fn agrees(key: &SettingKey, wanted: &Value, source: &Inventory, target: &Inventory) -> bool {
    let (kind, scope) = key;
    let found = target.settings.get(key);
    // These two scopes do not show whether their default is set.
    let has_default = scope.is_context() && (scope.context().is_default() || scope.context().is_global());
    match (kind, found) {
        (SettingKind::Config, Some(found)) => inheritance::amounts_to(found, target, source, scope),
        // A request that sets nothing creates no configuration.
        (SettingKind::Config, None) => {
            *wanted == json!({})
                || (has_default && config::differences(wanted, &json!({ LEVEL: "BACKWARD" })).is_empty())
        }
        (SettingKind::Mode, None) => has_default && wanted == "READWRITE",
        (SettingKind::Context, Some(_)) if *wanted == json!({}) => true,
        (SettingKind::Associations, Some(Value::Array(found))) => {
            wanted.as_array().into_iter().flatten().all(|one| found.contains(one))
        }
        _ => found == Some(wanted),
    }
}

/// Describes how a version of the source differs from the target's version with the same number.
pub(super) fn difference(wanted: &StoredVersion, found: &StoredVersion) -> String {
    if wanted.id != found.id {
        format!("id {} on the source, {} on the target", wanted.id, found.id)
    } else if wanted.content != found.content {
        "the target has another text, or other references, metadata or rules".to_owned()
    } else if wanted.deleted != found.deleted {
        format!("it is soft-deleted only on the {}", if wanted.deleted { "source" } else { "target" })
    } else if wanted.state != found.state {
        format!("{} on the source, {} on the target", wanted.state.name(), found.state.name())
    } else if wanted.note != found.note {
        "its state has another note on the target".to_owned()
    } else {
        "the target has another guid".to_owned()
    }
}
