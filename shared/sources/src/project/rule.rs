//! One `[[subjects]]` rule of `registrar.toml`.

use super::{Glob, LevelName, Names};
use crate::settings::{LanguageName, LintExemptions, PolicyName};
use crate::versions::FileVersion;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::path::Path;
use toml::Spanned;

const PLACEHOLDERS: [&str; 6] = ["path", "stem", "folder", "record", "name", "major"];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct SubjectRule {
    pub(crate) files: Glob,
    /// Whether the files are the ordered versions of their subjects.
    #[serde(default)]
    pub(crate) versions: bool,
    /// All subjects of the file. These are no templates, and no import path is added.
    #[serde(default)]
    pub(super) subjects: Vec<String>,
    pub(super) inline: Option<bool>,
    #[serde(rename = "type")]
    pub(super) language: Option<LanguageName>,
    subject: Option<Template>,
    strategy: Option<Strategy>,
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
    pub(super) accept: Vec<crate::accept::Acceptance>,
    #[serde(default, deserialize_with = "super::contract::read_metadata")]
    pub(super) metadata: Option<Map<String, Value>>,
    #[serde(default, deserialize_with = "super::contract::read_rules")]
    pub(super) rules: Option<Map<String, Value>>,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Strategy {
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
    fn filled(&self, names: &Names<'_>, version: Option<&FileVersion>) -> Result<String, String> {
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
            text = text.replace(&format!("{{{name}}}"), &value.ok_or_else(|| format!("it has no {{{name}}}"))?);
        }
        Ok(text)
    }
}

impl SubjectRule {
    /// Returns whether it names subjects, and has not only settings.
    pub(crate) fn gives_subjects(&self) -> bool {
        !self.subjects.is_empty() || self.templates().is_ok_and(|templates| !templates.is_empty())
    }

    /// For a version, `names.path` is the path without the number and the extension.
    pub(super) fn name_subjects(
        &self,
        names: &Names<'_>,
        version: Option<&FileVersion>,
    ) -> Result<Vec<String>, String> {
        let mut subjects = self.subjects.clone();
        for template in self.templates()? {
            subjects.push(template.filled(names, version)?);
        }
        if subjects.is_empty() && version.is_some() {
            subjects.push(names.path.to_owned());
        }
        Ok(subjects)
    }

    /// Returns no templates if the rule has only settings.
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
            (Some(_), ..) => return Err("has a subject, and also a strategy or a topic"),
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
