//! Reads a folder of schemas, which an export has written or people keep by hand.

use super::{
    MANIFEST, Manifest, VersionDetails, folder_name, is_exported, is_schema, other_folders, refuse_links, type_of,
    unfinished, version_number_of, visible_paths,
};
use crate::config;
use crate::entries::{self, EntryKey};
use crate::files::{self, at};
use crate::import::selection;
use crate::inventory::{Inventory, LEVEL, SettingKind, shown};
use crate::version::{Content, StoredVersion, VersionKey};
use registrar_model::{Subject, SubjectGlob};
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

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

/// Reads a whole folder of schemas. Fails if it has none, or if an export into it is unfinished.
pub(crate) fn read(root: &Path, ids: FolderIds) -> Result<Inventory, String> {
    other_folders::refuse_file(root)?;
    unfinished::refuse(root)?;
    let top = visible_paths(root)?;
    refuse_links(&top)?;
    let has_manifest = top.iter().any(|path| is_exported(path));
    if matches!(ids, FolderIds::Required) && !has_manifest {
        return Err(at(root)(format!("it holds no export; {}", other_folders::describe(root, &top))));
    }

    let mut inventory = Inventory::default();
    let mut seen = BTreeSet::new();
    for path in &top {
        if path.is_dir() {
            let scope = read_scope(&mut inventory, path, ids)?;
            if let Some(scope) = seen.replace(scope) {
                return Err(second_folder(path, &scope));
            }
        } else if is_schema(path) {
            let why = "a schema belongs in the folder of its subject, as in orders-value/v1.avsc";
            return Err(at(path)(format!("{why}; {OTHER_LAYOUT}")));
        }
    }

    if matches!(ids, FolderIds::Unused(_)) && inventory.scopes().is_empty() && inventory.highest_ids.is_empty() {
        let seems = other_folders::describe(root, &top);
        return Err(at(root)(format!("it has no file such as orders-value/v1.avsc; {seems}")));
    }
    Ok(inventory)
}

fn second_folder(folder: &Path, scope: &Subject) -> String {
    at(folder)(format!("another folder has the subject {}", shown(scope)))
}

/// Reads the subjects of a folder of schemas that match `only`, and those that their references and aliases lead to.
pub(crate) fn read_selection(root: &Path, ids: FolderIds, only: &[SubjectGlob]) -> Result<Inventory, String> {
    other_folders::refuse_file(root)?;
    unfinished::refuse(root)?;
    let mut folders = SubjectFolders { root, all: None };
    let mut wanted = BTreeSet::new();
    for glob in only {
        wanted.extend(folders.matching(glob)?);
    }

    let mut inventory = Inventory::default();
    let mut visited = BTreeSet::new();
    while !wanted.is_empty() {
        for subject in &wanted {
            if let Some(folder) = folders.find(subject)? {
                refuse_links(&BTreeSet::from([folder.clone()]))?;
                read_scope(&mut inventory, &folder, ids)?;
            }
        }
        visited.append(&mut wanted);
        wanted = selection::needed_subjects(&inventory, only);
        wanted.retain(|subject| !visited.contains(subject));
    }
    Ok(inventory)
}

/// Finds the folders of subjects. It looks at all folders only for a pattern, or if a subject is not where an export
/// would put it, since a manifest may name any subject.
struct SubjectFolders<'a> {
    root: &'a Path,
    all: Option<BTreeMap<Subject, Vec<PathBuf>>>,
}

impl SubjectFolders<'_> {
    fn matching(&mut self, glob: &SubjectGlob) -> Result<Vec<Subject>, String> {
        if !glob.0.contains('*') {
            return Ok(vec![Subject::parse(&glob.0)]);
        }
        Ok(self.all()?.keys().filter(|scope| !scope.is_context() && glob.matches(scope)).cloned().collect())
    }

    fn find(&mut self, subject: &Subject) -> Result<Option<PathBuf>, String> {
        let usual = self.root.join(folder_name(subject));
        if self.all.is_none() && usual.is_dir() && subject_of(&usual)? == *subject {
            return Ok(Some(usual));
        }
        match self.all()?.get(subject).map(Vec::as_slice) {
            Some([_, second, ..]) => Err(second_folder(second, subject)),
            found => Ok(found.and_then(<[_]>::first).cloned()),
        }
    }

    fn all(&mut self) -> Result<&BTreeMap<Subject, Vec<PathBuf>>, String> {
        if self.all.is_none() {
            let mut all = BTreeMap::<_, Vec<_>>::new();
            for folder in visible_paths(self.root)?.into_iter().filter(|path| path.is_dir()) {
                all.entry(subject_of(&folder)?).or_default().push(folder);
            }
            self.all = Some(all);
        }
        Ok(self.all.get_or_insert_default())
    }
}

/// Returns the subject or context whose files a folder has. A fault of its manifest is left to the reader of that
/// subject, unless the folder's name has the checksum of an export, and so does not tell the subject.
pub(super) fn subject_of(folder: &Path) -> Result<Subject, String> {
    #[derive(Deserialize)]
    struct Named {
        subject: Option<String>,
    }

    let name = name_of(folder);
    let path = folder.join(MANIFEST);
    if folder.is_symlink() || path.is_symlink() || !path.exists() {
        return Ok(Subject::parse(&name));
    }
    match files::read(&path).and_then(|text| serde_json::from_str::<Named>(&text).map_err(at(&path))) {
        Ok(named) => Ok(Subject::parse(&named.subject.unwrap_or(name))),
        Err(why) if name.contains('+') => Err(why),
        Err(_) => Ok(Subject::parse(&name)),
    }
}

fn name_of(folder: &Path) -> String {
    folder.file_name().unwrap_or_default().display().to_string()
}

pub(super) fn read_manifest(path: &Path) -> Result<Manifest, String> {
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
    let scope = Subject::parse(&subject.unwrap_or_else(|| name_of(folder)));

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
        let VersionDetails { id, guid, deleted, state, note, references, metadata, rule_set } =
            versions.remove(&number).unwrap_or_default();
        let id = match (id, ids) {
            (Some(id), _) => id,
            (None, FolderIds::Unused(_)) => 0,
            (None, FolderIds::Required) => return Err(at(&manifest_path)(format!("version {number} has no id"))),
        };

        let content =
            Content { schema_type: schema_type.to_owned(), references, metadata, rule_set, schema: text.into() };
        let version = StoredVersion { id, guid, deleted, state, note, content };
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
