//! Reads and writes a `registrar.toml` as `pull` creates it. `init` takes over the rules of such a file.

use super::toml_text::{self, RuleText};
use glob::Pattern;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use toml_edit::visit_mut::VisitMut;
use toml_edit::{DocumentMut, Formatted, Value};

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

/// Writes each string of a document again, and leaves its layout and comments as they are.
struct Requoting;

impl VisitMut for Requoting {
    fn visit_string_mut(&mut self, written: &mut Formatted<String>) {
        if let Value::String(mut requoted) = toml_text::string(written.value()) {
            requoted.decor_mut().clone_from(written.decor());
            *written = requoted;
        }
    }
}

/// Returns a TOML text with its strings escaped as this release writes them. Releases up to 0.11.0 escaped them as JSON
/// does, which differs for some control characters.
fn with_our_quoting(text: &str) -> Option<String> {
    let mut document: DocumentMut = text.parse().ok()?;
    Requoting.visit_document_mut(&mut document);
    Some(document.to_string())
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
        (is_anchored && rules.to_text() == with_our_quoting(text)?).then_some(rules)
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
        let mut text = String::new();
        for (files, subjects) in &self.subjects {
            text.push('\n');
            text += &RuleText::new(files).with("subjects", toml_text::list(subjects)).into_text();
        }
        text
    }

    pub(crate) fn to_text(&self) -> String {
        let exclude = if self.exclude.is_empty() {
            String::new()
        } else {
            toml_text::line("exclude", toml_text::list(&self.exclude))
        };
        format!("# These rules keep the pulled files on their subjects.\n{exclude}{}", self.subject_tables())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A file as releases up to 0.11.0 write it.
    const RELEASED: &str = r#"# These rules keep the pulled files on their subjects.
exclude = ["//confluent/meta.proto","//google/type/date.proto"]

[[subjects]]
files = "//a[*].avsc"
subjects = ["a*",":.shop:b"]

[[subjects]]
files = "//q\"_'ü.json"
subjects = ["q\"\\'ü\u001b\n"]
"#;

    #[test]
    fn the_file_of_an_earlier_release_is_recognized_and_written_alike() {
        let rules = PulledRules::parse(RELEASED).unwrap();
        assert_eq!(rules.to_text(), RELEASED.replace("001b", "001B"));
    }

    #[test]
    fn an_edited_file_is_not_taken_for_that_of_a_pull() {
        for (part, edited) in
            [("exclude", "# ours\nexclude"), ("b\"]", "b\"] # ours"), ("b\"]", "b\"]\nnormalize = true"), ("//a", "a")]
        {
            assert!(PulledRules::parse(&RELEASED.replace(part, edited)).is_none(), "{edited}");
        }
    }

    #[test]
    fn any_subject_is_read_back_as_it_was_written() {
        const LETTERS: [char; 12] = ['a', '"', '\'', '\\', '\n', '\t', '\u{7f}', '\0', '#', ']', 'ü', '\u{1f600}'];
        let mut random = fastrand::Rng::with_seed(1);
        for _ in 0..300 {
            let subject: String = (0..random.usize(1..8)).map(|_| LETTERS[random.usize(..LETTERS.len())]).collect();
            let mut rules = PulledRules::default();
            rules.add_file(&subject, vec![subject.clone()]);

            let read = PulledRules::parse(&rules.to_text()).unwrap_or_else(|| panic!("{subject:?}"));
            assert_eq!(read.subjects, rules.subjects);
        }
    }
}
