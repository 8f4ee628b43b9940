//! `Review`, which checks a new schema's compatibility with its earlier versions, by the code that the registry uses.

use super::approval::Approval;
use super::comparer::Comparer;
use super::hazards::find_file_hazards;
use super::history::History;
use super::losses::find_losses;
use super::{Finding, SchemaReport, SchemaResult};
use crate::LinkedSchema;
use std::path::Path;

use registrar_client::{Failure, Reporter};
use registrar_explain::{
    Advice, AdviceRequest, ApprovedCauses, ExampleSearch, REGISTRY_FLAGS, Rename, SOURCE_FLAGS, SettingPlace,
    SettingSources, UpgradeOrder, Version,
};
use registrar_formats::ProtobufRules;
use registrar_formats::review::{Cause, Checks};
use registrar_model::{Level, Policy};
use registrar_text::Command;
use std::rc::Rc;

/// The command-line flags that are repeated in the suggested `check` command for an imported file.
const IMPORT_FLAGS: [&str; 4] = ["--include", "-I", "--config", "--env"];

/// The options and state that all schema checks of one command share, such as a compatibility level from the command
/// line.
pub struct Review {
    /// A compatibility level that overrides the configured ones, such as one given on the command line.
    pub level: Option<Level>,
    /// A JSON Schema compatibility policy that overrides the configured ones, such as one given on the command line.
    pub policy: Option<Policy>,
    /// The renames of fields or types that the user has declared on the command line.
    pub renames: Vec<Rename>,
    /// The search for example records that illustrate findings. All checks of the command share its budget.
    pub examples: ExampleSearch,
    /// The `check` command as the user ran it, so that advice can suggest it again with `--fix`.
    pub command: Option<Command>,
    /// Whether all versions of a subject are searched for lost values, even if its level regards only the latest.
    pub reads_all_versions: bool,
    /// Receives the warnings and notes for the user.
    pub reporter: &'static dyn Reporter,
}

impl Review {
    /// Returns a review with default options, which overrides no configured level or policy.
    pub fn new(reporter: &'static dyn Reporter) -> Self {
        Self {
            level: None,
            policy: None,
            renames: Vec::new(),
            examples: ExampleSearch::default(),
            command: None,
            reads_all_versions: false,
            reporter,
        }
    }

    pub(super) fn level_for(&self, history: &History) -> Level {
        self.level.unwrap_or(history.settings.assumed_level())
    }

    pub(super) fn policy_for(&self, history: &History) -> Policy {
        self.policy.unwrap_or(history.settings.assumed_policy())
    }

    /// Checks the new schema of `history` against its earlier versions without asking a registry, and applies the
    /// project's `accept` entries to the report.
    pub fn check_compatibility(&self, history: &History) -> Result<SchemaReport, Failure> {
        let mut report = CheckRules::of(history, self).check_compatibility(history)?;
        if report.verdict == SchemaResult::Incompatible && history.settings.name.is_some() {
            report.add_lints_and_hidden_losses(history, self)?;
        }
        report.warnings.extend(find_file_hazards(history)?);
        report.is_unedited = history.earlier.back().is_some_and(|old| {
            old.own.text == history.new.own.text && old.own.path().file_name() == history.new.own.path().file_name()
        });

        if report.verdict != SchemaResult::Invalid {
            approval_of(history, &series_of(history)).apply(&mut report, SchemaResult::Accepted);
        }
        Ok(report)
    }
}

/// The compatibility level and policy by which one schema is checked, with the options of the command.
#[derive(Clone, Copy)]
pub(super) struct CheckRules<'a> {
    pub(super) level: Level,
    pub(super) policy: Policy,
    /// The subject that the schema is checked against, for use in advice. It is `None` for a check without a registry.
    pub(super) subject: Option<&'a str>,
    pub(super) review: &'a Review,
}

impl<'a> CheckRules<'a> {
    pub(super) fn of(history: &History, review: &'a Review) -> Self {
        Self { level: review.level_for(history), policy: review.policy_for(history), subject: None, review }
    }

    /// Returns the incompatibilities for which the compatibility level refuses the new schema, without advice on them.
    pub(super) fn find_breaks(self, history: &History) -> Result<Vec<Finding>, Failure> {
        let new = history.new.version(history.new.parsed()?);
        Ok(Comparer::run(self, history, &new, &parse_earlier(history)?).report.findings)
    }

    /// Checks the new schema of `history` by the compatibility level and policy, and returns its report. An unchanged
    /// schema, an invalid one and a first version need no comparison.
    pub(super) fn check_compatibility(self, history: &History) -> Result<SchemaReport, Failure> {
        let source = history.new.own.label.clone();
        let level = Some(self.level);
        // A registry returns a version that it has, whatever rules have come since.
        if history.is_unchanged && history.new.parsed().is_ok_and(|schema| schema.validate(false).is_ok()) {
            let upgrade = Some(UpgradeOrder::Any);
            return Ok(SchemaReport {
                source,
                verdict: SchemaResult::Compatible,
                level,
                upgrade,
                ..SchemaReport::default()
            });
        }

        let new = match history.new.validated() {
            Ok(new) => new,
            Err(error) => return Ok(SchemaReport::invalid_with_imports(&history.new, &error)),
        };
        if history.earlier.is_empty() {
            let warnings = find_losses(history, Checks::Losses, self.review)?;
            return Ok(SchemaReport { source, verdict: SchemaResult::New, warnings, ..SchemaReport::default() });
        }
        self.compare_with_earlier(history, &history.new.version(new))
    }

    /// Compares a valid schema with its earlier versions. The report has the verdict, the order in which to upgrade
    /// clients, and advice on how to fix what was found.
    fn compare_with_earlier(self, history: &History, new: &Version) -> Result<SchemaReport, Failure> {
        let earlier = parse_earlier(history)?;
        let mut comparer = Comparer::run(self, history, new, &earlier);
        comparer.add_drift()?;

        let comparison_report = std::mem::take(&mut comparer.report);
        let mut report = SchemaReport {
            source: history.new.own.label.clone(),
            level: Some(self.level),
            schema: Some(Rc::clone(&history.new.own)),
            ..comparison_report
        }
        .located_in(&history.new);

        // A break that was approved for an earlier change has been rolled out, and no longer affects the order.
        let approved_findings = approval_of(history, &series_of(history)).approved_in(&report);
        let rolled_out = causes_of(approved_findings.iter().copied().filter(|finding| finding.is_inherited), history);
        let approved_causes = causes_of(approved_findings.into_iter(), history);
        let (upgrade, first_break) = comparer.upgrade_order(&rolled_out);
        report.upgrade = upgrade;
        if upgrade == Some(UpgradeOrder::None) && report.all_findings().next().is_none() {
            report.unchecked_break = first_break;
        }
        report.verdict = if report.findings.is_empty() { SchemaResult::Compatible } else { SchemaResult::Incompatible };

        let has_warning_in_file = report.warnings.iter().filter_map(Finding::site).any(|site| site.reference.is_none());
        if !report.findings.is_empty() || has_warning_in_file || !self.review.renames.is_empty() {
            report.advice = self.advice(history, new, &earlier, &report.findings, &approved_causes);
            report.advice.check_command = self.check_command(&history.new);
            report.name_remedies();
        }
        report.advice.is_verbose = self.review.reporter.is_verbose();
        report.merge_own_causes();
        Ok(report)
    }

    fn advice(
        self,
        history: &History,
        new: &Version,
        earlier: &[Version],
        findings: &[Finding],
        approved: &ApprovedCauses,
    ) -> registrar_explain::Suggestions {
        let own = &history.new.own;
        let question = AdviceRequest {
            new,
            text: &own.text,
            is_as_written: !own.is_converted(),
            earlier,
            level: self.level,
            policy: self.policy,
            protobuf: ProtobufRules::default(),
            renames: &self.review.renames,
            approved,
            situation: &self.situation(history),
        };
        let imported_cause = findings
            .iter()
            .filter_map(|finding| aged_cause(finding, history))
            .find(|(age, cause)| cause.site.reference.is_some() && !approved.contains(*age, cause));
        let Some((_, cause)) = imported_cause else { return question.advice() };

        let mut advice = question.advice_without_edits();
        advice.ways_out.extend(self.check_of_import(history, cause));
        advice
    }

    /// Returns the advice to check the imported file that has `cause` against its own subject, since only the check of
    /// a file itself looks for an edit. Returns `None` unless the latest version refers to a registered import.
    fn check_of_import(self, history: &History, cause: &Cause) -> Option<Advice> {
        let name = cause.site.reference.as_deref()?;
        let file = &history.new.file_of(name)?.label;
        let reference = history.earlier.back()?.registered.iter().find(|reference| reference.name == name)?;

        let flags = self.review.reporter.given_flags(&[&IMPORT_FLAGS[..], &REGISTRY_FLAGS[..]].concat());
        let check = Command::new("check", &[file]).flag("--subject", &reference.subject).flags(flags);
        Some(Advice::Note(format!(
            "The change is in the imported {file}; to look for an edit that passes, run: {check}"
        )))
    }

    /// Returns a `check` command line that repeats this check, so that advice can add `--fix` to it. Returns `None` if
    /// the schema is not a file on the disk, or if no such command is known.
    fn check_command(self, new: &LinkedSchema) -> Option<Command> {
        if !is_on_disk(new) {
            return None;
        }
        self.review.command.clone().or_else(|| {
            let flags = self.review.reporter.given_flags(&[&SOURCE_FLAGS[..], &REGISTRY_FLAGS[..]].concat());
            Some(Command::new("check", &[&new.own.label]).flag("--subject", self.subject?).flags(flags))
        })
    }

    fn situation(self, History { new, settings, .. }: &History) -> SettingSources {
        let place = |has_flag: bool, configured: Option<&SettingPlace>| match (configured, self.subject) {
            _ if has_flag => SettingPlace::Flag,
            (None | Some(SettingPlace::Project(_, None)), Some(subject)) => SettingPlace::Subject(subject.to_owned()),
            (Some(place), _) => place.clone(),
            (None, None) => SettingPlace::Flag,
        };
        let policy = match (place(self.review.policy.is_some(), settings.policy_place.as_ref()), &settings.name) {
            // For the whole project, LENIENT would also let the real breaks of closed schemas pass.
            (SettingPlace::Project(project, None), Some(name)) => {
                SettingPlace::Rule { project, pattern: format!("//{}", glob::Pattern::escape(name)) }
            }
            (other, _) => other,
        };
        SettingSources {
            level: place(self.review.level.is_some(), settings.level_place.as_ref()),
            policy,
            subject: self.subject.map(str::to_owned),
            file: if is_on_disk(new) { new.own.label.clone() } else { "FILE".to_owned() },
            flags: self.review.reporter.given_flags(&SOURCE_FLAGS),
        }
    }
}

fn series_of(history: &History) -> Vec<LinkedSchema> {
    if history.settings.version.is_some() { history.versions() } else { Vec::new() }
}

fn approval_of<'h>(history: &'h History, series: &'h [LinkedSchema]) -> Approval<'h> {
    Approval { series, ..Approval::new(&history.settings, history.earlier.back(), &history.new) }
}

/// Returns the age of the version that a finding was found against, which is 0 for the latest, and the finding's cause.
/// Returns `None` if the finding has no cause, or if that version is not in `history.earlier`.
fn aged_cause<'f>(finding: &'f Finding, history: &History) -> Option<(usize, &'f Cause)> {
    let label = finding.against.as_ref()?;
    history.earlier.iter().rev().position(|old| old.own.label == *label).zip(finding.cause())
}

fn causes_of<'f>(approved: impl Iterator<Item = &'f Finding>, history: &History) -> ApprovedCauses {
    let mut causes = ApprovedCauses::default();
    for (age, cause) in approved.filter_map(|finding| aged_cause(finding, history)) {
        causes.insert(age, cause);
    }
    causes
}

/// Parses the earlier versions that decide the verdict, and returns them with the newest first.
fn parse_earlier(history: &History) -> Result<Vec<Version>, Failure> {
    history.earlier.iter().rev().map(|old| Ok(old.version(old.parsed()?))).collect()
}

fn is_on_disk(schema: &LinkedSchema) -> bool {
    schema.own.file.as_ref().is_some_and(|file| Path::new(&file.label).is_file())
}
