//! Writes and reads the export of a registry as a folder for Git, with a subfolder for each subject or context and a
//! file for each version. `docs/guides/ci.md` has the format.

use crate::config;
use crate::entries::{self, EntryKey, EntryKind};
use crate::files::{self, at, checksum};
use crate::inventory::{Inventory, LEVEL, SettingKind, scope_of, shown};
use crate::version::{Content, StoredReference, StoredState, StoredVersion, VersionKey};
use registrar_formats::json_text::indented;
use registrar_model::{Subject, SubjectGlob};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

const MANIFEST: &str = "subject.json";
const EXTENSIONS: [(&str, &str); 3] = [("AVRO", "avsc"), ("PROTOBUF", "proto"), ("JSON", "json")];
const MAX_NAME_CHARACTERS: usize = 100;

#[derive(Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
struct Manifest {
    /// The name of the subject or context. Without it, the folder's name is used.
    subject: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    highest_id: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    first_id: Option<u32>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    settings: BTreeMap<SettingKind, Value>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    versions: BTreeMap<u32, VersionDetails>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    entries: BTreeMap<EntryKind, BTreeMap<String, Value>>,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
struct VersionDetails {
    id: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    guid: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    deleted: bool,
    #[serde(skip_serializing_if = "StoredState::is_enabled")]
    state: StoredState,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    references: Vec<StoredReference>,
    #[serde(skip_serializing_if = "Option::is_none")]
    metadata: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rule_set: Option<Value>,
}

/// Whether each version in a folder of schemas must have a schema id. An import needs the ids, and `apply` does not.
#[derive(Clone, Copy)]
pub(crate) enum FolderIds {
    Required,
    /// Versions need no ids, as for `apply`. People edit such a folder, so its files may be in any form that the given
    /// function reads.
    Unused(ReadSchema),
}

/// A function that reads a schema file, and returns its schema type, such as `AVRO`, and its text.
pub type ReadSchema = fn(&Path) -> Result<(&'static str, String), String>;

const OTHER_LAYOUT: &str = "`registrar push` registers files in any other layout";

/// Exports an inventory into the folder `root`, with a subfolder for each subject or context. Without `replaces`, the
/// folder must be empty apart from hidden files. With it, the files of an earlier export are removed, and other files
/// stay.
///
/// Returns notes that name the files which are gone, and those which have changed although `only` does not match them.
pub(crate) fn write(
    inventory: &Inventory,
    root: &Path,
    replaces: bool,
    only: &[SubjectGlob],
) -> Result<Vec<String>, String> {
    let mut scopes = inventory.scopes();
    scopes.extend(inventory.highest_ids.keys().map(scope_of));
    scopes.extend(inventory.entries.keys().map(|key| key.scope.clone()));
    let mut folders = BTreeMap::new();
    for scope in &scopes {
        let is_selected = only.is_empty() || only.iter().any(|glob| glob.matches(scope));
        let texts = files_of(inventory, scope)?.into_iter().collect();
        folders.insert(root.join(folder_name(scope)), ScopeFolder { texts, is_selected });
    }

    fs::create_dir_all(root).map_err(files::unwritable(root))?;
    let existing_paths = visible_paths(root)?;
    if !replaces && !existing_paths.is_empty() {
        return Err(at(root)("the folder is not empty; --replace writes over an earlier export"));
    }
    refuse_links(&existing_paths)?;

    let mut notes = Vec::new();
    for folder in existing_paths.iter().filter(|folder| folder.is_dir()) {
        notes.extend(describe_replacement(folder, folders.get(folder))?);
    }
    for folder in existing_paths.iter().filter(|folder| is_exported(folder)) {
        remove_exported_files(folder)?;
    }

    for (folder, ScopeFolder { texts, .. }) in folders {
        fs::create_dir_all(&folder).map_err(files::unwritable(&folder))?;
        for (name, text) in &texts {
            fs::write(folder.join(name), text).map_err(files::unwritable(&folder))?;
        }
    }
    Ok(notes)
}

/// The files that an export writes into the folder of one subject or context.
struct ScopeFolder {
    /// The text of each file, by the file's name.
    texts: BTreeMap<String, String>,
    /// Whether the user has asked to export this subject or context. It is false if it is written only because a
    /// subject that matches `--only` needs it.
    is_selected: bool,
}

fn is_exported(folder: &Path) -> bool {
    folder.join(MANIFEST).is_file()
}

fn is_exported_file(file: &Path) -> bool {
    file.ends_with(MANIFEST) || (type_of(file).is_some() && version_number_of(file).is_some())
}

fn describe_replacement(folder: &Path, new: Option<&ScopeFolder>) -> Result<Vec<String>, String> {
    let is_selected = new.is_some_and(|new| new.is_selected);
    let mut removed = Vec::new();
    let mut changed = Vec::new();
    for file in visible_paths(folder)?.iter().filter(|file| is_exported_file(file)) {
        let name = file.file_name().unwrap_or_default().display().to_string();
        match new.and_then(|new| new.texts.get(&name)) {
            None if is_exported(folder) => removed.push(file.display().to_string()),
            Some(text) if !is_selected && fs::read(file).map_err(at(file))? != text.as_bytes() => {
                changed.push(file.display().to_string());
            }
            _ => {}
        }
    }

    let kinds = [("removed, because the export does not have them", removed), ("changed outside --only", changed)];
    let present = kinds.into_iter().filter(|(_, files)| !files.is_empty());
    Ok(present.map(|(what, files)| format!("{what}: {}", files.join(", "))).collect())
}

/// Fails if one of these paths, or an entry directly below one, is a symbolic link. A checkout may have links that lead
/// out of the folder: to a file that an export would replace, or to a secret that an error would quote.
fn refuse_links(top: &BTreeSet<PathBuf>) -> Result<(), String> {
    let below =
        top.iter().filter(|path| path.is_dir()).map(|folder| visible_paths(folder)).collect::<Result<Vec<_>, _>>()?;
    let link = top.iter().chain(below.iter().flatten()).find(|path| path.is_symlink());
    link.map_or(Ok(()), |link| Err(at(link)("a folder of schemas has no symbolic link")))
}

fn remove_exported_files(folder: &Path) -> Result<(), String> {
    for file in visible_paths(folder)?.iter().filter(|file| is_exported_file(file)) {
        fs::remove_file(file).map_err(at(file))?;
    }
    if fs::read_dir(folder).map_err(at(folder))?.next().is_none() {
        fs::remove_dir(folder).map_err(at(folder))?;
    }
    Ok(())
}

/// Returns the name and text of each file in the folder of a scope: one schema file for each version, and a manifest
/// with everything else.
fn files_of(inventory: &Inventory, scope: &Subject) -> Result<Vec<(String, String)>, String> {
    let kinds = [SettingKind::Context, SettingKind::Associations, SettingKind::Config, SettingKind::Mode];
    let mut manifest = Manifest {
        subject: Some(shown(scope)),
        highest_id: if scope.is_context() { inventory.highest_ids.get(scope.context()).copied() } else { None },
        first_id: if *scope == Subject::parse("") { inventory.first_id } else { None },
        settings: kinds.into_iter().filter_map(|kind| Some((kind, inventory.setting(kind, scope)?.clone()))).collect(),
        ..Manifest::default()
    };
    for (key, value) in inventory.entries.iter().filter(|(key, _)| key.scope == *scope) {
        manifest.entries.entry(key.kind).or_default().insert(key.name.clone(), value.clone());
    }

    let mut texts = Vec::new();
    for (key, version) in inventory.versions_of(scope) {
        let StoredVersion { id, guid, deleted, state, content } = version.clone();
        let Content { schema_type, references, metadata, rule_set, schema } = content;
        let known_type = EXTENSIONS.into_iter().find(|(name, _)| *name == schema_type);
        let (_, extension) = known_type.ok_or_else(|| format!("{key} has the unknown type {schema_type}"))?;
        let is_json = serde_json::from_str::<serde::de::IgnoredAny>(&schema).is_ok();
        let text = if is_json { indented(&schema) } else { schema.to_string() };
        texts.push((format!("v{}.{extension}", key.number), text));

        let details = VersionDetails { id: Some(id), guid, deleted, state, references, metadata, rule_set };
        manifest.versions.insert(key.number, details);
    }

    texts.push((MANIFEST.to_owned(), format!("{:#}\n", json!(manifest))));
    Ok(texts)
}

/// Returns the name of a scope's folder. No other scope gets that name, even on a file system that ignores case.
fn folder_name(scope: &Subject) -> String {
    let name = shown(scope);
    let plain = name.to_ascii_lowercase().replace(|one: char| !one.is_ascii_alphanumeric() && !"-.".contains(one), "_");
    let plain: String = plain.trim_matches('.').chars().take(MAX_NAME_CHARACTERS).collect();
    if plain == name { name } else { format!("{plain}+{}", &checksum(&name)[..16]) }
}

pub(crate) fn read(root: &Path, ids: FolderIds) -> Result<Inventory, String> {
    let mut inventory = Inventory::default();
    let mut seen = BTreeSet::new();
    let top = visible_paths(root)?;
    refuse_links(&top)?;
    for path in top {
        if path.is_dir() {
            let scope = read_scope(&mut inventory, &path, ids)?;
            if let Some(scope) = seen.replace(scope) {
                return Err(at(&path)(format!("another folder has the subject {}", shown(&scope))));
            }
        } else if is_schema(&path) {
            let why = "a schema belongs in the folder of its subject, as in orders-value/v1.avsc";
            return Err(at(&path)(format!("{why}; {OTHER_LAYOUT}")));
        }
    }
    if matches!(ids, FolderIds::Unused(_)) && inventory.scopes().is_empty() && inventory.highest_ids.is_empty() {
        return Err(at(root)(format!("it has no file such as orders-value/v1.avsc; {OTHER_LAYOUT}")));
    }
    Ok(inventory)
}

fn read_manifest(path: &Path) -> Result<Manifest, String> {
    if !path.exists() {
        return Ok(Manifest::default());
    }
    let mut manifest: Manifest = serde_json::from_str(&files::read(path)?).map_err(at(path))?;
    // A registry takes a level in any case, and answers in capitals.
    let config = manifest.settings.get_mut(&SettingKind::Config);
    if let Some(Value::String(level)) = config.and_then(|config| config.get_mut(LEVEL)) {
        level.make_ascii_uppercase();
    }
    let mut members = manifest.settings.get(&SettingKind::Config).and_then(Value::as_object).into_iter().flatten();
    if let Some((name, _)) = members.find(|(name, _)| !config::MEMBERS.contains(&name.as_str())) {
        return Err(at(path)(format!("config has no member {name}, but {}", config::MEMBERS.join(", "))));
    }
    Ok(manifest)
}

/// Adds the folder of one subject or context to the inventory, and returns its scope. Each file such as `v1.avsc` has
/// the text of a version, and the manifest has everything else.
fn read_scope(inventory: &mut Inventory, folder: &Path, ids: FolderIds) -> Result<Subject, String> {
    let manifest_path = folder.join(MANIFEST);
    let Manifest { subject, highest_id, first_id, settings, mut versions, entries: entries_by_kind } =
        read_manifest(&manifest_path)?;
    let scope =
        Subject::parse(&subject.unwrap_or_else(|| folder.file_name().unwrap_or_default().display().to_string()));

    inventory.first_id = inventory.first_id.max(first_id);
    if let Some(id) = highest_id {
        inventory.raise(scope.context(), id);
    }
    for (kind, value) in settings {
        inventory.set(kind, scope.clone(), value).map_err(at(&manifest_path))?;
    }
    for (kind, entries_by_name) in entries_by_kind {
        for (name, value) in entries_by_name {
            let key = EntryKey::new(kind, &scope, name);
            inventory.entries.insert(key.clone(), entries::checked(&key, value).map_err(at(&manifest_path))?);
        }
    }

    for file in visible_paths(folder)?.iter().filter(|file| **file != manifest_path) {
        let Some(number) = check_version_file(file)? else { continue };

        let (schema_type, text) = match (ids, type_of(file)) {
            (FolderIds::Unused(read_schema), _) => read_schema(file)?,
            (FolderIds::Required, Some(schema_type)) => (schema_type, files::read(file)?),
            (FolderIds::Required, None) => return Err(at(file)("a version ends in .avsc, .proto or .json")),
        };
        let VersionDetails { id, guid, deleted, state, references, metadata, rule_set } =
            versions.remove(&number).unwrap_or_default();
        let id = match (id, ids) {
            (Some(id), _) => id,
            (None, FolderIds::Unused(_)) => 0,
            (None, FolderIds::Required) => return Err(at(&manifest_path)(format!("version {number} has no id"))),
        };

        let content =
            Content { schema_type: schema_type.to_owned(), references, metadata, rule_set, schema: text.into() };
        let version = StoredVersion { id, guid, deleted, state, content };
        if inventory.insert(VersionKey::new(&scope, number), version).is_some() {
            return Err(at(file)("another file has this version"));
        }
        if matches!(ids, FolderIds::Unused(_)) {
            inventory.files.insert(VersionKey::new(&scope, number), file.clone());
        }
    }

    if let Some(number) = versions.keys().next() {
        return Err(at(&manifest_path)(format!("version {number} has no file")));
    }
    Ok(scope)
}

/// Returns the number of the version that a file holds, or `None` if the file is to be ignored, like an editor's
/// backup. Fails for a folder, and for a schema that is not named by its version.
fn check_version_file(file: &Path) -> Result<Option<u32>, String> {
    if file.is_dir() {
        return Err(at(file)(format!("the folder of a subject has no folders; {OTHER_LAYOUT}")));
    }
    if file.as_os_str().as_encoded_bytes().ends_with(b"~") {
        return Ok(None);
    }

    let number = version_number_of(file);
    if number.is_none() && is_schema(file) {
        return Err(at(file)(format!("name the file by its version, as in v1.avsc; {OTHER_LAYOUT}")));
    }
    Ok(number)
}

fn type_of(file: &Path) -> Option<&'static str> {
    let extension = file.extension()?;
    EXTENSIONS.into_iter().find_map(|(name, known)| (extension == known).then_some(name))
}

fn is_schema(file: &Path) -> bool {
    let is_known = |known: &&str| file.extension().is_some_and(|extension| extension.eq_ignore_ascii_case(known));
    EXTENSIONS.iter().map(|(_, known)| known).chain(&["avdl", "avpr", "avro"]).any(is_known)
}

fn version_number_of(file: &Path) -> Option<u32> {
    file.file_stem()?.to_str()?.strip_prefix('v')?.parse().ok()
}

/// Returns the paths of the files and folders directly in `folder`, without hidden ones such as `.git`.
fn visible_paths(folder: &Path) -> Result<BTreeSet<PathBuf>, String> {
    let all: Vec<_> = fs::read_dir(folder).and_then(Iterator::collect).map_err(at(folder))?;
    Ok(all
        .iter()
        .filter(|entry| !entry.file_name().as_encoded_bytes().starts_with(b"."))
        .map(fs::DirEntry::path)
        .collect())
}
