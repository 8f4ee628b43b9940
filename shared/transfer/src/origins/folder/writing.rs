//! Writes an export into a folder, which may hold an earlier export and other files, such as those of Git.
//!
//! All files are first written under temporary names, so a full disk leaves the earlier export as it was. The renames
//! and removals then happen under a marker, with which nothing reads the folder.

use super::reading::{read_manifest, subject_of};
use super::unfinished::{self, UnfinishedExport};
use super::{
    EXTENSIONS, MANIFEST, Manifest, VersionDetails, folder_name, is_exported, is_schema, refuse_links, type_of,
    version_number_of, visible_paths,
};
use crate::entries::EntryKey;
use crate::files::{self, at};
use crate::inventory::{HIDDEN_SUBJECTS, Inventory, SettingKind, scope_of, shown};
use crate::version::{Content, StoredVersion};
use registrar_formats::json_text::indented;
use registrar_model::{Subject, SubjectGlob};
use registrar_text::{FileBatch, FilePermissions, WriteError, shell_word};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

type Entry<'a> = (&'a EntryKey, &'a Value);

/// The files that an export has for one subject or context.
struct ScopeFolder {
    /// Everything but the texts of the versions.
    manifest: Manifest,
    /// The file name and the text of each version, by its number.
    schemas: BTreeMap<u32, (String, String)>,
}

/// What an export changes in a folder.
struct Changes {
    batch: FileBatch,
    /// The files of an earlier export that this one lacks. A manifest follows the versions that it lists.
    removed: Vec<PathBuf>,
    /// The files outside the selection that stay, although the registry has other content for them.
    differing: Vec<PathBuf>,
}

/// Exports an inventory into the folder `root`, with a subfolder for each subject or context. Without `replaces`, the
/// folder must be empty apart from hidden files. With it, the files of an earlier export are replaced or removed, as
/// far as `only` selects them.
///
/// Returns notes that name the files which are gone, and those which differ from the registry.
pub(crate) fn write(
    inventory: &Inventory,
    root: &Path,
    replaces: bool,
    only: &[SubjectGlob],
) -> Result<Vec<String>, String> {
    let mut changes =
        Changes { batch: FileBatch::begin(root).map_err(unwritten)?, removed: Vec::new(), differing: Vec::new() };
    let export = UnfinishedExport::new(replaces, only);
    let existing = visible_paths(root)?;
    refuse_links(&existing)?;
    let earlier = UnfinishedExport::find(root)?;
    match &earlier {
        Some(earlier) if !export.finishes(earlier) => return Err(earlier.refusal(root)),
        None if !replaces && !existing.is_empty() => {
            return Err(at(root)("the folder is not empty; --replace writes over an earlier export"));
        }
        _ => {}
    }

    if earlier.is_none() {
        refuse_likely_mistakes(inventory, root, &existing, only)?;
    }

    let is_selected = |scope: &Subject| only.is_empty() || only.iter().any(|glob| glob.matches(scope));
    let mut others: BTreeSet<_> = existing.iter().filter(|path| is_exported(path)).collect();
    for (scope, entries) in scopes_with_entries(inventory) {
        let folder = root.join(folder_name(&scope));
        let files = files_of(inventory, &scope, &entries)?;
        others.remove(&folder);
        if is_selected(&scope) {
            changes.replace(&folder, &files)?;
        } else {
            changes.supply(&folder, &scope, &files)?;
        }
    }
    // A subject that the caller may not read is missing from the export, but not from the registry.
    let mut kept = Vec::new();
    for folder in others {
        if !only.is_empty() && !subject_of(folder).is_ok_and(|scope| !scope.is_context() && is_selected(&scope)) {
            continue;
        }
        if inventory.left_out.contains_key(HIDDEN_SUBJECTS) {
            kept.push(folder.clone());
        } else {
            changes.remove_others(folder, &[])?;
        }
    }

    let Changes { batch, removed, differing } = changes;
    if earlier.is_some() || !batch.is_empty() || !removed.is_empty() {
        batch.commit_after(|| export.mark(root)).map_err(unwritten)?;
        removed.iter().try_for_each(|file| fs::remove_file(file).map_err(at(file)))?;
        // An interrupted export may have emptied a folder whose files are no longer there to show it.
        let emptied =
            if earlier.is_some() { existing.iter().map(PathBuf::as_path).collect() } else { parents(&removed) };
        remove_if_empty(&emptied)?;
        unfinished::unmark(root)?;
    }

    let kinds = [
        ("removed, because the export does not have them", removed),
        ("not in this export, but kept, because you may not read every subject", kept),
        ("warning: outside --only, so left as they are, although the registry has other content", differing),
    ];
    let present = kinds.into_iter().filter(|(_, files)| !files.is_empty());
    Ok(present.map(|(what, files)| format!("{what}: {}", listed(&files))).collect())
}

/// Returns whether any metadata within `json`, of a version or of a configuration, marks a property as sensitive.
fn has_sensitive_metadata(json: &Value) -> bool {
    let has_marks = json["sensitive"].as_array().is_some_and(|names| !names.is_empty());
    has_marks || json.as_object().is_some_and(|members| members.values().any(has_sensitive_metadata))
}

/// Fails if the export would overwrite files that no export has written, or leave nothing of an earlier one.
fn refuse_likely_mistakes(
    inventory: &Inventory,
    root: &Path,
    existing: &BTreeSet<PathBuf>,
    only: &[SubjectGlob],
) -> Result<(), String> {
    let has_versions = |folder: &Path| Ok::<_, String>(visible_paths(folder)?.iter().any(|file| is_version(file)));
    let selected =
        inventory.scopes().into_iter().filter(|scope| only.is_empty() || only.iter().any(|glob| glob.matches(scope)));
    for folder in selected.map(|scope| root.join(folder_name(&scope))) {
        if folder.is_dir() && !is_exported(&folder) && has_versions(&folder)? {
            return Err(at(&folder)(
                "no export has written its schemas, so they are not replaced; nothing is written; move them away, or choose another folder",
            ));
        }
    }

    if only.is_empty() && inventory.versions.is_empty() {
        for folder in existing.iter().filter(|path| is_exported(path)) {
            if has_versions(folder)? {
                return Err(at(root)(
                    "the registry has no schemas, so the earlier export is kept; check the URL, or choose another folder",
                ));
            }
        }
    }
    Ok(())
}

impl Changes {
    /// Makes the folder of a selected subject or context hold exactly these files of an export.
    fn replace(&mut self, folder: &Path, files: &ScopeFolder) -> Result<(), String> {
        // The manifest comes first, so that a later export recognizes the folder of an interrupted one.
        self.add_manifest(&folder.join(MANIFEST), &files.manifest)?;
        for (name, text) in files.schemas.values() {
            self.add(&folder.join(name), text)?;
        }

        if is_exported(folder) {
            let names = files.schemas.values().map(|(name, _)| name.as_str());
            self.remove_others(folder, &names.chain([MANIFEST]).collect::<Vec<_>>())?;
        }
        Ok(())
    }

    /// Adds what is missing of a subject or context that is exported only because a selected subject needs it. Fails if
    /// that would take a change of a manifest that has other content.
    fn supply(&mut self, folder: &Path, scope: &Subject, files: &ScopeFolder) -> Result<(), String> {
        let path = folder.join(MANIFEST);
        let own = read_manifest(&path)?;
        let present = if folder.is_dir() { visible_paths(folder)? } else { BTreeSet::new() };
        let present: BTreeMap<_, _> = present
            .iter()
            .filter(|file| is_schema(file))
            .filter_map(|file| Some((version_number_of(file)?, file)))
            .collect();

        let is_part_of_export = is_part_of(&json!(own), &json!(files.manifest))
            && present.keys().all(|number| files.schemas.contains_key(number));
        if is_part_of_export {
            self.add_manifest(&path, &files.manifest)?;
        }
        let lists_other = |(number, details): (&u32, &VersionDetails)| {
            own.versions.get(number).is_some_and(|own| json!(own) != json!(details))
        };
        if !is_part_of_export && files.manifest.versions.iter().any(lists_other) {
            self.differing.push(path.clone());
        }

        for (number, (name, text)) in &files.schemas {
            match present.get(number) {
                Some(file) if fs::read(file).map_err(at(file))? == text.as_bytes() => {}
                Some(file) => self.differing.push((*file).clone()),
                None if is_part_of_export || own.versions.contains_key(number) => self.add(&folder.join(name), text)?,
                None => {
                    return Err(at(folder)(format!(
                        "it lacks version {number}, which an exported subject refers to, and is outside --only; nothing is written; to replace it too, add: --only {}",
                        shell_word(&shown(scope))
                    )));
                }
            }
        }
        Ok(())
    }

    /// Adds a manifest, which only its owner may read if it has sensitive metadata.
    fn add_manifest(&mut self, path: &Path, manifest: &Manifest) -> Result<(), String> {
        let permissions =
            if has_sensitive_metadata(&json!(manifest)) { FilePermissions::OwnerOnly } else { FilePermissions::Kept };
        self.batch.add_with(path, text_of(manifest).as_bytes(), permissions).map_err(unwritten)
    }

    fn add(&mut self, path: &Path, text: &str) -> Result<(), String> {
        self.batch.add(path, text.as_bytes()).map_err(unwritten)
    }

    /// Plans the removal of the files of an earlier export in `folder`, apart from those with the `kept` names.
    fn remove_others(&mut self, folder: &Path, kept: &[&str]) -> Result<(), String> {
        let kept: BTreeSet<_> = kept.iter().map(|name| folder.join(name)).collect();
        let versions = visible_paths(folder)?.into_iter().filter(|file| is_version(file));
        self.removed.extend(versions.chain([folder.join(MANIFEST)]).filter(|file| !kept.contains(file)));
        Ok(())
    }
}

/// Returns whether `whole` has every member of `part`, at any depth. `null` stands for a missing member.
fn is_part_of(part: &Value, whole: &Value) -> bool {
    match part {
        Value::Object(members) => members.iter().all(|(name, member)| is_part_of(member, &whole[name])),
        _ => part.is_null() || part == whole,
    }
}

fn is_version(file: &Path) -> bool {
    type_of(file).is_some() && version_number_of(file).is_some()
}

fn parents(files: &[PathBuf]) -> BTreeSet<&Path> {
    files.iter().filter_map(|file| file.parent()).collect()
}

fn remove_if_empty(folders: &BTreeSet<&Path>) -> Result<(), String> {
    for folder in folders.iter().filter(|path| path.is_dir()) {
        if fs::read_dir(folder).map_err(at(folder))?.next().is_none() {
            fs::remove_dir(folder).map_err(at(folder))?;
        }
    }
    Ok(())
}

fn listed(files: &[PathBuf]) -> String {
    files.iter().map(|file| file.display().to_string()).collect::<Vec<_>>().join(", ")
}

fn unwritten(WriteError { path, cause }: WriteError) -> String {
    files::unwritable(&path)(cause)
}

fn text_of(manifest: &Manifest) -> String {
    format!("{:#}\n", json!(manifest))
}

/// Returns each subject and context that gets a folder, with its KEKs, DEKs, drafts and rules.
fn scopes_with_entries(inventory: &Inventory) -> BTreeMap<Subject, Vec<Entry<'_>>> {
    let scopes = inventory.scopes().into_iter().chain(inventory.highest_ids.keys().map(scope_of));
    let mut scopes: BTreeMap<_, _> = scopes.map(|scope| (scope, Vec::new())).collect();
    for (key, value) in &inventory.entries {
        scopes.entry(key.scope.clone()).or_default().push((key, value));
    }

    // Without any manifest, the export of an empty registry could not be told from a wrong folder.
    if scopes.is_empty() {
        scopes.insert(Subject::parse(""), Vec::new());
    }
    scopes
}

/// Returns the files in the folder of a scope, whose KEKs, DEKs, drafts and rules are `entries`.
fn files_of(inventory: &Inventory, scope: &Subject, entries: &[Entry<'_>]) -> Result<ScopeFolder, String> {
    let kinds = [SettingKind::Context, SettingKind::Associations, SettingKind::Config, SettingKind::Mode];
    let mut manifest = Manifest {
        subject: Some(shown(scope)),
        highest_id: if scope.is_context() { inventory.highest_ids.get(scope.context()).copied() } else { None },
        first_id: if *scope == Subject::parse("") { inventory.first_id } else { None },
        settings: kinds.into_iter().filter_map(|kind| Some((kind, inventory.setting(kind, scope)?.clone()))).collect(),
        ..Manifest::default()
    };
    for (key, value) in entries {
        manifest.entries.entry(key.kind).or_default().insert(key.name.clone(), (*value).clone());
    }

    let mut schemas = BTreeMap::new();
    for (key, version) in inventory.versions_of(scope) {
        let StoredVersion { id, guid, deleted, state, note, content } = version.clone();
        let Content { schema_type, references, metadata, rule_set, schema } = content;
        let known_type = EXTENSIONS.into_iter().find(|(name, _)| *name == schema_type);
        let (_, extension) = known_type.ok_or_else(|| format!("{key} has the unknown type {schema_type}"))?;
        let is_json = serde_json::from_str::<serde::de::IgnoredAny>(&schema).is_ok();
        let text = if is_json { indented(&schema) } else { schema.to_string() };
        schemas.insert(key.number, (format!("v{}.{extension}", key.number), text));

        let details = VersionDetails { id: Some(id), guid, deleted, state, note, references, metadata, rule_set };
        manifest.versions.insert(key.number, details);
    }
    Ok(ScopeFolder { manifest, schemas })
}
