//! New schemas with their earlier versions.

use super::pairing::pair;
use super::report::{Finding, SchemaReport};
use crate::git::Repository;
use crate::search::{Entry, Key, SchemaSet, Search};
use crate::text::LinkedSchema;
use crate::tree::real_path;
use registrar_client::Failure;
use registrar_model::Level;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::PathBuf;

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
}

/// The histories of a set of schemas, to which earlier sets are added, the newest first.
pub struct Comparison {
    new: SchemaSet,
    histories: BTreeMap<Key, History>,
    /// Whether all earlier versions count at any level.
    is_deep: bool,
    has_earlier: bool,
    unchecked: Vec<SchemaReport>,
    note: fn(&str),
}

impl History {
    /// Returns the history of a schema without a configured level.
    pub fn new(new: LinkedSchema, earlier: Vec<LinkedSchema>) -> Self {
        Self { new, earlier: earlier.into(), level: None, is_unchanged: false }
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
    pub fn new(new: SchemaSet, level: Option<Level>, is_deep: bool, note: fn(&str)) -> Self {
        let alone =
            |entry: &Entry| History { level: level.or(entry.level), ..History::new(entry.schema.clone(), Vec::new()) };
        let histories = new.asked().map(|(key, entry)| (key.clone(), alone(entry))).collect();
        Self { new, histories, is_deep, has_earlier: false, unchecked: Vec::new(), note }
    }

    /// Adds a set that the user names.
    pub fn against(&mut self, mut old: SchemaSet) -> Result<(), Failure> {
        self.new.check_comparable(&old)?;
        for set in [&mut self.new, &mut old] {
            set.entries.retain(|_, entry| !entry.is_beside);
        }
        self.add(&old);
        Ok(())
    }

    /// Adds a revision, and its history if that counts. The new set must be what [`SchemaSet::absorb`] has made of `paths`.
    pub fn against_git(&mut self, search: &Search, revision: &str, paths: &[PathBuf]) -> Result<(), Failure> {
        let real = paths.iter().map(|path| real_path(path)).collect::<Result<Vec<_>, _>>()?;
        let repository = Repository::around(real.first().ok_or("there is no path")?)?;
        if let Some(path) = real.iter().find(|path| !path.starts_with(&repository.top)) {
            return Err(format!("{} is outside the repository {}", path.display(), repository.top.display()).into());
        }
        let mut old = search.all_at(&repository, revision, paths)?;
        if self.histories.keys().any(|key| !old.entries.contains_key(key)) {
            search.add_vanished(&repository, revision, &mut old)?;
        }
        self.add(&old);
        for history in self.histories.values_mut() {
            history.is_unchanged = history.earlier.len() == 1 && history.earlier[0].has_texts_of(&history.new);
        }
        if self.is_deep || self.histories.values().any(History::is_transitive) {
            // The history of a moved file goes on at its old place.
            let moved = self.histories.values().flat_map(|history| &history.earlier).map(|old| old.own.path());
            let moved: BTreeSet<_> = moved.filter(|file| !real.iter().any(|path| file.starts_with(path))).collect();
            let paths: Vec<_> = moved.into_iter().map(PathBuf::from).chain(paths.iter().cloned()).collect();
            for commit in repository.history(revision, &real)? {
                self.add(&search.all_at(&repository, &commit, &paths)?);
            }
        }
        // An old commit cannot be repaired, and no registry has accepted its invalid schema.
        let warn = |failure: &Failure| (self.note)(&format!("warning: left out: {failure}"));
        for history in self.histories.values_mut().filter(|one| self.is_deep || one.is_transitive()) {
            history.earlier.retain(|old| old.parsed().inspect_err(warn).is_ok());
        }
        Ok(())
    }

    fn add(&mut self, old: &SchemaSet) {
        let is_nearest = !std::mem::replace(&mut self.has_earlier, true);
        let pairs = pair(&self.new, old, is_nearest);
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
            self.unchecked.push(SchemaReport::failed(label, "not checked", Finding::new("NOT_CHECKED", why)));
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
                None => (self.note)(&format!("warning: {label} is removed, and is not compared")),
            }
        }
    }

    /// Returns the histories, and the reports of the changed files that could not be checked.
    pub fn finish(self) -> (Vec<History>, Vec<SchemaReport>) {
        (self.histories.into_values().collect(), self.unchecked)
    }
}
