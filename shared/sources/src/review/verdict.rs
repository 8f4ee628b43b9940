//! The compatibility of a new schema with its earlier versions, by the code that the registry uses.

use super::hazards::find_file_hazards;
use super::history::History;
use super::losses::find_losses;
use super::{Finding, SchemaReport, SchemaResult};
use crate::LinkedSchema;
use std::path::Path;

use registrar_client::{Error, Reporter};
use registrar_explain::{
    AdviceRequest, ExampleSearch, Explainer, REGISTRY_FLAGS, Rename, SOURCE_FLAGS, SettingPlace, SettingSources,
    UpgradeOrder, UpgradeSafety, Version,
};
use registrar_formats::review::{Checks, Direction};
use registrar_formats::{Difference, MAX_DIFFERENCE_BYTES, MAX_DIFFERENCES, ProtobufRules, compatibility_with};
use registrar_model::{Level, Policy};
use registrar_text::Command;
use std::rc::Rc;

/// What all checks of one command share.
pub struct Review {
    /// The level of the command line.
    pub level: Option<Level>,
    /// The policy of the command line.
    pub policy: Option<Policy>,
    /// The renames that the user has named.
    pub renames: Vec<Rename>,
    /// The budget for examples.
    pub examples: ExampleSearch,
    /// The user's `check`, which advice repeats with `--fix`.
    pub command: Option<Command>,
    /// Whether all versions of a subject are read to find drift, even if its level regards only the latest.
    pub reads_all_versions: bool,
    /// Takes the lines for the user.
    pub reporter: &'static dyn Reporter,
}

impl Review {
    /// Overrules no setting.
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
        self.level.or(history.settings.level).unwrap_or(Level::Backward)
    }

    pub(super) fn policy_for(&self, history: &History) -> Policy {
        self.policy.or(history.settings.policy).unwrap_or(Policy::Strict)
    }

    /// Judges a schema without a registry.
    pub fn check_compatibility(&self, history: &History) -> Result<SchemaReport, Error> {
        let rules = CheckRules {
            level: self.level_for(history),
            policy: self.policy_for(history),
            subject: None,
            review: self,
        };
        let mut report = rules.check_compatibility(history)?;
        report.warnings.extend(find_file_hazards(history)?);
        report.is_unedited = history.earlier.back().is_some_and(|old| {
            old.own.text == history.new.own.text && old.own.path().file_name() == history.new.own.path().file_name()
        });
        Ok(report.apply_acceptance(&history.settings, history.earlier.back(), &history.new, self.reporter))
    }
}

/// What a schema is judged by.
#[derive(Clone, Copy)]
pub(super) struct CheckRules<'a> {
    pub(super) level: Level,
    pub(super) policy: Policy,
    /// The subject whose configuration counts where nothing overrules it.
    pub(super) subject: Option<&'a str>,
    pub(super) review: &'a Review,
}

impl CheckRules<'_> {
    /// Compares in both directions at every level, since the order of upgrades depends on both.
    pub(super) fn check_compatibility(self, history: &History) -> Result<SchemaReport, Error> {
        let own = &history.new.own;
        let source = own.label.clone();
        let level = Some(self.level.name());
        // A registry returns a version that it has, whatever rules have come since.
        if history.is_unchanged && history.new.parsed().is_ok_and(|one| one.validate(false).is_ok()) {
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
        let new = history.new.version(new);
        let version = |old: &LinkedSchema| Ok(old.version(old.parsed()?));
        let earlier = history.earlier.iter().rev().map(version).collect::<Result<Vec<_>, Error>>()?;
        let report = SchemaReport { source, level, schema: Some(Rc::clone(own)), ..SchemaReport::default() };
        let mut comparer = Comparer {
            rules: self,
            new: &new,
            explainer: Explainer::new(&self.review.examples),
            safety: UpgradeSafety::default(),
            report,
        };
        comparer.explainer.set_policy(self.policy);
        for direction in [Direction::Backward, Direction::Forward] {
            for (age, (old, linked)) in earlier.iter().zip(history.earlier.iter().rev()).enumerate() {
                if !linked.has_texts_of(&history.new) {
                    comparer.compare(old, &linked.own.label, direction, age == 0);
                }
            }
        }
        comparer.add_drift(history)?;
        let mut report = SchemaReport { upgrade: comparer.safety.order(), ..comparer.report }.located_in(&history.new);
        report.verdict = if report.findings.is_empty() { SchemaResult::Compatible } else { SchemaResult::Incompatible };
        let has_own_warning = report.warnings.iter().filter_map(Finding::site).any(|site| site.reference.is_none());
        if !report.findings.is_empty() || has_own_warning || !self.review.renames.is_empty() {
            report.advice = self.advice(history, &new, &earlier, &report.findings);
            report.advice.check_command = self.check_command(&history.new);
            report.name_remedies();
        }
        report.advice.is_verbose = self.review.reporter.is_verbose();
        SchemaReport::merge_causes(std::slice::from_mut(&mut report));
        Ok(report)
    }

    fn advice(
        self,
        history: &History,
        new: &Version,
        earlier: &[Version],
        findings: &[Finding],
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
            situation: &self.situation(history),
        };
        let is_imported = findings.iter().filter_map(Finding::site).any(|site| site.reference.is_some());
        if is_imported { question.advice_without_edits() } else { question.advice() }
    }

    /// Returns a check of the same file against the same versions.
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

fn is_on_disk(schema: &LinkedSchema) -> bool {
    schema.own.file.as_ref().is_some_and(|file| Path::new(&file.label).is_file())
}

/// Collects the findings and warnings of one schema.
struct Comparer<'a> {
    rules: CheckRules<'a>,
    new: &'a Version,
    explainer: Explainer,
    safety: UpgradeSafety,
    report: SchemaReport,
}

impl Comparer<'_> {
    fn compare(&mut self, old: &Version, label: &str, direction: Direction, is_latest: bool) {
        let counts = direction.arrange(self.rules.level.checks_backward(), self.rules.level.checks_forward()).0;
        let against = |finding| Finding {
            against: Some(label.to_owned()),
            direction: Some(direction.name()),
            is_against_older: !is_latest,
            ..finding
        };
        if old.schema.schema_type() != self.new.schema.schema_type() {
            let finding =
                Finding::new("SCHEMA_TYPE_CHANGED", "The versions have different languages; use a new subject");
            self.report.findings.extend(counts.then(|| against(finding)));
            return self.safety.harm(direction);
        }
        let differences = self.differences(old, direction, label);
        // Old data stay in a topic at any level, so their losses always count.
        let warns = is_latest && (counts || direction == Direction::Backward);
        if !warns && (!counts || differences.is_empty()) && self.safety.is_harmed(direction) {
            return;
        }
        let mut found = self.explainer.explain(self.new, old, direction, &differences);
        if !is_latest {
            // Only drift is new there; the rest was lost by earlier changes.
            found.losses.clear();
        }
        self.safety.regard(direction, &found);
        if !counts {
            found.breaks.clear();
        }
        self.explainer.examples.illustrate(self.new, old, &mut found.breaks);
        self.report.findings.extend(found.breaks.into_iter().map(Finding::explained).map(against));
        if warns {
            self.explainer.examples.illustrate(self.new, old, &mut found.losses);
            self.report.warnings.extend(found.losses.into_iter().map(Finding::explained).map(against));
        }
    }

    /// Warns of the earlier versions that the latest one reads correctly, and the new one does not.
    fn add_drift(&mut self, history: &History) -> Result<(), Error> {
        if history.older.len() + history.earlier.len() < 2 {
            return Ok(());
        }
        for warning in find_losses(history, Checks::Drift, self.rules.review)? {
            if let Some(explanation) = &warning.explanation {
                self.safety.regard_loss(&explanation.cause, explanation.direction);
            }
            let mut reported = self.report.findings.iter().chain(&self.report.warnings);
            if warning.site().is_none() || reported.all(|finding| finding.site() != warning.site()) {
                self.report.warnings.push(warning);
            }
        }
        Ok(())
    }

    fn differences(&self, old: &Version, direction: Direction, label: &str) -> Vec<Difference> {
        let (reader, writer) = direction.arrange(&self.new.schema, &old.schema);
        let differences = compatibility_with(self.rules.policy, ProtobufRules::default(), reader, writer);
        let bytes: usize = differences.iter().map(|one| one.path.len() + one.info.len()).sum();
        if differences.len() >= MAX_DIFFERENCES || bytes >= MAX_DIFFERENCE_BYTES {
            self.rules.review.reporter.warn(&format!(
                "the {} comparison with {label} stops after {} differences",
                direction.name(),
                differences.len()
            ));
        }
        differences
    }
}
