//! New schemas with their earlier versions.

use super::pairing::{FormerKeys, pair};
use super::{Finding, SchemaReport, Verdict};
use crate::search::{Entry, Key, SchemaSet};
use crate::settings::Settings;
use crate::text::LinkedSchema;
use registrar_client::{Error, Reporter};
use registrar_model::{Level, SchemaType};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// A schema with what it is compared with.
pub struct History {
    /// The schema.
    pub new: LinkedSchema,
    /// The oldest first.
    pub earlier: VecDeque<LinkedSchema>,
    /// Whether the revision that it is compared with has it already.
    pub is_unchanged: bool,
    /// What `registrar.toml` says about it.
    pub settings: Settings,
}

/// What the earlier versions are read for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// A check, at this level in place of the configured ones.
    Check(Option<Level>),
    /// The lint rules, which regard all versions.
    Lint,
}

impl Purpose {
    pub(super) fn takes_all(self, history: &History) -> bool {
        match self {
            Self::Check(level) => level.or(history.settings.level).is_some_and(Level::is_transitive),
            Self::Lint => true,
        }
    }

    /// The lint rules of Protobuf judge each file alone.
    pub fn sees_no_change(self, old: &LinkedSchema, new: &LinkedSchema) -> bool {
        if self == Self::Lint && new.own.schema_type == SchemaType::Protobuf {
            old.own.text == new.own.text
        } else {
            old.has_texts_of(new)
        }
    }
}

/// The schemas of a command with their earlier versions.
pub struct Histories {
    /// One for each schema.
    pub all: Vec<History>,
    /// The reports of the changed files that could not be read.
    pub unchecked: Vec<SchemaReport>,
}

/// Pairs the new schemas with sets that the user names, the newest first.
pub fn against_sets(
    new: SchemaSet,
    earlier: Vec<SchemaSet>,
    purpose: Purpose,
    reporter: &'static dyn Reporter,
) -> Result<Histories, Error> {
    let mut comparison = Comparison::new(new, FormerKeys::new(), purpose, reporter);
    for mut old in earlier {
        comparison.new.check_comparable(&old)?;
        for set in [&mut comparison.new, &mut old] {
            set.entries.retain(|_, entry| !entry.is_beside);
        }
        comparison.add(&old);
    }
    Ok(comparison.finish())
}

/// The histories of a set of schemas, to which earlier sets are added, the newest first.
pub(super) struct Comparison {
    pub(super) new: SchemaSet,
    pub(super) histories: BTreeMap<Key, History>,
    pub(super) former: FormerKeys,
    pub(super) purpose: Purpose,
    has_earlier: bool,
    unchecked: Vec<SchemaReport>,
    pub(super) reporter: &'static dyn Reporter,
}

impl History {
    /// Returns the history of a schema without a configured level.
    pub fn new(new: LinkedSchema, earlier: Vec<LinkedSchema>) -> Self {
        Self { new, earlier: earlier.into(), is_unchanged: false, settings: Settings::default() }
    }

    pub(super) fn add(&mut self, old: &LinkedSchema) {
        if !self.earlier.iter().any(|known| known.has_texts_of(old)) {
            self.earlier.push_front(old.clone());
        }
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
    pub(super) fn new(new: SchemaSet, former: FormerKeys, purpose: Purpose, reporter: &'static dyn Reporter) -> Self {
        let alone = |entry: &Entry| History {
            settings: entry.settings.clone(),
            ..History::new(entry.schema.clone(), Vec::new())
        };
        let histories = new.asked().map(|(key, entry)| (key.clone(), alone(entry))).collect();
        Self { new, histories, former, purpose, has_earlier: false, unchecked: Vec::new(), reporter }
    }

    pub(super) fn add(&mut self, old: &SchemaSet) {
        let is_nearest = !std::mem::replace(&mut self.has_earlier, true);
        let pairs = pair(&self.new, old, &self.former, is_nearest);
        for (key, history) in &mut self.histories {
            let takes_all = self.purpose.takes_all(history);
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

    pub(super) fn finish(self) -> Histories {
        Histories { all: self.histories.into_values().collect(), unchecked: self.unchecked }
    }
}
