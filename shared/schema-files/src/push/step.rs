//! `Step`: what a push does with one file and subject, and the lines that report it.

use super::status::FoundVersion;
use crate::review::{Finding, GroupedWarnings, RegistryRules, SchemaReport, SchemaResult, Style, explained_lines};
use registrar_client::Failure;
use registrar_model::Subject;
use registrar_text::printable_line;
use serde::Serialize;
use serde_json::{Map, Value};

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
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
#[allow(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Step {
    #[serde(skip)]
    pub(super) unit: usize,
    pub(super) subject: String,
    pub(super) file: String,
    /// The subject that the registry really writes to, if `subject` is an alias.
    #[serde(skip)]
    pub(super) alias_of: Option<Subject>,
    /// What the push does with the schema.
    pub action: Action,
    /// The compatibility level that this step sets on the subject, if it must change.
    pub(super) level: Option<&'static str>,
    /// The JSON Schema compatibility policy that this step sets on the subject, if it must change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) policy: Option<&'static str>,
    /// The reason in the `accept` entry by which this version is forced past the compatibility level or a content rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) accepted: Option<String>,
    #[serde(skip)]
    pub(super) forced_past: ForcedPast,
    /// For a revert, the number of the older version whose text this step registers again as the latest.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) restores: Option<u32>,
    /// The reason of the `accept` entry that approves the return to an older version's text.
    #[serde(skip)]
    pub(super) revert_reason: Option<String>,
    /// Whether the registration is forced because the file starts a new major version, which may break compatibility.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) permitted_break: bool,
    /// Whether the file is forced only because a transitive level would compare it with earlier major versions.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(super) skips_earlier_majors: bool,
    /// An existing version that differs from the file only in spelling, as a producer's serializer registers it.
    #[serde(skip)]
    pub(super) equivalent: Option<FoundVersion>,
    /// The version number that the request must name, so that an inlined Avro schema becomes a new version.
    #[serde(skip)]
    pub(super) explicit_version: Option<u32>,
    /// Whether a lookup finds the file's version only without normalizing, although the push would normalize it.
    #[serde(skip)]
    pub(super) is_unnormalized: bool,
    /// Whether the subject's latest version before the push has references.
    #[serde(skip)]
    pub(super) had_references: bool,
    /// The types and documents that the subject's latest version takes from references, and that the file has inside.
    #[serde(skip)]
    pub(super) embedded_references: Vec<String>,
    /// Whether the subject's latest version before the push has data contract rules.
    #[serde(skip)]
    pub(super) had_rules: bool,
    /// The metadata and rules of the subject's configuration and latest version, and those that a new version gets.
    #[serde(skip)]
    pub(super) registry_rules: Option<Box<RegistryRules>>,
    /// The fields that the new version starts to encrypt. Once `is_read_back` is set, only those remain that the stored
    /// rules really encrypt.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) newly_encrypted: Vec<String>,
    #[serde(skip)]
    pub(super) is_read_back: bool,
    #[serde(skip)]
    pub(super) read_back_error: Option<Failure>,
    /// Phrases for the parts of this step that the registry has accepted but not stored, such as "the metadata".
    #[serde(skip)]
    pub(super) dropped: Vec<String>,
    /// The name of an encryption rule that the project has for this schema, but that the registry has not stored.
    #[serde(skip)]
    pub(super) dropped_encryption: Option<String>,
    /// The warnings that the registry has returned for the dry run of this step.
    #[serde(skip)]
    pub(super) expected_warnings: Vec<String>,
    /// The number of the subject's latest version before the push, or `None` if it had no version.
    pub(super) latest: Option<u32>,
    pub(super) version: Option<u32>,
    pub(super) id: Option<u32>,
    #[serde(rename = "written")]
    pub(super) is_written: bool,
    #[serde(rename = "levelWritten")]
    pub(super) is_level_written: bool,
    #[serde(flatten, serialize_with = "SchemaReport::serialize_findings")]
    pub(super) report: SchemaReport,
}

/// The check that a forced registration overrides: the compatibility level, or a content rule.
#[derive(Clone, Copy, PartialEq, Eq, strum::Display)]
pub(super) enum ForcedPast {
    #[strum(serialize = "incompatible")]
    Level,
    #[strum(serialize = "against a content rule")]
    ContentRule,
}

impl Step {
    pub(super) fn new(unit: usize, subject: &str, file: &str) -> Self {
        Self {
            unit,
            subject: subject.to_owned(),
            file: file.to_owned(),
            alias_of: None,
            action: Action::Create,
            level: None,
            policy: None,
            accepted: None,
            forced_past: ForcedPast::Level,
            restores: None,
            revert_reason: None,
            permitted_break: false,
            skips_earlier_majors: false,
            equivalent: None,
            explicit_version: None,
            is_unnormalized: false,
            had_references: false,
            embedded_references: Vec::new(),
            had_rules: false,
            registry_rules: None,
            newly_encrypted: Vec::new(),
            is_read_back: false,
            read_back_error: None,
            dropped: Vec::new(),
            dropped_encryption: None,
            expected_warnings: Vec::new(),
            latest: None,
            version: None,
            id: None,
            is_written: false,
            is_level_written: false,
            report: SchemaReport::default(),
        }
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
        !self.is_forced() && self.restores.is_none() && self.equivalent.is_none()
    }

    /// Returns whether the registry has failed to store an encryption rule of this step. No further push can mend that.
    pub fn has_dropped_encryption(&self) -> bool {
        self.dropped_encryption.is_some()
    }

    pub(super) fn is_forced(&self) -> bool {
        self.accepted.is_some() || self.permitted_break || self.skips_earlier_majors
    }

    /// Returns whether this step is planned to register a new version.
    pub(super) fn adds_version(&self) -> bool {
        matches!(self.action, Action::Create | Action::Update)
    }

    fn purpose(&self) -> &'static str {
        if self.permitted_break {
            ", as a break that its version number permits"
        } else if self.skips_earlier_majors {
            ", compared only within its major version"
        } else if self.explicit_version.is_some() {
            ", with its types inline"
        } else if self.equivalent.is_some() {
            ", so that a lookup finds it"
        } else {
            ""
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
        self.accepted = None;
        self.restores = None;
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

    fn settings(&self) -> impl Iterator<Item = String> {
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
        self.action != Action::Refused && (self.adds_version() || self.settings().next().is_some())
    }

    /// Returns the step's lines in the printed plan: one for each thing that it does, followed by its findings. There
    /// are none for an unchanged file without findings or new settings.
    pub fn planned(&self, style: Style) -> Vec<String> {
        let Self { subject, file, .. } = self;
        let action = self.describe_action(style);
        let settings = if self.is_change() { self.settings().collect() } else { Vec::new() };
        let settings = settings.into_iter().map(|setting| format!("set the {setting}"));
        let restores = self.restores.map(|version| format!("the text of version {version} becomes the latest again"));
        let accepted = self.accepted.as_ref().map(|reason| format!("{}, and accepted: {reason}", self.forced_past));

        // GitHub would obey the name of a subject that starts with `::`.
        let prefix = if style == Style::Github { "subject " } else { "" };
        let headings = settings
            .chain(action)
            .chain(restores)
            .chain(accepted)
            .map(|line| printable_line(&format!("{prefix}{subject}: {line}")).into_owned());

        let approved_revert = self.restores.zip(self.revert_reason.clone()).map(|(version, reason)| Finding {
            reason: Some(reason),
            ..Finding::new("OLDER_VERSION", format!("The file returns to version {version}."))
        });
        headings
            .chain(explained_lines(
                file,
                self.report.all_findings().chain(&approved_revert),
                &self.report.advice,
                style,
            ))
            .collect()
    }

    /// Returns the words for this step's action in the printed plan, such as "create from order.avsc". Returns `None`
    /// for an unchanged file.
    fn describe_action(&self, style: Style) -> Option<String> {
        let Self { subject, file, .. } = self;
        let version = self.version.unwrap_or_default();
        let latest = self.latest.unwrap_or_default();

        let from =
            if style.is_for_person() && file.ends_with(subject) { String::new() } else { format!(" from {file}") };
        match self.action {
            Action::Create => Some(format!("create{from}")),
            Action::Update => Some(format!("update{from}{}", self.purpose())),
            Action::Unchanged => None,
            Action::Older => Some(format!("{file} equals version {version}, but the latest stays {latest}")),
            Action::Refused if from.is_empty() => Some("refused".to_owned()),
            Action::Refused => Some(format!("refused: {file}")),
        }
    }

    /// Returns a line that says which settings and which version this step has written, or `None` if it has written
    /// nothing.
    pub fn written(&self) -> Option<String> {
        let numbers = self.version.zip(self.id).map(|(version, id)| format!("version {version}, id {id}"));
        let version = self.is_written.then(|| numbers.unwrap_or_else(|| "a version".to_owned()));

        let mut parts = if self.is_level_written { self.settings().collect() } else { Vec::new() };
        parts.extend(version);
        (!parts.is_empty())
            .then(|| printable_line(&format!("wrote {}: {}", self.subject, parts.join(", "))).into_owned())
    }
}
