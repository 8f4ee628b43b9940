//! `Step`: what a push does with one file and subject, as the comparison with the registry has shown it.

use super::status::FoundVersion;
use crate::project::config::settings::Settings;
use crate::review::{Finding, GroupedWarnings, ReferringText, SchemaReport, SchemaResult};
use registrar_api::SchemaReference;
use registrar_explain::assess::RegistryRules;
use registrar_explain::exposure::SubjectUse;
use registrar_model::{Level, Policy, Subject};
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
pub struct Step {
    pub(super) node: usize,
    pub(super) subject: String,
    pub(super) file: String,
    /// The file's settings, with the metadata and rules that are sent to this subject.
    pub(super) settings: Settings,
    /// Whether the subject carries records, as far as the project shows.
    pub(super) subject_use: SubjectUse,
    /// The form in which the file keeps the references of the latest version, if it has their types inside.
    pub(super) referring: Option<ReferringText>,
    /// The subject that the registry really writes to, if `subject` is an alias.
    pub(super) alias_of: Option<Subject>,
    /// What the push does with the schema.
    pub action: Action,
    /// The compatibility level that this step sets on the subject, if it must change.
    pub(super) level: Option<Level>,
    /// The JSON Schema compatibility policy that this step sets on the subject, if it must change.
    pub(super) policy: Option<Policy>,
    /// The owner that the push gives the subject, if another one or none is in force.
    pub(super) owner: Option<String>,
    /// The subject's latest version before the push, or `None` if it had no version.
    pub(super) before: Option<LatestBefore>,
    pub(super) purpose: Purpose,
    /// Whether the subject's level, or the one that the project wants, compares all versions.
    pub(super) is_transitive: bool,
    /// The metadata and rules of the subject's configuration and latest version, and those that a new version gets.
    pub(super) registry_rules: Option<Box<RegistryRules>>,
    /// The version that the file has in the registry, once that is known.
    pub(super) found: Option<FoundVersion>,
    /// Phrases for what the registry has accepted with an unchanged file but not stored, such as "the metadata".
    pub(super) dropped: Vec<String>,
    pub(super) report: SchemaReport,
}

/// The latest version of a subject before a push.
pub(super) struct LatestBefore {
    pub(super) number: u32,
    pub(super) references: Vec<SchemaReference<'static>>,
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

impl Step {
    pub(super) fn new(node: usize, subject: &str, file: &str, settings: Settings, subject_use: SubjectUse) -> Self {
        Self {
            node,
            subject: subject.to_owned(),
            file: file.to_owned(),
            settings,
            subject_use,
            referring: None,
            alias_of: None,
            action: Action::Create,
            level: None,
            policy: None,
            owner: None,
            before: None,
            purpose: Purpose::Edit,
            is_transitive: false,
            registry_rules: None,
            found: None,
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

    /// Returns whether this step is planned to register a new version.
    pub(super) fn adds_version(&self) -> bool {
        matches!(self.action, Action::Create | Action::Update)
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
        if self.restores().is_some() {
            self.purpose = Purpose::Edit;
        }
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

    pub(super) fn setting_names(&self) -> impl Iterator<Item = String> {
        let level = self.level.map(|level| format!("level {}", level.name()));
        let policy = self.policy.map(|policy| format!("policy {}", policy.name()));
        let owner = self.owner.as_ref().map(|owner| format!("owner {owner}"));
        [level, policy, owner].into_iter().flatten()
    }

    /// Returns the compatibility level and policy that the push must set on the subject, as the body of that request.
    pub(super) fn config(&self) -> Map<String, Value> {
        let options = [
            ("compatibility", self.level.map(Level::name)),
            ("compatibilityPolicy", self.policy.map(Policy::name)),
            ("owner", self.owner.as_deref()),
        ];
        options.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?.into()))).collect()
    }

    /// Returns whether this step of a push is planned to write a version or a setting to the registry.
    pub fn is_change(&self) -> bool {
        self.action != Action::Refused && (self.adds_version() || self.setting_names().next().is_some())
    }
}
