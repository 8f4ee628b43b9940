//! `History`: a new schema with the earlier versions that it is compared with.
//!
//! A [`Comparison`] starts with the new schemas, and takes earlier sets of schemas from the newest to the oldest. The
//! first set is the *base*: only there are files paired by similarity, and removed or unreadable files reported.
//!
//! For example, `check v3 --against v1 v2` adds `v2` as the base and then `v1`. At a transitive level, both decide the
//! verdict. Otherwise `v1` is kept only to warn of drift. With `--git`, the revision is the base, and `HistoryReader`
//! adds older commits.

use super::history_gaps::{HistoryGaps, syntax_error_in};
use super::pairing::{FormerKeys, Pairs, pair};
use super::repair::remove_invalid_versions;
use super::{Finding, SchemaReport, SchemaResult};
use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use crate::project::search::{Entry, SchemaKey, SchemaSet};
use registrar_client::{Failure, Reporter};
use registrar_formats::Budget;
use registrar_formats::review::ChangeScope;
use registrar_model::{Level, SchemaType};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};
use std::path::Path;
use std::rc::Rc;

/// A new schema together with the earlier versions that it is compared with.
pub struct History {
    /// The schema that is being checked.
    pub new: LinkedSchema,
    /// The earlier versions that the compatibility check compares the new schema with, the oldest first.
    pub earlier: VecDeque<LinkedSchema>,
    /// Further earlier versions, which do not decide compatibility. They serve other checks, such as the search for old
    /// records that the new schema would misread. The oldest comes first, except that soft-deleted and disabled
    /// versions precede all live ones.
    pub older: VecDeque<LinkedSchema>,
    /// Whether the Git revision that is compared with already has this schema, so that it has not changed.
    pub is_unchanged: bool,
    /// The settings that `registrar.toml` gives the new schema.
    pub settings: Settings,
    /// The settings that `registrar.toml` gave the latest earlier version, if they may differ from the present ones.
    pub earlier_settings: Option<Settings>,
    /// The subjects that the new schema gets from `registrar.toml`, or from its folder in the layout of `apply`.
    pub subjects: Vec<String>,
}

/// Why a command reads the earlier versions of a schema: for a compatibility check, or for `lint`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// The earlier versions are read for a compatibility check. A level that is given here overrides the configured
    /// levels.
    Check(Option<Level>),
    /// The earlier versions are read for `lint`, whose rules consider all of them, whatever the compatibility level is.
    Lint,
}

impl Purpose {
    pub(super) fn needs_all_versions(self, history: &History) -> bool {
        match self {
            Self::Check(level) => level.unwrap_or(history.settings.assumed_level()).is_transitive(),
            Self::Lint => true,
        }
    }

    /// Returns whether `old` and `new` have the same text and imports. For `lint`, the imports of Protobuf are ignored,
    /// because its rules judge each file alone.
    pub fn sees_no_change(self, old: &LinkedSchema, new: &LinkedSchema) -> bool {
        if self == Self::Lint && new.own.schema_type == SchemaType::Protobuf {
            old.own.text == new.own.text
        } else {
            old.has_texts_of(new)
        }
    }
}

/// The schemas that a command checks, each with its earlier versions, and the reports of the files that cannot be
/// compared.
pub struct Histories {
    /// The history of each schema that the command checks.
    pub all: Vec<History>,
    /// The reports of the changed files that are not compared, as when they cannot be read, no longer hold a schema, or
    /// have a lower version number than an existing file.
    pub unchecked: Vec<SchemaReport>,
    /// The previous versions of the schemas that the change has edited, moved or deleted.
    pub replaced: Vec<LinkedSchema>,
    /// The warnings for a CI job to show at their files, such as about changed schemas that `registrar.toml` leaves
    /// out, or that cannot be compared.
    pub annotations: Vec<crate::Annotation>,
}

/// Finds the earlier versions of each new schema in the files or folders that the user names with `--against`.
/// `earlier` has the newest set first.
pub fn against_sets(
    new: SchemaSet,
    earlier: Vec<SchemaSet>,
    purpose: Purpose,
    reporter: &'static dyn Reporter,
) -> Result<Histories, Failure> {
    let mut comparison = Comparison::new(new, FormerKeys::new(), purpose, reporter);
    for mut old in earlier {
        comparison.new.check_comparable(&old)?;
        for set in [&mut comparison.new, &mut old] {
            set.entries.retain(|_, entry| !entry.is_history_only);
        }
        comparison.add_set(&old);
    }
    // A single earlier file that is invalid is a mistake of the command line.
    if comparison.new.is_folder {
        comparison.remove_invalid_versions();
    }
    Ok(comparison.finish())
}

/// The schemas under review, each with the earlier versions to compare it with. `add_set` adds those versions from
/// older sets of schemas, such as Git commits, the newest set first.
pub(super) struct Comparison {
    pub(super) new: SchemaSet,
    pub(super) histories: BTreeMap<SchemaKey, History>,
    pub(super) former: FormerKeys,
    pub(super) purpose: Purpose,
    pub(super) gaps: HistoryGaps,
    has_base: bool,
    replaced: Vec<LinkedSchema>,
    unchecked: Vec<SchemaReport>,
    pub(super) reporter: &'static dyn Reporter,
}

impl History {
    /// Returns the history of `new` with the versions `earlier`, the oldest first, and with default settings.
    pub fn new(new: LinkedSchema, earlier: Vec<LinkedSchema>) -> Self {
        Self {
            new,
            earlier: earlier.into(),
            older: VecDeque::new(),
            is_unchanged: false,
            settings: Settings::default(),
            earlier_settings: None,
            subjects: Vec::new(),
        }
    }

    /// Returns all earlier versions, the oldest first. The last is the one that the new schema directly follows.
    pub(super) fn versions(&self) -> Vec<LinkedSchema> {
        self.older.iter().chain(&self.earlier).cloned().collect()
    }

    /// Returns whether the change from the latest version could affect the records of older versions, so that those
    /// versions are worth reading. Changes in Protobuf imports are not considered.
    pub(super) fn can_affect_older(&self) -> bool {
        let (Ok(new), Some(Ok(latest))) = (self.new.parsed(), self.earlier.back().map(LinkedSchema::parsed)) else {
            return true;
        };
        !ChangeScope::of(&new, &latest, &mut Budget::default()).is_empty()
    }

    /// Returns whether the change adds a Protobuf field under a number that had another type in `old`.
    pub(super) fn reuses_number_of(&self, old: &LinkedSchema) -> bool {
        let [new, old] = [&self.new, old].map(types_by_number);
        let latest = LazyCell::new(|| self.earlier.back().map(types_by_number).unwrap_or_default());
        new.iter()
            .any(|(number, kind)| old.get(number).is_some_and(|before| before != kind) && !latest.contains_key(number))
    }

    fn of_entry(entry: &Entry) -> Self {
        let of_folder = entry.version.iter().map(|version| &version.subject);
        let subjects = entry.subjects.iter().chain(of_folder).cloned().collect();
        Self { settings: entry.settings.clone(), subjects, ..Self::new(entry.schema.clone(), Vec::new()) }
    }

    /// Adds `old` as the oldest version of this history so far, unless the history has the same texts already. Without
    /// `decides_verdict`, it goes to `older`, and only if it can be parsed.
    fn add(&mut self, old: &LinkedSchema, decides_verdict: bool) {
        if self.earlier.iter().chain(&self.older).any(|known| known.has_texts_of(old)) {
            return;
        }
        if decides_verdict {
            self.earlier.push_front(old.clone());
        } else if old.parsed().is_ok() {
            self.older.push_front(old.clone());
        }
    }

    /// Adds `version`, an earlier version of the schema in `entry`, to this history. If that schema is an unedited
    /// numbered file and a later file follows it, `version` gets the present imports, so that changed imports do not
    /// count as a change.
    fn add_paired_version(&mut self, entry: &Entry, version: &LinkedSchema, decides_verdict: bool) {
        if entry.has_later_file && version.own.text == self.new.own.text {
            // An unedited older file of a series stays as it was registered, so changed imports do not reach it.
            let unchanged = LinkedSchema::new(Rc::clone(&version.own), self.new.imports.to_vec());
            self.add(&unchanged, decides_verdict);
        } else {
            self.add(version, decides_verdict);
        }
    }

    /// Adds the earlier versions of a new or edited file such as `v3.avsc`, in a folder laid out for `apply`. These are
    /// the files before it in its folder. Unless the file directly before it is new too, the subject's latest version
    /// in the earlier set `base` is added as well.
    fn add_folder_versions(&mut self, entry: &Entry, new: &SchemaSet, base: &SchemaSet, needs_all: bool) {
        let Some(version) = &entry.version else { return };
        let files = find_version_files(new, &version.subject);
        let preceding: Vec<_> = files.range(..version.number).rev().map(|(_, key)| *key).collect();
        let is_first_change = preceding.first().is_none_or(|key| base.entries.contains_key(*key));
        if is_first_change && let Some((_, latest)) = find_version_files(base, &version.subject).pop_last() {
            self.add(&base.entries[latest].schema, true);
        }
        for (age, key) in preceding.into_iter().enumerate() {
            self.add(&new.entries[key].schema, needs_all || age == 0);
        }
    }
}

/// Returns the type of each field of a Protobuf schema, by its message's name and its field number. An invalid file has
/// none.
fn types_by_number(schema: &LinkedSchema) -> HashMap<(String, Option<i32>), String> {
    let mut types = HashMap::new();
    for owner in schema.outline().into_iter().flat_map(|outline| outline.types) {
        types.extend(owner.fields.into_iter().map(|field| ((owner.head.name.clone(), field.number), field.kind)));
    }
    types
}

/// Returns the keys of the version files of `subject` in `set`, such as `v1.avsc` in a folder laid out for `apply`, by
/// their version numbers.
fn find_version_files<'a>(set: &'a SchemaSet, subject: &str) -> BTreeMap<u32, &'a SchemaKey> {
    let versions = set.entries.iter().filter_map(|(key, entry)| Some((entry.version.as_ref()?, key)));
    versions.filter(|(version, _)| version.subject == subject).map(|(version, key)| (version.number, key)).collect()
}

/// Records the old path of each moved schema in `former`, so that the schema is also found in still older revisions.
fn record_moves(former: &mut FormerKeys, pairs: &Pairs<'_>) {
    for (&key, old_keys) in pairs {
        for &old_key in old_keys.iter().filter(|old_key| **old_key != key) {
            former.entry(key.clone()).or_default().insert(old_key.clone());
        }
    }
}

/// Returns the schemas of `base` that `new` lacks, or has with another text.
fn find_replaced(base: &SchemaSet, new: &SchemaSet) -> Vec<LinkedSchema> {
    let mut replaced = Vec::new();
    for (key, entry) in &base.entries {
        if new.entries.get(key).is_none_or(|new_entry| new_entry.schema.own.text != entry.schema.own.text) {
            replaced.push(entry.schema.clone());
        }
    }
    replaced
}

impl Comparison {
    pub(super) fn new(new: SchemaSet, former: FormerKeys, purpose: Purpose, reporter: &'static dyn Reporter) -> Self {
        let histories = new.asked().map(|(key, entry)| (key.clone(), History::of_entry(entry))).collect();
        Self {
            new,
            histories,
            former,
            purpose,
            gaps: HistoryGaps::default(),
            has_base: false,
            replaced: Vec::new(),
            unchecked: Vec::new(),
            reporter,
        }
    }

    /// Adds to each schema under review the earlier versions that `old_set` has. That set must be older than all sets
    /// added before. Moved, replaced and removed files are recorded only for the first set, which is called the base.
    pub(super) fn add_set(&mut self, old_set: &SchemaSet) {
        let is_base = !self.has_base;
        self.has_base = true;
        let pairs = pair(&self.new, old_set, &self.former, is_base);

        for (key, history) in &mut self.histories {
            let entry = &self.new.entries[key];
            let needs_all_versions = self.purpose.needs_all_versions(history);
            let decides_verdict = needs_all_versions || history.earlier.is_empty();
            let old_keys = pairs.get(key).into_iter().flatten();
            let versions: Vec<_> = old_keys.map(|old_key| &old_set.entries[*old_key].schema).collect();

            let differs_from_base = is_base && !versions.iter().any(|version| version.has_texts_of(&history.new));
            if differs_from_base {
                history.add_folder_versions(entry, &self.new, old_set, needs_all_versions);
            }
            for version in versions {
                history.add_paired_version(entry, version, decides_verdict);
            }
        }

        let paired_old_keys: BTreeSet<_> = pairs.values().flatten().copied().collect();
        for (key, entry) in self.new.asked() {
            if is_base || self.purpose.needs_all_versions(&self.histories[key]) {
                self.gaps.add_if_unreadable(&entry.schema.own, old_set, &key.0, &paired_old_keys);
            }
        }

        if is_base {
            record_moves(&mut self.former, &pairs);
            self.replaced.extend(find_replaced(old_set, &self.new));
            self.unchecked = self.report_unread(old_set);
            self.unchecked.extend(self.report_removed(old_set, &paired_old_keys));
        }
    }

    /// Returns a report for each changed file that cannot be compared, so that it does not pass unchecked.
    fn report_unread(&self, base: &SchemaSet) -> Vec<SchemaReport> {
        let mut reports = Vec::new();
        for (file, unread) in &self.new.unread {
            if unread.digest.is_none() || base.unread.get(file).is_none_or(|before| before.digest != unread.digest) {
                let why = format!("it has changed and is not read, since {}; --exclude leaves it out", unread.why);
                reports.push(not_checked(&unread.label, why));
            }
        }
        for (file, before) in &base.unread {
            let Some(entry) = first_schema_in(&self.new, file) else { continue };
            // A link may lead to a schema that Git lacks. Any other file was no text, and has been repaired.
            if entry.schema.own.path().is_symlink() {
                let why = format!("{} is not read: {}", before.label, before.why);
                reports.push(not_checked(&entry.schema.own.label, why));
            }
        }
        reports
    }

    /// Warns of each schema in the earlier set `base` that has been removed. Returns a report for each file that still
    /// exists but no longer holds a schema.
    fn report_removed(&self, base: &SchemaSet, paired: &BTreeSet<&SchemaKey>) -> Vec<SchemaReport> {
        let mut reports = Vec::new();
        for ((file, _), entry) in base.asked().filter(|(key, _)| !paired.contains(key)) {
            if syntax_error_in(base, file).is_some() && first_schema_in(&self.new, file).is_some() {
                continue;
            }

            let label = &entry.schema.own.label;
            // A file with a syntax error counts as a schema, although its repair may show a `package.json`.
            if let Some(other) = self.new.others.get(file)
                && entry.schema.parsed().is_ok()
            {
                let why = format!("{label} is a schema, and this file holds none; --exclude leaves it out");
                reports.push(not_checked(other, why));
            } else if !self.new.unread.contains_key(file) {
                self.reporter.warn(&format!("{label} is removed, and is not compared"));
            }
        }
        reports
    }

    pub(super) fn remove_invalid_versions(&mut self) {
        for history in self.histories.values_mut() {
            remove_invalid_versions(history, &mut self.gaps);
        }
    }

    pub(super) fn finish(mut self) -> Histories {
        if self.has_base {
            for (key, history) in &mut self.histories {
                let needs_all = self.purpose.needs_all_versions(history);
                self.new.entries[key].add_earlier_files(history, needs_all);
            }
        }

        let all: Vec<_> = self.histories.into_values().collect();
        let annotations = self.gaps.report(&all, self.reporter);
        Histories { all, unchecked: self.unchecked, replaced: self.replaced, annotations }
    }
}

fn first_schema_in<'a>(set: &'a SchemaSet, file: &Path) -> Option<&'a Entry> {
    let later = set.entries.range((file.to_owned(), None)..);
    later.take_while(|((path, _), _)| path == file).map(|(_, entry)| entry).find(|entry| !entry.is_history_only)
}

fn not_checked(label: &str, why: String) -> SchemaReport {
    SchemaReport::failed(label, SchemaResult::NotChecked, Finding::new("NOT_CHECKED", why))
}

impl Entry {
    /// Adds the previous numbered file of the same major version, or with `takes_all` every earlier one, to the history
    /// of a new or edited version file. Invalid files are skipped, since they have reports of their own.
    pub(crate) fn add_earlier_files(&self, history: &mut History, takes_all: bool) {
        let Some(files) = &self.earlier_files else { return };
        if history.earlier.back().is_some_and(|old| old.has_texts_of(&history.new)) {
            return;
        }
        let count = if takes_all { usize::MAX } else { 1 };
        for file in files.iter().rev().filter(|file| file.parsed().is_ok()).take(count) {
            if !history.earlier.iter().any(|known| known.has_texts_of(file)) {
                history.earlier.push_front(file.clone());
            }
        }
    }
}
