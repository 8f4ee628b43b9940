//! Reads and writes a `registrar.toml` as `pull` creates it. `init` takes over the rules of such a file.

use glob::Pattern;
use serde::Deserialize;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// The content of a `registrar.toml` that `pull` writes: exclusions, and the subjects of each pulled file. Each pattern
/// begins with `//`, so that it matches only from the folder of that file.
#[derive(Default)]
pub(crate) struct PulledRules {
    /// The `exclude` patterns for the files of built-in Protobuf imports, which must get no subject.
    pub(crate) exclude: BTreeSet<String>,
    subjects: BTreeMap<String, Vec<String>>,
}

#[derive(Deserialize)]
struct RulesFile {
    #[serde(default)]
    exclude: BTreeSet<String>,
    subjects: Vec<Rule>,
}

#[derive(Deserialize)]
struct Rule {
    files: String,
    subjects: Vec<String>,
}

fn pattern_of(file: &str) -> String {
    format!("//{}", Pattern::escape(file))
}

impl PulledRules {
    /// Parses a `registrar.toml` that is exactly as `pull` writes it. Returns `None` for any other text, because
    /// rewriting an edited file would lose the edits.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let file: RulesFile = toml::from_str(text).ok()?;
        let subjects = file.subjects.into_iter().map(|rule| (rule.files, rule.subjects)).collect();
        let rules = Self { exclude: file.exclude, subjects };
        let is_anchored = rules.exclude.iter().chain(rules.subjects.keys()).all(|pattern| pattern.starts_with("//"));
        (is_anchored && rules.to_text() == text).then_some(rules)
    }

    /// Gives `subjects` to the file at `path`. A file without subjects is excluded instead.
    pub(crate) fn add_file(&mut self, path: &str, subjects: Vec<String>) {
        if subjects.is_empty() {
            self.exclude.insert(pattern_of(path));
        } else {
            self.subjects.insert(pattern_of(path), subjects);
        }
    }

    /// Adds the rules and exclusions of `other`, whose patterns are relative to `folder`. That folder is a path
    /// relative to this `registrar.toml`, or `.`.
    pub(crate) fn merge(&mut self, other: Self, folder: &str) {
        let prefix = if folder == "." { "//".to_owned() } else { format!("//{}/", Pattern::escape(folder)) };
        self.exclude.extend(other.exclude.iter().map(|pattern| pattern.replacen("//", &prefix, 1)));
        for (pattern, mut subjects) in other.subjects {
            let known = self.subjects.entry(pattern.replacen("//", &prefix, 1)).or_default();
            subjects.retain(|subject| !known.contains(subject));
            known.extend(subjects);
        }
    }

    /// Moves the subjects that these rules give the file at the path `from` to the file at the path `to`.
    pub(crate) fn move_subjects(&mut self, from: &str, to: &str) {
        if let Some(subjects) = self.subjects.remove(&pattern_of(from)) {
            self.subjects.entry(pattern_of(to)).or_default().extend(subjects);
        }
    }

    pub(crate) fn subject_tables(&self) -> String {
        let table =
            |(files, subjects)| format!("\n[[subjects]]\nfiles = {}\nsubjects = {}\n", json!(files), json!(subjects));
        self.subjects.iter().map(table).collect::<Vec<_>>().concat()
    }

    pub(crate) fn to_text(&self) -> String {
        let exclude =
            if self.exclude.is_empty() { String::new() } else { format!("exclude = {}\n", json!(self.exclude)) };
        format!("# These rules keep the pulled files on their subjects.\n{exclude}{}", self.subject_tables())
    }
}
