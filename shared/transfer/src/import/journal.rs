//! The journal of an import: the facts that it needs after a crash and cannot read from the target. It is saved before
//! the calls that it describes.
//!
//! Progress is not in it: an import compares source and target, and writes what is missing.

use super::custody::{Custody, WatchRecord};
use super::source_history::SourceHistory;
use crate::files::checksum;
use crate::inventory::{Inventory, SettingKey, shown};
use crate::version::{StoredVersion, VersionKey};
use registrar_model::Subject;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The name under which an import's journal records a version or setting, and the checksum of one value of it. The
/// checksum is `None` for the state in which the version or setting does not exist.
pub(super) struct Mark(String, Option<String>);

impl Mark {
    pub(super) fn version(key: &VersionKey, version: Option<&StoredVersion>) -> Self {
        // A version without a note keeps the checksum that the state files of earlier releases have for it.
        let value = version.map(|one| {
            let note = one.note.as_deref().unwrap_or_default();
            checksum(&format!("{}{note}", json!([one.id, one.deleted, one.state, one.content])))
        });
        Self(format!("version {} of {}", key.number, key.subject), value)
    }

    pub(super) fn setting((kind, scope): &SettingKey, value: Option<&Value>) -> Self {
        Self(format!("{} of {}", kind.name(), shown(scope)), value.map(|value| checksum(&value.to_string())))
    }

    /// Returns the name and checksum under which the journal records one association. Associations are recorded one by
    /// one, because the subject may have further associations on the target.
    pub(super) fn association(subject: &Subject, one: &Value) -> Self {
        let name = format!("{} association of {} with {subject}", one["associationType"], one["resourceId"]);
        Self(name, Some(checksum(&one.to_string())))
    }
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct Journal {
    pub(super) target: String,
    /// The checksum of the source's name and of the rules for renaming and skipping. It shows whether a later run
    /// continues the same import.
    job: String,
    /// The subjects and contexts that the import has switched to IMPORT or is about to, each with its own mode from
    /// before the switch, if it had one.
    old_modes: BTreeMap<String, Option<String>>,
    /// The subjects that may still hold a placeholder schema, which is registered only to raise an id counter.
    pub(super) placeholders: BTreeSet<String>,
    /// For each version or setting of the target, the checksums of the values that it may have if only this import has
    /// written to it.
    expected: BTreeMap<String, BTreeSet<Option<String>>>,
    #[serde(default, skip_serializing_if = "SourceHistory::is_empty")]
    pub(super) source: SourceHistory,
    /// The versions that this import or exporter has itself written to the target. If the source deletes a version
    /// permanently, that is reason enough to delete the copy only if the copy is listed here.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    written: BTreeSet<String>,
    /// The versions and settings on the target that an import has reported as no longer being in the source.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    missing: BTreeSet<String>,
    #[serde(default, skip_serializing_if = "WatchRecord::is_empty")]
    pub(super) watch: WatchRecord,
}

impl Journal {
    pub(super) fn new(target: &str) -> Self {
        Self { target: target.to_owned(), ..Self::default() }
    }

    /// Returns whether `import --watch` has run to its end and cleaned up the target: no mode is left to restore, and
    /// no placeholder schema to remove.
    pub(super) fn is_finished(&self) -> bool {
        self.watch.has_finished && self.old_modes.is_empty() && self.placeholders.is_empty()
    }

    /// Upgrades a journal of release 0.9.0 or earlier, which does not record the subjects that `import --watch`
    /// follows. They are derived from the versions that it has checksums of. Those versions count as found on the
    /// target, not as written by this import.
    pub(super) fn add_missing_watch_record(&mut self) {
        if !self.watch.is_empty() {
            return;
        }

        // Placeholders were noted at the end, and the journal then stayed only for `--delete-missing`.
        let has_finished = self.old_modes.is_empty() && !self.placeholders.is_empty();
        let custody = if has_finished { Custody::Released } else { Custody::Followed };
        for (_, subject) in self.expected.keys().filter_map(|name| name.strip_prefix("version ")?.split_once(" of ")) {
            self.watch.set(&Subject::parse(subject), custody);
        }

        if has_finished && !self.watch.is_empty() {
            self.missing = self.expected.keys().cloned().collect();
            self.finish();
        }
    }

    /// Replaces this journal with that of a finished `import --watch`. It keeps what an interrupted import has yet to
    /// clean up on the target: the modes to restore, and the placeholder schemas to remove.
    pub(super) fn continue_from(&mut self, finished: Self) {
        let Self { old_modes, placeholders, .. } = std::mem::take(self);
        *self = Self { old_modes, placeholders, ..finished };
    }

    /// Records that the placeholder schemas, which only served to raise id counters, are gone from the target, and that
    /// any `import --watch` has ended.
    pub(super) fn finish(&mut self) {
        self.placeholders.clear();
        self.watch.finish();
    }

    /// Starts a run of `job`, a text that names the source and the rules for renaming and skipping. If the last run had
    /// another job, the journal forgets what that run has copied, so that `import --watch` does not delete it.
    pub(super) fn begin(&mut self, job: &str) {
        if self.job != checksum(job) {
            self.job = checksum(job);
            self.expected.clear();
            self.written.clear();
            self.missing.clear();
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
            if self.watch.custody(subject).is_some_and(Custody::belongs_to_watch) {
                self.watch.set(subject, Custody::Released);
            }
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

    /// Returns whether the mark's value is one that the target may have if only this import has written to it. For a
    /// version, setting or association that the journal does not know, only `None` (absent) is expected.
    pub(super) fn expects(&self, Mark(name, value): &Mark) -> bool {
        self.expected.get(name).map_or(value.is_none(), |values| values.contains(value))
    }

    pub(super) fn knows(&self, Mark(name, _): &Mark) -> bool {
        self.expected.contains_key(name)
    }

    /// Records one more value that a version or setting of the target may have after the next writes.
    pub(super) fn allow(&mut self, Mark(name, value): Mark) {
        self.expected.entry(name).or_insert_with(|| [None].into()).insert(value);
    }

    /// Stops expecting a value that the import has removed. If it appears again, another writer has set it.
    pub(super) fn disallow(&mut self, Mark(name, value): Mark) {
        self.expected.entry(name).and_modify(|values| values.retain(|other| *other != value));
    }

    /// Returns the checksums of the values that a version or setting may have on the target if only this import has
    /// written to it.
    pub(super) fn checksums(&self, Mark(name, _): &Mark) -> BTreeSet<String> {
        self.expected.get(name).into_iter().flatten().flatten().cloned().collect()
    }

    /// Sets the expected values of a version or setting to checksums that [`Journal::checksums`] returned earlier.
    pub(super) fn restore(&mut self, Mark(name, _): Mark, checksums: &BTreeSet<String>) {
        self.expected.insert(name, checksums.iter().cloned().map(Some).collect());
    }

    /// Records the value that source and target agree on as the only expected value of a version or setting.
    pub(super) fn settle(&mut self, Mark(name, value): Mark) {
        self.missing.remove(&name);
        self.expected.insert(name, [value].into());
    }

    /// Returns whether this import or exporter has itself written a version to the target, or was about to.
    pub(super) fn owns(&self, Mark(name, _): &Mark) -> bool {
        self.written.contains(name)
    }

    pub(super) fn claim(&mut self, Mark(name, _): Mark) {
        self.written.insert(name);
    }

    /// Removes the versions that the target lacks from those that count as written by this import. If such a version
    /// appears later, another writer has added it.
    pub(super) fn keep_claims_in(&mut self, target: &Inventory) {
        let present = target.versions.keys().map(|key| Mark::version(key, None).0);
        self.written = present.filter(|name| self.written.contains(name)).collect();
    }

    pub(super) fn was_missing(&self, Mark(name, _): &Mark) -> bool {
        self.missing.contains(name)
    }

    pub(super) fn note_missing(&mut self, Mark(name, _): Mark) {
        self.missing.insert(name);
    }
}
