//! The part of a source that `--only` chooses.

use crate::entries::{EntryKey, EntryKind};
use crate::inventory::{Inventory, SettingKind, scope_of};
use crate::version::{StoredReference, VersionKey};
use registrar_model::{Subject, SubjectGlob};
use serde::Deserialize;
use std::collections::BTreeSet;

/// Keeps the chosen subjects with all that belongs to them, and the versions that they refer to. Returns the subjects that are
/// only referred to.
pub(super) fn select(source: &mut Inventory, only: &[SubjectGlob]) -> Result<BTreeSet<Subject>, String> {
    let mut chosen = source.scopes();
    chosen.extend(source.entries.keys().map(|key| key.scope.clone()));
    chosen.retain(|scope| !scope.is_context() && only.iter().any(|glob| glob.matches(scope)));
    if let Some(SubjectGlob(glob)) = only.iter().find(|glob| !chosen.iter().any(|subject| glob.matches(subject))) {
        return Err(format!("--only {glob} matches no subject of the source; the prefix `:*:` means every context"));
    }
    let needed = needed_versions(source, &chosen);
    source.versions.retain(|key, _| needed.contains(key));
    let contexts: BTreeSet<_> =
        needed.iter().map(|key| &key.subject).chain(&chosen).map(|one| scope_of(one.context())).collect();
    source
        .settings
        .retain(|(kind, scope), _| if *kind == SettingKind::Context { &contexts } else { &chosen }.contains(scope));
    let deks = source.entries_of(EntryKind::Dek).filter(|(key, _)| chosen.contains(&key.scope));
    let mut kept: BTreeSet<_> = deks.map(|(_, dek)| EntryKey::kek_of(dek)).collect();
    kept.extend(needed.iter().map(EntryKey::history_of_version));
    source.entries.retain(|key, _| chosen.contains(&key.scope) || kept.contains(key));
    source.highest_ids.clear();
    source.is_part = true;
    Ok(needed.into_iter().map(|key| key.subject).filter(|subject| !chosen.contains(subject)).collect())
}

fn needed_versions(source: &Inventory, chosen: &BTreeSet<Subject>) -> BTreeSet<VersionKey> {
    let mut open: Vec<_> = source.versions.keys().filter(|key| chosen.contains(&key.subject)).cloned().collect();
    for (key, draft) in source.entries_of(EntryKind::Draft).filter(|(key, _)| chosen.contains(&key.scope)) {
        let references = Vec::<StoredReference>::deserialize(&draft["references"]).unwrap_or_default();
        open.extend(references.iter().map(|reference| reference.target(key.scope.context())));
    }
    let mut needed = BTreeSet::new();
    while let Some(key) = open.pop() {
        if let Some(version) = source.versions.get(&key).filter(|_| needed.insert(key.clone())) {
            open.extend(version.content.targets(&key));
        }
    }
    needed
}

/// A version that is only referred to stays as the target has it, if it is live there.
pub(super) fn keep_states(source: &mut Inventory, referred: &BTreeSet<Subject>, target: &Inventory) {
    for (key, version) in source.versions.iter_mut().filter(|(key, _)| referred.contains(&key.subject)) {
        if let Some(found) = target.versions.get(key).filter(|found| !found.deleted && found.is_same_schema(version)) {
            (version.deleted, version.state) = (false, found.state);
        }
    }
}
