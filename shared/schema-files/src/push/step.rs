//! `Step`: what a push does with one file and subject, and the lines that report it.

use super::status::FoundVersion;
use crate::project::config::settings::Settings;
use crate::review::{
    Finding, GroupedWarnings, Neighbourhood, Obstacle, ReferringText, RegistryRules, SchemaReport, SchemaResult, Style,
    SubjectState, explained_lines,
};
use registrar_client::Failure;
use registrar_explain::exposure::Exposures;
use registrar_explain::judge::Cleared;
use registrar_model::Subject;
use registrar_text::printable_line;
use serde::{Serialize, Serializer};
use serde_json::{Map, Value};
use std::rc::Rc;

/// What a push does with a schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Action {
    /// The schema becomes the first version of its subject.
    Create,
    /// The schema becomes a new version of an existing subject.
    Update,
    /// The schema needs no new version, usually because it equals the latest one.
    Unchanged,
    /// The schema equals a version before the latest, and the push leaves the subject's versions as they are.
    Older,
    /// The push refuses the schema, and the step's report says why.
    Refused,
}

/// One step in the plan of a push: what happens to one schema under one subject.
pub struct Step {
    pub(super) unit: usize,
    pub(super) subject: String,
    pub(super) file: String,
    /// The file's settings, with the metadata and rules that are sent to this subject.
    pub(super) settings: Settings,
    pub(super) neighbourhood: Neighbourhood,
    /// The form in which the file keeps the references of the latest version, if it has their types inside.
    pub(super) referring: Option<ReferringText>,
    /// The exposed fields that do not refuse the new version, once that is judged.
    pub(super) exposures: Option<Exposures>,
    /// The subject that the registry really writes to, if `subject` is an alias.
    pub(super) alias_of: Option<Subject>,
    /// What the push does with the schema.
    pub action: Action,
    /// The compatibility level that this step sets on the subject, if it must change.
    pub(super) level: Option<&'static str>,
    /// The JSON Schema compatibility policy that this step sets on the subject, if it must change.
    pub(super) policy: Option<&'static str>,
    /// What the registry has for the subject. It is kept only until the step is judged.
    pub(super) state: Option<Rc<SubjectState>>,
    /// The subject's latest version before the push, or `None` if it had no version.
    pub(super) before: Option<LatestBefore>,
    pub(super) purpose: Purpose,
    pub(super) clearance: Clearance,
    /// The metadata and rules of the subject's configuration and latest version, and those that a new version gets.
    pub(super) registry_rules: Option<Box<RegistryRules>>,
    /// The fields that the new version starts to encrypt. After the read-back, only those remain that the stored rules
    /// really encrypt.
    pub(super) newly_encrypted: Vec<String>,
    /// The warnings that the registry has returned for the dry run of this step.
    pub(super) expected_warnings: Vec<String>,
    /// The version that the file has in the registry, once that is known.
    pub(super) found: Option<FoundVersion>,
    pub(super) written: Written,
    pub(super) read_back: ReadBack,
    /// Phrases for the parts of this step that the registry has accepted but not stored, such as "the metadata".
    pub(super) dropped: Vec<String>,
    pub(super) report: SchemaReport,
}

/// The latest version of a subject before a push.
pub(super) struct LatestBefore {
    pub(super) number: u32,
    pub(super) has_references: bool,
    /// The JSON documents that this version takes from references, and that the file has inside.
    pub(super) embedded_documents: Vec<String>,
}

/// Why a step registers its file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    /// The file is new or edited.
    Edit,
    /// The file has the text of this older version, which becomes the latest again.
    Restore(u32),
    /// The file equals this version apart from a producer's spelling, so a lookup of the file finds nothing yet.
    OwnSpelling(FoundVersion),
    /// The Avro file gets its types inline. A registry takes that for a new version only under this number.
    Inline(u32),
}

/// Whether a step may write its version, and why it is forced if it is.
#[derive(Clone)]
pub(super) enum Clearance {
    /// The version has not passed the gate.
    Withheld,
    Plain(Cleared),
    /// The registry would refuse the version for `obstacle`, and an approval with this `reason` forces it.
    Approved {
        cleared: Cleared,
        obstacle: Obstacle,
        reason: String,
    },
    /// The file starts a new major version, and is forced because that may break compatibility.
    NewMajor(Cleared),
    /// The file is forced only because a transitive level would compare it with earlier major versions.
    WithinMajor(Cleared),
}

/// What a step has written so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Written {
    Nothing,
    Settings,
    Version,
    SettingsAndVersion,
}

/// What is known about the rules that the registry has stored for a step.
pub(super) enum ReadBack {
    NotMade,
    /// The stored version has all encryption rules of the project.
    Confirmed,
    /// The stored version lacks the encryption rule of this name.
    LacksEncryption(String),
    Failed(Failure),
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct StepJson<'a> {
    subject: &'a str,
    file: &'a str,
    action: Action,
    level: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    policy: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    accepted: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    restores: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    permitted_break: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    skips_earlier_majors: Option<bool>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    newly_encrypted: &'a [String],
    latest: Option<u32>,
    version: Option<u32>,
    id: Option<u32>,
    written: bool,
    level_written: bool,
    #[serde(flatten, serialize_with = "SchemaReport::serialize_findings")]
    report: &'a SchemaReport,
}

impl Serialize for Step {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let json = StepJson {
            subject: &self.subject,
            file: &self.file,
            action: self.action,
            level: self.level,
            policy: self.policy,
            accepted: if let Clearance::Approved { reason, .. } = &self.clearance { Some(reason) } else { None },
            restores: self.restores(),
            permitted_break: matches!(self.clearance, Clearance::NewMajor(_)).then_some(true),
            skips_earlier_majors: matches!(self.clearance, Clearance::WithinMajor(_)).then_some(true),
            newly_encrypted: &self.newly_encrypted,
            latest: self.latest(),
            version: self.version(),
            id: self.found.map(|found| found.id),
            written: self.written.has_version(),
            level_written: self.written.has_settings(),
            report: &self.report,
        };
        json.serialize(serializer)
    }
}

impl Clearance {
    pub(super) fn cleared(&self) -> Option<Cleared> {
        match self {
            Self::Withheld => None,
            Self::Plain(cleared)
            | Self::Approved { cleared, .. }
            | Self::NewMajor(cleared)
            | Self::WithinMajor(cleared) => Some(*cleared),
        }
    }
}

impl Written {
    pub(super) fn has_version(self) -> bool {
        matches!(self, Self::Version | Self::SettingsAndVersion)
    }

    fn has_settings(self) -> bool {
        matches!(self, Self::Settings | Self::SettingsAndVersion)
    }

    pub(super) fn with_version(self) -> Self {
        if self.has_settings() { Self::SettingsAndVersion } else { Self::Version }
    }

    pub(super) fn without_version(self) -> Self {
        if self.has_settings() { Self::Settings } else { Self::Nothing }
    }
}

impl Step {
    pub(super) fn new(unit: usize, subject: &str, file: &str, settings: Settings) -> Self {
        Self {
            unit,
            subject: subject.to_owned(),
            file: file.to_owned(),
            settings,
            neighbourhood: Neighbourhood::default(),
            referring: None,
            exposures: None,
            alias_of: None,
            action: Action::Create,
            level: None,
            policy: None,
            state: None,
            before: None,
            purpose: Purpose::Edit,
            clearance: Clearance::Withheld,
            registry_rules: None,
            newly_encrypted: Vec::new(),
            expected_warnings: Vec::new(),
            found: None,
            written: Written::Nothing,
            read_back: ReadBack::NotMade,
            dropped: Vec::new(),
            report: SchemaReport::default(),
        }
    }

    /// Returns the number of the subject's latest version before the push, or `None` if it had no version.
    pub(super) fn latest(&self) -> Option<u32> {
        self.before.as_ref().map(|before| before.number)
    }

    /// Returns the number of the file's version in the registry, once that is known.
    pub(super) fn version(&self) -> Option<u32> {
        self.found.map(|found| found.version)
    }

    /// Returns the older version whose text this step makes the latest again, if it does.
    pub(super) fn restores(&self) -> Option<u32> {
        if let Purpose::Restore(version) = self.purpose { Some(version) } else { None }
    }

    /// Returns the existing version that differs from the file only in a producer's spelling, if the step is for one.
    pub(super) fn equivalent(&self) -> Option<FoundVersion> {
        if let Purpose::OwnSpelling(found) = self.purpose { Some(found) } else { None }
    }

    /// Returns whether the request of this step has the member `version`.
    pub(super) fn names_version(&self) -> bool {
        matches!(self.purpose, Purpose::Restore(_) | Purpose::Inline(_))
    }

    /// Returns the subject that the registry really writes to: the step's own, or its target if that is an alias.
    pub(super) fn target(&self) -> Subject {
        self.alias_of.clone().unwrap_or_else(|| Subject::parse(&self.subject))
    }

    /// Returns whether the step is refused, leaves a subject at a newer version than the file's (`Action::Older`), or
    /// has findings or warnings, even approved ones.
    pub fn needs_attention(&self) -> bool {
        matches!(self.action, Action::Refused | Action::Older) || self.report.all_findings().next().is_some()
    }

    /// Returns whether the step is not forced, restores no older text, and has no equivalent version from a producer.
    pub fn is_routine(&self) -> bool {
        !self.is_forced() && matches!(self.purpose, Purpose::Edit | Purpose::Inline(_))
    }

    /// Returns whether the registry has failed to store an encryption rule of this step. No further push can mend that.
    pub fn has_dropped_encryption(&self) -> bool {
        matches!(self.read_back, ReadBack::LacksEncryption(_))
    }

    pub(super) fn is_forced(&self) -> bool {
        self.clearance.cleared().is_some_and(Cleared::is_forced)
    }

    /// Returns whether this step is planned to register a new version.
    pub(super) fn adds_version(&self) -> bool {
        matches!(self.action, Action::Create | Action::Update)
    }

    fn describe_purpose(&self) -> &'static str {
        match (&self.clearance, self.purpose) {
            (Clearance::NewMajor(_), _) => ", as a break that its version number permits",
            (Clearance::WithinMajor(_), _) => ", compared only within its major version",
            (_, Purpose::Inline(_)) => ", with its types inline",
            (_, Purpose::OwnSpelling(_)) => ", so that a lookup finds it",
            (_, Purpose::Edit | Purpose::Restore(_)) => "",
        }
    }

    pub(super) fn refuse(&mut self, report: SchemaReport) {
        self.report = report;
        self.mark_refused();
    }

    pub(super) fn refuse_for(&mut self, finding: Finding) {
        self.refuse(SchemaReport::failed(&self.file, SchemaResult::Refused, finding));
    }

    pub(super) fn mark_refused(&mut self) {
        self.action = Action::Refused;
        self.clearance = Clearance::Withheld;
        if self.restores().is_some() {
            self.purpose = Purpose::Edit;
        }
        self.newly_encrypted.clear();
    }

    /// Returns the first reason for which a registry would refuse this step, and clears the step's report. Without such
    /// a reason, the report stays. Risks that a registry accepts, such as the end of an encryption, do not count.
    pub(super) fn take_refusal(&mut self) -> Option<String> {
        let cause = self.report.findings.iter().find(|finding| finding.hazard.is_none())?.message.clone();
        self.report = SchemaReport::default();
        Some(cause)
    }

    /// Passes on the registry's warnings about this step, except those that repeat a finding of its report.
    pub(super) fn pass_on<'w>(&self, warnings: impl Iterator<Item = &'w str>, printed: &GroupedWarnings) {
        for warning in warnings.filter(|warning| !self.report.is_repeated_by(warning)) {
            printed.add(
                &self.file,
                format!("{}: {warning}", self.file),
                "files",
                format!("get this warning: {warning}"),
            );
        }
    }

    fn setting_names(&self) -> impl Iterator<Item = String> {
        let level = self.level.map(|level| format!("level {level}"));
        level.into_iter().chain(self.policy.map(|policy| format!("policy {policy}")))
    }

    /// Returns the compatibility level and policy that the push must set on the subject, as the body of that request.
    pub(super) fn config(&self) -> Map<String, Value> {
        let options = [("compatibility", self.level), ("compatibilityPolicy", self.policy)];
        options.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?.into()))).collect()
    }

    /// Returns whether this step of a push is planned to write a version or a setting to the registry.
    pub fn is_change(&self) -> bool {
        self.action != Action::Refused && (self.adds_version() || self.setting_names().next().is_some())
    }

    /// Returns the step's lines in the printed plan: one for each thing that it does, followed by its findings. There
    /// are none for an unchanged file without findings or new settings.
    pub fn planned(&self, style: Style) -> Vec<String> {
        let Self { subject, file, .. } = self;
        let action = self.describe_action(style);
        let settings = if self.is_change() { self.setting_names().collect() } else { Vec::new() };
        let settings = settings.into_iter().map(|setting| format!("set the {setting}"));
        let restores = self.restores().map(|version| format!("the text of version {version} becomes the latest again"));
        let accepted = match &self.clearance {
            Clearance::Approved { obstacle, reason, .. } => Some(format!("{obstacle}, and accepted: {reason}")),
            _ => None,
        };

        // GitHub would obey the name of a subject that starts with `::`.
        let prefix = if style == Style::Github { "subject " } else { "" };
        let headings = settings
            .chain(action)
            .chain(restores)
            .chain(accepted)
            .map(|line| printable_line(&format!("{prefix}{subject}: {line}")).into_owned());

        headings.chain(explained_lines(file, self.report.all_findings(), &self.report.advice, style)).collect()
    }

    /// Returns the words for this step's action in the printed plan, such as "create from order.avsc". Returns `None`
    /// for an unchanged file.
    fn describe_action(&self, style: Style) -> Option<String> {
        let Self { subject, file, .. } = self;
        let version = self.version().unwrap_or_default();
        let latest = self.latest().unwrap_or_default();

        let from =
            if style.is_for_person() && file.ends_with(subject) { String::new() } else { format!(" from {file}") };
        match self.action {
            Action::Create => Some(format!("create{from}")),
            Action::Update => Some(format!("update{from}{}", self.describe_purpose())),
            Action::Unchanged => None,
            Action::Older => Some(format!("{file} equals version {version}, but the latest stays {latest}")),
            Action::Refused if from.is_empty() => Some("refused".to_owned()),
            Action::Refused => Some(format!("refused: {file}")),
        }
    }

    /// Returns a line that says which settings and which version this step has written, or `None` if it has written
    /// nothing.
    pub fn written(&self) -> Option<String> {
        let numbers = self.found.map(|FoundVersion { version, id, .. }| format!("version {version}, id {id}"));
        let version = self.written.has_version().then(|| numbers.unwrap_or_else(|| "a version".to_owned()));

        let mut parts = if self.written.has_settings() { self.setting_names().collect() } else { Vec::new() };
        parts.extend(version);
        (!parts.is_empty())
            .then(|| printable_line(&format!("wrote {}: {}", self.subject, parts.join(", "))).into_owned())
    }
}
