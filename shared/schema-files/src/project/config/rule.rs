//! One `[[subjects]]` rule of `registrar.toml`.

use super::settings::{LanguageName, LintExemptions, OwnerName, PolicyName};
use super::{Glob, LevelName, Names};
use crate::files::input::Syntax;
use crate::files::text::SchemaText;
use crate::project::versions::FileVersion;
use registrar_model::SchemaType;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::path::{Path, PathBuf};
use toml::Spanned;

const PLACEHOLDERS: [&str; 6] = ["path", "stem", "folder", "record", "name", "major"];

/// Why a `[[subjects]]` rule cannot name the subjects of a schema.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum NamingError {
    /// The schema has no value for this placeholder, as a JSON Schema without a `title` has none for `{record}`.
    #[error("it has no {{{0}}}")]
    NoValue(&'static str),
    /// The rule's keys contradict each other.
    #[error("{0}")]
    Contradiction(&'static str),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct SubjectRule {
    pub(super) files: Spanned<RuleFiles>,
    /// Whether matching files that differ only in a number, such as `1.0.0.yaml` and `1.1.0.yaml`, are successive
    /// versions of one subject.
    #[serde(default)]
    pub(crate) versions: bool,
    /// The complete list of the file's subjects. They are literal names without placeholders, and the file does not
    /// also get its import path as a subject.
    #[serde(default)]
    pub(super) subjects: Vec<String>,
    /// Whether the files are copies of another team's schemas, like those under `include`.
    #[serde(default)]
    pub(super) copy: bool,
    pub(super) pulled_level: Option<LevelName>,
    pub(super) pulled_policy: Option<PolicyName>,
    #[serde(default)]
    pub(super) pulled_references: Vec<String>,
    pub(super) owner: Option<OwnerName>,
    pub(super) inline: Option<bool>,
    #[serde(rename = "type")]
    pub(super) language: Option<LanguageName>,
    subject: Option<Template>,
    pub(super) strategy: Option<Strategy>,
    topic: Option<Template>,
    #[serde(default)]
    topics: Vec<Template>,
    #[serde(default)]
    key: bool,
    pub(super) level: Option<Spanned<LevelName>>,
    pub(super) policy: Option<Spanned<PolicyName>>,
    #[serde(default)]
    pub(super) lint: LintExemptions,
    pub(super) normalize: Option<bool>,
    #[serde(default)]
    pub(super) accept: Vec<crate::project::config::accept::Acceptance>,
    #[serde(default, deserialize_with = "super::contract::read_metadata")]
    pub(super) metadata: Option<Map<String, Value>>,
    #[serde(default, deserialize_with = "super::contract::read_rules")]
    pub(super) rules: Option<Map<String, Value>>,
    /// The metadata and rules of single subjects of the list `subjects`, if they differ between those.
    #[serde(default)]
    pub(super) contracts: std::collections::BTreeMap<String, super::contract::ContractTables>,
}

/// The value of the key `files` in a `[[subjects]]` rule: a glob pattern, optionally followed by `#TYPE` to select one
/// Avro type.
#[derive(Deserialize)]
#[serde(try_from = "String")]
pub(super) struct RuleFiles {
    pub(super) written: String,
    pub(super) glob: Glob,
    pub(super) type_name: Option<String>,
}

impl TryFrom<String> for RuleFiles {
    type Error = String;

    fn try_from(written: String) -> Result<Self, String> {
        // A `#` may also be a part of a file's name.
        let is_file = |text: &str| Syntax::of(Path::new(text)).is_some();
        let (pattern, type_name) = match written.rsplit_once('#') {
            Some((file, name)) if is_file(file) && !is_file(name) && !name.contains('/') => {
                (file, Some(name.to_owned()))
            }
            _ => (written.as_str(), None),
        };
        Ok(Self { glob: pattern.to_owned().try_into()?, type_name, written })
    }
}

/// What a `[[subjects]]` rule is matched against: a whole file, or an Avro type in a file.
#[derive(Clone, Copy)]
pub(crate) struct RuleTarget<'a> {
    pub(super) file: &'a Path,
    pub(super) type_name: Option<&'a str>,
}

impl<'a> From<&'a Path> for RuleTarget<'a> {
    fn from(file: &'a Path) -> Self {
        Self { file, type_name: None }
    }
}

impl<'a> From<&'a PathBuf> for RuleTarget<'a> {
    fn from(file: &'a PathBuf) -> Self {
        file.as_path().into()
    }
}

impl<'a> From<&'a SchemaText> for RuleTarget<'a> {
    fn from(schema: &'a SchemaText) -> Self {
        let type_name = if schema.schema_type == SchemaType::Avro { schema.links.defined.first() } else { None };
        Self { file: schema.path(), type_name: type_name.map(String::as_str) }
    }
}

/// Returns whether `given`, the `TYPE` of `FILE#TYPE`, names the type `full`. The namespace may be left out, so `Order`
/// names `com.shop.Order`.
pub(crate) fn is_name_of(given: &str, full: &str) -> bool {
    full.strip_suffix(given).is_some_and(|namespace| namespace.is_empty() || namespace.ends_with('.'))
}

/// Returns the keys and values with which a `[[subjects]]` rule gives exactly these subjects. It uses `topics` if
/// possible, so `orders-value` gives `topics = ["orders"]`.
pub(crate) fn naming_keys(subjects: &[String]) -> Vec<(&'static str, Value)> {
    let topics_of = |ending: &str| -> Option<Vec<&str>> {
        let is_topic = |topic: &&str| !topic.is_empty() && !topic.contains(['{', '}']);
        subjects.iter().map(|subject| subject.strip_suffix(ending).filter(is_topic)).collect()
    };
    match (topics_of("-value"), topics_of("-key"), subjects) {
        (Some(topics), ..) => vec![("topics", topics.into())],
        (_, Some(topics), _) => vec![("topics", topics.into()), ("key", true.into())],
        (_, _, [only]) if !only.contains(['{', '}']) => vec![("subject", only.as_str().into())],
        _ => vec![("subjects", subjects.into())],
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Strategy {
    #[serde(alias = "TopicNameStrategy")]
    Topic,
    #[serde(alias = "RecordNameStrategy")]
    Record,
    #[serde(alias = "TopicRecordNameStrategy")]
    TopicRecord,
}

#[derive(Deserialize)]
#[serde(try_from = "String")]
pub(super) struct Template(String);

impl TryFrom<String> for Template {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let rest = PLACEHOLDERS.iter().fold(text.clone(), |rest, name| rest.replace(&format!("{{{name}}}"), "x"));
        if rest.is_empty() || rest.contains(['{', '}']) {
            return Err(format!("a template is a name with the placeholders {{{}}}", PLACEHOLDERS.join("}, {")));
        }
        Ok(Self(text))
    }
}

impl Template {
    fn filled(&self, names: &Names<'_>, version: Option<&FileVersion>) -> Result<String, NamingError> {
        let path = Path::new(names.path);
        let part = |part: Option<&std::ffi::OsStr>| part.map(|part| part.to_string_lossy().into_owned());
        let mut text = self.0.clone();
        for name in PLACEHOLDERS.into_iter().filter(|name| self.0.contains(&format!("{{{name}}}"))) {
            let value = match name {
                "path" => Some(names.path.to_owned()),
                "major" => version.and_then(FileVersion::major).map(|major| major.to_string()),
                "stem" if version.is_some() => part(path.file_name()),
                "folder" if version.is_some_and(|version| version.is_folder) => part(path.file_name()),
                "stem" => part(path.file_stem()),
                "folder" => part(path.parent().and_then(Path::file_name)),
                "record" => (names.record)(),
                _ => (names.record)().and_then(|full| full.rsplit('.').next().map(str::to_owned)),
            };
            text = text.replace(&format!("{{{name}}}"), &value.ok_or(NamingError::NoValue(name))?);
        }
        Ok(text)
    }
}

impl SubjectRule {
    pub(super) fn files(&self) -> &RuleFiles {
        self.files.get_ref()
    }

    /// Returns whether a target meets this rule's conditions besides the path: the `#TYPE` of `files`, and a version
    /// number if the rule has `versions`.
    pub(super) fn covers(&self, target: RuleTarget<'_>) -> bool {
        let is_target = |given: &str| target.type_name.is_some_and(|full| is_name_of(given, full));
        self.files().type_name.as_deref().is_none_or(is_target)
            && (!self.versions || FileVersion::parse(target.file).is_some())
    }

    pub(super) fn topics(&self) -> impl Iterator<Item = &str> {
        self.topic.iter().chain(&self.topics).map(|topic| topic.0.as_str())
    }

    /// Returns whether this rule and `other` both list topics, and derive subjects from them in the same way: with the
    /// same `key` and `strategy`.
    pub(super) fn treats_topics_like(&self, other: &Self) -> bool {
        let way = |rule: &Self| (rule.key, rule.strategy.unwrap_or(Strategy::Topic));
        self.topics().next().is_some() && other.topics().next().is_some() && way(self) == way(other)
    }

    pub(super) fn has_key_without_topic(&self) -> bool {
        self.key && !self.gives_subjects()
    }

    /// Returns whether this rule names subjects for its files, rather than only giving them settings such as a level.
    pub(crate) fn gives_subjects(&self) -> bool {
        !self.subjects.is_empty() || self.templates().is_ok_and(|templates| !templates.is_empty())
    }

    /// Returns the subjects that this rule gives a file, with `names` filled into its templates. For a numbered
    /// version, `names.path` is the path without the number and the extension.
    pub(super) fn name_subjects(
        &self,
        names: &Names<'_>,
        version: Option<&FileVersion>,
    ) -> Result<Vec<String>, NamingError> {
        let mut subjects = self.subjects.clone();
        for template in self.templates().map_err(NamingError::Contradiction)? {
            subjects.push(template.filled(names, version)?);
        }
        if subjects.is_empty() && version.is_some() {
            subjects.push(names.path.to_owned());
        }
        Ok(subjects)
    }

    /// Returns the templates of subject names that the rule's `subject`, `strategy` and topics give. There are none if
    /// the rule has only settings or a list `subjects`. Fails if these keys contradict each other.
    pub(super) fn templates(&self) -> Result<Vec<Template>, &'static str> {
        let topics: Vec<_> = self.topic.iter().chain(&self.topics).collect();
        if !self.subjects.is_empty() && (self.subject.is_some() || self.strategy.is_some() || !topics.is_empty()) {
            return Err("has a list of subjects, and also a subject, a strategy or a topic");
        }
        if self.subjects.iter().any(String::is_empty) {
            return Err("has an empty subject");
        }
        let ending = match (&self.subject, self.strategy, topics.is_empty()) {
            (subject, None, true) => return Ok(subject.iter().map(|one| Template(one.0.clone())).collect()),
            (Some(_), ..) => {
                return Err("has a subject, and also a strategy or a topic; for several, give a list `subjects` alone");
            }
            (None, Some(Strategy::Record), true) => return Ok(vec![Template("{record}".to_owned())]),
            (None, Some(Strategy::Record), false) => return Err("has a topic, which the strategy record does not use"),
            (None, Some(_), true) => return Err("needs a topic for its strategy"),
            (None, Some(Strategy::TopicRecord), false) => "{record}",
            (None, _, false) if self.key => "key",
            (None, _, false) => "value",
        };
        Ok(topics.iter().map(|topic| Template(format!("{}-{ending}", topic.0))).collect())
    }
}
