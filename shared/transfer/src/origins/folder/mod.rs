//! The export of a registry as a folder for Git, with a subfolder for each subject or context and a file for each
//! version. `docs/guides/ci.md` has the format.

mod other_folders;
mod reading;
mod unfinished;
mod writing;

pub use reading::ReadSchema;
pub(crate) use reading::{FolderIds, read, read_selection};
pub(crate) use writing::write;

use crate::entries::EntryKind;
use crate::files::{at, checksum};
use crate::inventory::{SettingKind, shown};
use crate::version::{StoredReference, StoredState};
use registrar_model::Subject;
use serde::{Deserialize, Serialize};
use serde_json::Value;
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
    #[serde(rename = "stateNote", skip_serializing_if = "Option::is_none")]
    note: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    references: Vec<StoredReference>,
    #[serde(skip_serializing_if = "Option::is_none")]
    metadata: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rule_set: Option<Value>,
}

/// Returns the name of a scope's folder. No other scope gets that name, even on a file system that ignores case.
fn folder_name(scope: &Subject) -> String {
    let name = shown(scope);
    let plain = name.to_ascii_lowercase().replace(|one: char| !one.is_ascii_alphanumeric() && !"-.".contains(one), "_");
    let plain: String = plain.trim_matches('.').chars().take(MAX_NAME_CHARACTERS).collect();
    if plain == name { name } else { format!("{plain}+{}", &checksum(&name)[..16]) }
}

/// Returns whether the folder of a subject or context has the manifest that an export writes.
fn is_exported(folder: &Path) -> bool {
    folder.join(MANIFEST).is_file()
}

/// Fails if one of these paths, or an entry directly below one, is a symbolic link. A checkout may have links that lead
/// out of the folder: to a file that an export would replace, or to a secret that an error would quote.
fn refuse_links(top: &BTreeSet<PathBuf>) -> Result<(), String> {
    let below =
        top.iter().filter(|path| path.is_dir()).map(|folder| visible_paths(folder)).collect::<Result<Vec<_>, _>>()?;
    let link = top.iter().chain(below.iter().flatten()).find(|path| path.is_symlink());
    link.map_or(Ok(()), |link| Err(at(link)("a folder of schemas has no symbolic link")))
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
