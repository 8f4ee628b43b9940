//! Reduces the source of an import or export to the subjects that `--only` selects, and what they depend on.

use super::entry_plan::named_keks;
use super::mapping::alias_targets;
use crate::entries::{EntryKey, EntryKind};
use crate::inheritance;
use crate::inventory::{Inventory, SettingKind, scope_of, shown};
use crate::origins::server_entries::{OF_WHOLE_REGISTRY, recount_uncopied_times};
use crate::version::{StoredReference, VersionKey};
use registrar_model::{Subject, SubjectGlob};
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::BTreeSet;

/// Reduces `source` to the subjects that match `only`, with their settings and keys, the subjects that their aliases
/// lead to, and the versions that they refer to. Returns the subjects that stay only because they are referred to.
pub(super) fn select(source: &mut Inventory, only: &[SubjectGlob]) -> Result<BTreeSet<Subject>, String> {
    let mut chosen_subjects = matching_subjects(source, only);
    for glob in only {
        if !chosen_subjects.iter().any(|subject| glob.matches(subject)) {
            let pattern = &glob.0;
            return Err(format!(
                "--only {pattern} matches no subject of the source; the prefix `:*:` means every context"
            ));
        }
    }

    add_alias_targets(source, &mut chosen_subjects);
    count_inherited(source, &chosen_subjects);

    let mut version_keys = needed_versions(source, &chosen_subjects);
    version_keys.retain(|key| source.versions.contains_key(key));
    source.versions.retain(|key, _| version_keys.contains(key));

    retain_settings(source, &chosen_subjects, &version_keys);
    retain_entries(source, &chosen_subjects, &version_keys);
    recount_uncopied_times(source);

    // These describe the whole registry, and do not apply to a part of it.
    source.left_out.retain(|what, _| !OF_WHOLE_REGISTRY.contains(&what.as_str()));
    source.highest_ids.clear();
    source.first_id = None;
    source.is_part = true;
    Ok(version_keys.into_iter().map(|key| key.subject).filter(|subject| !chosen_subjects.contains(subject)).collect())
}

fn add_alias_targets(source: &Inventory, chosen: &mut BTreeSet<Subject>) {
    let targets: Vec<_> = chosen.iter().flat_map(|subject| alias_targets(source, subject)).collect();
    chosen.extend(targets.into_iter().filter(|subject| !subject.is_context()));
}

/// Returns the subjects of which [`select`] keeps something, as far as `source` shows them.
pub(crate) fn needed_subjects(source: &Inventory, only: &[SubjectGlob]) -> BTreeSet<Subject> {
    let mut subjects = matching_subjects(source, only);
    add_alias_targets(source, &mut subjects);
    let referred = needed_versions(source, &subjects);
    subjects.extend(referred.into_iter().map(|key| key.subject));
    subjects
}

/// Drops all settings from `source` except those of `subjects`, and the records of the contexts that those subjects or
/// the `version_keys` are in.
fn retain_settings(source: &mut Inventory, subjects: &BTreeSet<Subject>, version_keys: &BTreeSet<VersionKey>) {
    let all_subjects = version_keys.iter().map(|key| &key.subject).chain(subjects);
    let contexts: BTreeSet<_> = all_subjects.map(|subject| scope_of(subject.context())).collect();
    source.settings.retain(|(kind, scope), _| match kind {
        SettingKind::Context => contexts.contains(scope),
        _ => subjects.contains(scope),
    });
    source.unknown_members.retain(|scope, _| subjects.contains(scope));
}

/// Reduces `source.entries` to what the selected subjects need: their own entries, such as DEKs and drafts, the KEKs
/// that are still in use, and the times and authors of the versions in `version_keys`.
fn retain_entries(source: &mut Inventory, subjects: &BTreeSet<Subject>, version_keys: &BTreeSet<VersionKey>) {
    let deks = source.entries_of(EntryKind::Dek).filter(|(key, _)| subjects.contains(&key.scope));
    let mut needed_keys: BTreeSet<_> = deks.map(|(_, dek)| EntryKey::kek_of(dek)).collect();
    needed_keys.extend(named_keks(source).into_iter().map(|(_, name)| EntryKey::of_registry(EntryKind::Kek, name)));
    needed_keys.extend(version_keys.iter().map(EntryKey::history_of_version));
    source.entries.retain(|key, _| subjects.contains(&key.scope) || needed_keys.contains(key));
}

/// Returns the source's subjects that match one of the `only` patterns. A subject that has only settings, DEKs or
/// drafts counts too.
pub(super) fn matching_subjects(source: &Inventory, only: &[SubjectGlob]) -> BTreeSet<Subject> {
    let mut subjects = source.scopes();
    subjects.extend(source.entries.keys().map(|key| key.scope.clone()));
    subjects.retain(|scope| !scope.is_context() && only.iter().any(|glob| glob.matches(scope)));
    subjects
}

/// Counts, for the report of what is not copied, the `chosen` subjects that inherit an option. An inherited
/// configuration is not copied with `--only`, because it would also apply to subjects that are not chosen.
fn count_inherited(source: &mut Inventory, chosen: &BTreeSet<Subject>) {
    for subject in chosen {
        let config_of = |scope: &Subject| source.setting(SettingKind::Config, scope).unwrap_or(&Value::Null);
        let in_force = inheritance::in_force(source, subject);
        let is_inherited = |name: &String| config_of(subject)[name].is_null();
        let inherited: Vec<_> =
            in_force.as_object().into_iter().flat_map(Map::keys).filter(|name| is_inherited(name)).collect();

        let mut wider_scopes = registrar_client::scopes_above(subject).into_iter().skip(1);
        if let Some(scope) = wider_scopes.find(|scope| inherited.iter().any(|name| !config_of(scope)[name].is_null())) {
            source.leave_out(&format!("configurations that subjects inherit from `{}`", shown(&scope)), 1);
        }
    }
}

/// Returns the versions of the `chosen` subjects, and all versions that they or their drafts refer to, directly or
/// indirectly. A referenced version is included even if `source` lacks it.
pub(super) fn needed_versions(source: &Inventory, chosen: &BTreeSet<Subject>) -> BTreeSet<VersionKey> {
    let mut open: Vec<_> = source.versions.keys().filter(|key| chosen.contains(&key.subject)).cloned().collect();
    for (key, draft) in source.entries_of(EntryKind::Draft).filter(|(key, _)| chosen.contains(&key.scope)) {
        let references = Vec::<StoredReference>::deserialize(&draft["references"]).unwrap_or_default();
        open.extend(references.iter().map(|reference| reference.target(key.scope.context())));
    }
    let mut needed = BTreeSet::new();
    while let Some(key) = open.pop() {
        if needed.insert(key.clone())
            && let Some(version) = source.versions.get(&key)
        {
            open.extend(version.content.targets(&key));
        }
    }
    needed
}

/// Gives each version that is selected only as a reference the state that it has on the target, if it is live there
/// with the same id and content. The import then leaves that version as it is.
pub(super) fn keep_states(source: &mut Inventory, referred: &BTreeSet<Subject>, target: &Inventory) {
    for (key, version) in source.versions.iter_mut().filter(|(key, _)| referred.contains(&key.subject)) {
        if let Some(found) = target.versions.get(key).filter(|found| !found.deleted && found.is_same_schema(version)) {
            (version.deleted, version.state) = (false, found.state);
            version.note.clone_from(&found.note);
        }
    }
}

/// Reduces `source` to the subjects that match the patterns of `--only`, and what they need. Without patterns,
/// everything stays.
pub(crate) fn limit(source: &mut Inventory, only: &[String]) -> Result<(), String> {
    if only.is_empty() {
        return Ok(());
    }
    select(source, &only.iter().cloned().map(SubjectGlob).collect::<Vec<_>>()).map(drop)
}
