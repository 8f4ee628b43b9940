//! The state file. It has what the target cannot tell after a crash, and is written before the calls that it describes.
//!
//! Progress is not in it: an import compares source and target, and writes what is missing.

use super::source_history::SourceHistory;
use crate::files::{self, at, checksum};
use crate::inventory::{SettingKey, shown};
use crate::version::{StoredVersion, VersionKey};
use registrar_model::Subject;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::path::{Path, PathBuf};

/// A version or setting, and the checksum of one of its values; `None` for its absence.
pub(super) struct Mark(String, Option<String>);

impl Mark {
    pub(super) fn version(key: &VersionKey, version: Option<&StoredVersion>) -> Self {
        let value = version.map(|one| checksum(&json!([one.id, one.deleted, one.state, one.content]).to_string()));
        Self(format!("version {} of {}", key.number, key.subject), value)
    }

    pub(super) fn setting((kind, scope): &SettingKey, value: Option<&Value>) -> Self {
        Self(format!("{} of {}", kind.name(), shown(scope)), value.map(|value| checksum(&value.to_string())))
    }

    /// One association has a mark of its own, since the target may have others with the same subject.
    pub(super) fn association(subject: &Subject, one: &Value) -> Self {
        let name = format!("{} association of {} with {subject}", one["associationType"], one["resourceId"]);
        Self(name, Some(checksum(&one.to_string())))
    }
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Journal {
    target: String,
    /// The checksum of the source's name and of the mapping.
    job: String,
    /// The subjects that the import has switched to IMPORT or is about to, each with the mode that was set for it.
    old_modes: BTreeMap<String, Option<String>>,
    /// The subjects that may hold a schema which only raises a counter.
    pub(super) placeholders: BTreeSet<String>,
    /// The values that a version or setting of the target may have, if only this import has written to it.
    expected: BTreeMap<String, BTreeSet<Option<String>>>,
    #[serde(default, skip_serializing_if = "SourceHistory::is_empty")]
    pub(super) source: SourceHistory,
}

impl Journal {
    /// Forgets what was copied if source or mapping have changed. Otherwise a watch would delete it.
    pub(super) fn begin(&mut self, job: &str) {
        if self.job != checksum(job) {
            self.job = checksum(job);
            self.expected.clear();
            self.source.forget();
        }
    }

    pub(super) fn hold(&mut self, subject: &Subject, old_mode: Option<&str>) {
        // A permanent delete by a watch removes the mode, which must not make the journal forget the old one.
        let old_mode = old_mode.or(self.old_mode(subject)).map(str::to_owned);
        self.old_modes.insert(subject.to_string(), old_mode);
    }

    pub(super) fn release(&mut self, subjects: &[Subject]) {
        for subject in subjects {
            self.old_modes.remove(&subject.to_string());
        }
    }

    pub(super) fn holds(&self, subject: &Subject) -> bool {
        self.old_modes.contains_key(&subject.to_string())
    }

    pub(super) fn old_mode(&self, subject: &Subject) -> Option<&str> {
        self.old_modes.get(&subject.to_string())?.as_deref()
    }

    pub(super) fn held(&self) -> Vec<Subject> {
        self.old_modes.keys().map(|name| Subject::parse(name)).collect()
    }

    /// Returns whether this import has left the target so. It expects what it has never seen to be absent.
    pub(super) fn expects(&self, Mark(name, value): &Mark) -> bool {
        self.expected.get(name).map_or(value.is_none(), |values| values.contains(value))
    }

    pub(super) fn knows(&self, Mark(name, _): &Mark) -> bool {
        self.expected.contains_key(name)
    }

    /// Notes a value that the next writes may leave.
    pub(super) fn allow(&mut self, Mark(name, value): Mark) {
        self.expected.entry(name).or_insert_with(|| [None].into()).insert(value);
    }

    /// Takes back a value that the import has removed. If it appears again, another writer has set it.
    pub(super) fn disallow(&mut self, Mark(name, value): Mark) {
        self.expected.entry(name).and_modify(|values| values.retain(|other| *other != value));
    }

    /// Returns the checksums of the values that a version or setting may have.
    pub(super) fn checksums(&self, Mark(name, _): &Mark) -> BTreeSet<String> {
        self.expected.get(name).into_iter().flatten().flatten().cloned().collect()
    }

    /// Takes back what [`Journal::checksums`] has returned.
    pub(super) fn restore(&mut self, Mark(name, _): Mark, checksums: &BTreeSet<String>) {
        self.expected.insert(name, checksums.iter().cloned().map(Some).collect());
    }

    /// Notes the value that source and target agree on.
    pub(super) fn settle(&mut self, Mark(name, value): Mark) {
        self.expected.insert(name, [value].into());
    }
}

/// The file of a journal. One process has it at a time.
pub(super) struct JournalFile {
    path: PathBuf,
    saved: Journal,
    _lock: File,
}

impl JournalFile {
    pub(super) fn open(path: &Path, target: &str) -> Result<(Self, Journal), String> {
        // The journal itself cannot carry the lock, because each write replaces the file.
        let lock = File::create(path.with_added_extension("lock")).map_err(files::unwritable(path))?;
        lock.try_lock().map_err(|error| at(path)(format!("another import uses this state file ({error})")))?;
        let mut file = Self {
            path: path.to_owned(),
            saved: Journal { target: target.to_owned(), ..Journal::default() },
            _lock: lock,
        };
        if path.exists() {
            file.saved = serde_json::from_str(&files::read(path)?).map_err(at(path))?;
        }
        if file.saved.target != target {
            return Err(at(path)(format!(
                "an import into {} is unfinished; finish it, or give another --state",
                file.saved.target
            )));
        }
        let journal = file.saved.clone();
        Ok((file, journal))
    }

    pub(super) fn save(&mut self, journal: &Journal) -> Result<(), String> {
        if self.saved != *journal {
            files::replace(&self.path, &json!(journal).to_string())?;
            self.saved = journal.clone();
        }
        Ok(())
    }

    pub(super) fn remove(&self) -> Result<(), String> {
        if self.path.exists() { fs::remove_file(&self.path).map_err(at(&self.path)) } else { Ok(()) }
    }
}

impl Drop for JournalFile {
    fn drop(&mut self) {
        // A file that stays is empty, and locks nothing.
        let _ = fs::remove_file(self.path.with_added_extension("lock"));
    }
}
