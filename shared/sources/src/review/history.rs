//! New schemas with their earlier versions.

use super::pairing::{FormerKeys, pair};
use super::past::Past;
use super::succession::{Change, Succession, successions};
use super::{Finding, SchemaReport, Verdict};
use crate::git::Repository;
use crate::search::{Entry, Key, SchemaSet, Search};
use crate::settings::Settings;
use crate::subjects::record_of;
use crate::text::LinkedSchema;
use crate::tree::real_path;
use registrar_client::{Error, ErrorKind, Reporter};
use registrar_model::Level;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::{Path, PathBuf};

/// A schema with what it is compared with.
pub struct History {
    /// The schema.
    pub new: LinkedSchema,
    /// The oldest first.
    pub earlier: VecDeque<LinkedSchema>,
    /// The level of the command line, of `subject.json` or of `registrar.toml`.
    pub level: Option<Level>,
    /// Whether the revision that it is compared with has it already.
    pub is_unchanged: bool,
    /// What `registrar.toml` says about it.
    pub settings: Settings,
}

/// The histories of a set of schemas, to which earlier sets are added, the newest first.
pub struct Comparison {
    new: SchemaSet,
    histories: BTreeMap<Key, History>,
    former: FormerKeys,
    /// The level that overrules the configured ones.
    level: Option<Level>,
    /// Whether all earlier versions count at any level.
    is_deep: bool,
    has_earlier: bool,
    unchecked: Vec<SchemaReport>,
    reporter: &'static dyn Reporter,
}

impl History {
    /// Returns the history of a schema without a configured level.
    pub fn new(new: LinkedSchema, earlier: Vec<LinkedSchema>) -> Self {
        Self { new, earlier: earlier.into(), level: None, is_unchanged: false, settings: Settings::default() }
    }

    fn add(&mut self, old: &LinkedSchema) {
        if !self.earlier.iter().any(|known| known.has_texts_of(old)) {
            self.earlier.push_front(old.clone());
        }
    }

    fn is_transitive(&self) -> bool {
        self.level.is_some_and(Level::is_transitive)
    }
}

/// Returns the versions of the subject of `entry` that a set has, the newest first.
fn versions_in<'a>(set: &'a SchemaSet, entry: &Entry) -> Vec<(u32, &'a Key, &'a Entry)> {
    let subject = entry.version.as_ref().map(|version| &version.subject);
    let of_subject = |(key, one): (&'a Key, &'a Entry)| {
        one.version
            .as_ref()
            .filter(|version| Some(&version.subject) == subject)
            .map(|version| (version.number, key, one))
    };
    let mut all: Vec<_> = set.entries.iter().filter_map(of_subject).collect();
    all.sort_by_key(|(number, ..)| std::cmp::Reverse(*number));
    all
}

impl Comparison {
    /// Starts without earlier versions. `level` overrules the configured ones.
    pub fn new(new: SchemaSet, level: Option<Level>, is_deep: bool, reporter: &'static dyn Reporter) -> Self {
        let alone = |entry: &Entry| History {
            level: level.or(entry.settings.level),
            settings: entry.settings.clone(),
            ..History::new(entry.schema.clone(), Vec::new())
        };
        let histories = new.asked().map(|(key, entry)| (key.clone(), alone(entry))).collect();
        Self {
            new,
            histories,
            former: FormerKeys::new(),
            level,
            is_deep,
            has_earlier: false,
            unchecked: Vec::new(),
            reporter,
        }
    }

    /// Says, before [`Self::against_git`], that a file had the path `old`, or with `None` that it is new.
    pub fn settle(&mut self, file: &Path, old: Option<&Path>) -> Result<(), Error> {
        let real = real_path(file)?;
        let old = old.map(real_path).transpose()?;
        let keys: Vec<_> = self.histories.keys().filter(|(path, _)| *path == real).collect();
        if keys.is_empty() {
            return Err(ErrorKind::Usage.because(format!("{} is not among the schemas", file.display())));
        }
        for key in keys {
            self.former.entry(key.clone()).or_default().extend(old.clone().map(|old| (old, key.1.clone())));
        }
        Ok(())
    }

    /// Adds a set that the user names.
    pub fn against(&mut self, mut old: SchemaSet) -> Result<(), Error> {
        self.new.check_comparable(&old)?;
        for set in [&mut self.new, &mut old] {
            set.entries.retain(|_, entry| !entry.is_beside);
        }
        self.add(&old);
        Ok(())
    }

    /// Adds a revision, and its history if that counts. The new set must be what [`SchemaSet::absorb`] has made of `paths`.
    pub fn against_git(&mut self, search: &Search, revision: &str, paths: &[PathBuf]) -> Result<(), Error> {
        let real = paths.iter().map(|path| real_path(path)).collect::<Result<Vec<_>, _>>()?;
        let repository = Repository::around(real.first().ok_or("there is no path")?)?;
        if let Some(path) = real.iter().find(|path| !path.starts_with(&repository.top)) {
            return Err(format!("{} is outside the repository {}", path.display(), repository.top.display()).into());
        }
        let mut old = search.all_at(&repository, revision, paths, None)?;
        let change = self.change_from(&old);
        if change == Change::NewFiles {
            search.add_vanished(&repository, revision, &mut old)?;
        }
        match successions(search, (&repository, revision), paths, change) {
            Ok(all) => all.into_iter().for_each(|one| self.follow(one, &mut old)),
            // The revision cannot be repaired, and could not be pushed.
            Err(why) => self.reporter.warn(&format!("files are not paired by the subjects of {revision}: {why}")),
        }
        if let Some((file, _)) = self.former.values().flatten().find(|key| !old.entries.contains_key(key)) {
            return Err(ErrorKind::Usage.because(format!("{revision} has no schema at {}", file.display())));
        }
        self.add(&old);
        for history in self.histories.values_mut() {
            history.is_unchanged = history.earlier.len() == 1 && history.earlier[0].has_texts_of(&history.new);
        }
        self.add_past(search, (&repository, revision), paths, &real)?;
        self.leave_out_invalid();
        self.histories.values().try_for_each(|history| repository.check_fetched(history.new.own.path()))
    }

    fn change_from(&self, old: &SchemaSet) -> Change {
        let imports_from_outside =
            self.new.imported.iter().any(|file| !self.new.entries.contains_key(&(file.clone(), None)));
        let names = |one: &LinkedSchema| {
            (record_of(one), one.own.links.needed.clone(), one.outline().ok().map(|all| all.namespace))
        };
        let reaches_further = |(key, Entry { schema: new, .. }): (&Key, &Entry)| {
            let old = &old.entries[key].schema;
            (imports_from_outside && old.references != new.references)
                || (old.own.text != new.own.text && names(old) != names(new))
        };
        if self.new.asked().any(|(key, _)| !old.entries.contains_key(key)) {
            Change::NewFiles
        } else if self.new.asked().any(reaches_further) {
            Change::Texts
        } else {
            Change::Local
        }
    }

    /// Pairs a schema with the one that had its subject. An import from outside the paths is pushed too, so it is checked if it
    /// has changed, but it is not linted.
    fn follow(&mut self, Succession { new, old: before, settings }: Succession, old: &mut SchemaSet) {
        let (key, old_key) = (self.new.key_of(&new), old.key_of(&before));
        if !self.new.entries.contains_key(&key) {
            if self.is_deep || new.own.text == before.own.text {
                return;
            }
            let history =
                History { level: self.level.or(settings.level), settings, ..History::new(new.clone(), Vec::new()) };
            self.histories.insert(key.clone(), history);
            self.new.entries.insert(key.clone(), Entry::of(new));
        }
        old.entries.entry(old_key.clone()).or_insert(Entry { is_beside: true, ..Entry::of(before) });
        if old_key != key {
            self.former.entry(key).or_default().insert(old_key);
        }
    }

    /// Reads further back for the changed schemas: all versions where they count, and otherwise the last valid one of a file that
    /// was invalid or deleted, since a registry still has that.
    fn add_past(
        &mut self,
        search: &Search,
        (repository, revision): (&Repository, &str),
        paths: &[PathBuf],
        real: &[PathBuf],
    ) -> Result<(), Error> {
        let is_deep = self.is_deep;
        let takes_all = |one: &History| is_deep || one.is_transitive();
        let lacks_valid = |one: &History| one.earlier.iter().all(|old| old.parsed().is_err());
        let is_declared_new = |key: &Key, one: &History| one.earlier.is_empty() && self.former.contains_key(key);
        let mut wanted: Vec<_> =
            self.histories.iter().filter(|(key, one)| !one.is_unchanged && !is_declared_new(key, one)).collect();
        wanted.retain(|(_, one)| takes_all(one) || (lacks_valid(one) && one.new.parsed().is_ok()));
        if self.histories.values().any(takes_all) || wanted.iter().any(|(_, one)| !one.earlier.is_empty()) {
            repository.check_not_shallow()?;
        }
        if wanted.is_empty() {
            return Ok(());
        }
        let path = |one: &LinkedSchema| one.own.path().to_owned();
        let files: BTreeSet<_> =
            wanted.iter().flat_map(|(_, one)| one.earlier.iter().chain([&one.new])).map(path).collect();
        let new_files =
            wanted.iter().filter(|(_, one)| one.earlier.is_empty()).map(|(_, one)| path(&one.new)).collect();
        // The history of a moved file goes on at its old place.
        let moved = files.iter().filter(|file| !real.iter().any(|path| file.starts_with(path)));
        let paths: Vec<_> = moved.chain(paths).cloned().collect();
        let entries = wanted.iter().map(|&(key, _)| (key.clone(), self.new.entries[key].clone())).collect();
        let mut open = SchemaSet { entries, ..SchemaSet::default() };
        let mut past = Past { search, repository, paths: &paths, files, new_files, imports: BTreeSet::new() };
        past.read(revision)?;
        for commit in repository.history(revision, real)? {
            let Some(old) = past.at(&commit)? else { continue };
            for (key, old_keys) in pair(&open, &old, &self.former, false) {
                let Some(history) = self.histories.get_mut(key) else { continue };
                for version in old_keys.into_iter().map(|key| &old.entries[key].schema) {
                    // Without a rule, another record at the path of a deleted one has another subject.
                    let is_another = history.earlier.is_empty()
                        && open.entries[key].subjects.is_empty()
                        && version.own.record_name() != history.new.own.record_name();
                    if !is_another && (takes_all(history) || version.parsed().is_ok()) {
                        history.add(version);
                    }
                }
            }
            open.entries.retain(|key, _| takes_all(&self.histories[key]) || lacks_valid(&self.histories[key]));
            if open.entries.is_empty() {
                break;
            }
        }
        Ok(())
    }

    /// An old commit cannot be repaired, and no registry has accepted its invalid schema. But if all versions of a schema with
    /// imports are invalid, git may just lack the imports, so those versions stay and fail the command.
    fn leave_out_invalid(&mut self) {
        let warn = |failure: &Error| self.reporter.warn(&format!("left out: {failure}"));
        for history in self.histories.values_mut() {
            let is_explained =
                || history.new.references.is_empty() || history.earlier.iter().any(|old| old.parsed().is_ok());
            if !history.is_unchanged && (self.is_deep || history.is_transitive() || is_explained()) {
                history.earlier.retain(|old| old.parsed().inspect_err(warn).is_ok());
            }
        }
    }

    fn add(&mut self, old: &SchemaSet) {
        let is_nearest = !std::mem::replace(&mut self.has_earlier, true);
        let pairs = pair(&self.new, old, &self.former, is_nearest);
        for (key, history) in &mut self.histories {
            let takes_all = self.is_deep || history.is_transitive();
            if !is_nearest && !takes_all && !history.earlier.is_empty() {
                continue;
            }
            let (entry, own) = (&self.new.entries[key], pairs.get(key).into_iter().flatten());
            let own: Vec<_> = own.map(|key| &old.entries[*key].schema).collect();
            if is_nearest && !own.iter().any(|one| one.has_texts_of(&history.new)) {
                Self::add_versions(history, entry, [&self.new, old], takes_all);
            }
            for one in own {
                history.add(one);
            }
        }
        if is_nearest {
            for (key, old_key) in pairs.iter().flat_map(|(key, all)| all.iter().map(move |old_key| (*key, *old_key))) {
                if key != old_key {
                    self.former.entry(key.clone()).or_default().insert(old_key.clone());
                }
            }
            let paired: BTreeSet<_> = pairs.into_values().flatten().collect();
            let lost: Vec<_> = old.asked().filter(|(key, _)| !paired.contains(key)).collect();
            self.report_omissions(old, &lost);
        }
    }

    /// In the layout of `apply`, a new or edited version follows the files before it and the latest version that was there.
    fn add_versions(history: &mut History, entry: &Entry, [new, old]: [&SchemaSet; 2], takes_all: bool) {
        let Some(version) = &entry.version else { return };
        let mut before = versions_in(new, entry);
        before.retain(|(number, ..)| *number < version.number);
        if before.first().is_none_or(|(_, key, _)| old.entries.contains_key(*key)) {
            versions_in(old, entry).iter().take(1).for_each(|(.., latest)| history.add(&latest.schema));
        }
        before.iter().take(if takes_all { usize::MAX } else { 1 }).for_each(|(.., one)| history.add(&one.schema));
    }

    fn report_omissions(&mut self, old: &SchemaSet, lost: &[(&Key, &Entry)]) {
        let mut fail = |label: &str, why: String| {
            self.unchecked.push(SchemaReport::failed(label, Verdict::NotChecked, Finding::new("NOT_CHECKED", why)));
        };
        for (file, unread) in &self.new.unread {
            if unread.digest.is_none() || old.unread.get(file).is_none_or(|before| before.digest != unread.digest) {
                fail(
                    &unread.label,
                    format!("it has changed and is not read, since {}; --exclude leaves it out", unread.why),
                );
            }
        }
        for (file, before) in &old.unread {
            if let Some((_, entry)) = self.new.asked().find(|((path, _), _)| path == file) {
                fail(&entry.schema.own.label, format!("{} is not read: {}", before.label, before.why));
            }
        }
        for ((file, _), entry) in lost {
            let label = &entry.schema.own.label;
            match self.new.others.get(file) {
                Some(other) => {
                    fail(other, format!("{label} is a schema, and this file holds none; --exclude leaves it out"));
                }
                None if self.new.unread.contains_key(file) => {}
                None => self.reporter.warn(&format!("{label} is removed, and is not compared")),
            }
        }
    }

    /// Returns the histories, and the reports of the changed files that could not be checked.
    pub fn finish(self) -> (Vec<History>, Vec<SchemaReport>) {
        (self.histories.into_values().collect(), self.unchecked)
    }
}
