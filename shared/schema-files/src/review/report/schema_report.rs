//! `SchemaReport`: the verdict and the findings of `check` or `lint` for one schema.

use super::finding::{Finding, INVALID_SCHEMA, Resolution, offered_entries};
use super::grouped_warnings::GroupedWarnings;
use super::locate::place_of_fault;
use super::printing::{GREEN, RED, Style, explained_lines, is_past};
use super::repeats::mark_repeats;
use crate::project::config::accept::OfferedEntries;
use crate::project::graph::GraphFault;
use crate::{InvalidText, LinkedSchema, SchemaText};
use registrar_client::Reporter;
use registrar_explain::violations::checks_for;
use registrar_explain::{AcceptForm, Explanation, Suggestions, UpgradeOrder};
use registrar_formats::advice::{Cause, links};
use registrar_model::{Level, SchemaType};
use registrar_text::{describe_lookalike, printable_line};
use serde::Serialize;
use std::rc::Rc;

/// The result of checking one schema: the verdict, the findings and warnings, and advice.
#[derive(Default)]
pub struct SchemaReport {
    /// The name of the schema in messages, such as the path of its file.
    pub source: String,
    /// The overall result, such as compatible or invalid.
    pub verdict: SchemaResult,
    /// The compatibility level that the schema was judged by.
    pub level: Option<Level>,
    /// Whether producers or consumers must be upgraded to the new schema first.
    pub upgrade: Option<UpgradeOrder>,
    /// An incompatibility that the compatibility level does not check. It is set only if neither producers nor
    /// consumers can safely upgrade first, and no finding says why.
    pub unchecked_break: Option<Explanation>,
    /// The findings that make the schema fail.
    pub findings: Vec<Finding>,
    /// The findings that do not make the schema fail, such as a loss that is not proven.
    pub warnings: Vec<Finding>,
    /// The findings and warnings that are approved.
    pub accepted: Vec<Finding>,
    /// The registry's messages about violated content rules, which the findings already describe. The response to a
    /// forced registration repeats them, and they are then not printed again.
    pub violations: Vec<String>,
    /// A suggested edit of the schema, or other steps that resolve the findings.
    pub advice: Suggestions,
    /// Sentences for the report that say who depends on the checked subject, and so is affected by the change.
    pub affected: Vec<String>,
    /// Whether the schema's own text is known to equal that of its previous version. An import may have changed.
    pub is_unedited: bool,
    /// The schema text that the suggested edit in `advice` applies to.
    pub schema: Option<Rc<SchemaText>>,
}

/// The result of `check`, `lint` or `push` for one schema.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, strum::Display, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
#[serde(into = "&'static str")]
pub enum SchemaResult {
    /// The schema has no earlier version to be compared with.
    #[default]
    New,
    /// The schema is valid, and no comparison was asked for.
    Valid,
    /// The schema is invalid, so no registry would accept it.
    Invalid,
    /// The schema is compatible with its earlier versions.
    Compatible,
    /// The compatibility level refuses the schema.
    Incompatible,
    /// The schema would be refused, but all its findings are approved.
    Accepted,
    /// The schema equals a version that is not the latest.
    Older,
    /// The schema cannot be registered for a reason other than compatibility, such as a loss or a content rule.
    Refused,
    /// The file could not be compared, because it or its earlier version is unreadable, or it no longer holds a schema.
    #[strum(serialize = "not checked")]
    NotChecked,
    /// The schema passes `lint`.
    Clean,
    /// The schema fails `lint`.
    Flawed,
}

fn has_syntax_error(schema: &SchemaText) -> bool {
    match schema.protobuf.get() {
        Some(parsed) => parsed.is_err(),
        None => schema.fault.is_some() || links(schema.schema_type, &schema.text).is_err(),
    }
}

impl SchemaReport {
    /// Returns the report of an invalid schema, with the error `why` as its only finding.
    pub fn invalid(schema: &SchemaText, why: &InvalidText) -> Self {
        let place = place_of_fault(schema, why);
        let line = place.as_ref().and_then(|place| schema.text.lines().nth(place.line.checked_sub(1)?));
        // The other parsers name such a character themselves.
        let is_protobuf_syntax = schema.schema_type == SchemaType::Protobuf && has_syntax_error(schema);
        let hint = line.filter(|_| is_protobuf_syntax).and_then(describe_lookalike).unwrap_or_default();
        let finding = Finding { place, ..Finding::new(INVALID_SCHEMA, format!("{why}{hint}")) };
        Self::failed(&schema.label, SchemaResult::Invalid, finding)
    }

    /// Returns the report of an invalid schema. A syntax error in an imported file is reported at its own line, so that
    /// all importers share one finding.
    pub(crate) fn invalid_with_imports(schema: &LinkedSchema, why: &InvalidText) -> Self {
        let mut imports = schema.imports.iter().map(|import| &import.schema);
        if !has_syntax_error(&schema.own)
            && let Some(import) = imports.find(|import| import.file.is_some() && has_syntax_error(import))
            && let Err(cause) = LinkedSchema::new(Rc::clone(import), Vec::new()).validated()
        {
            let mut report = Self { source: schema.own.label.clone(), ..Self::invalid(import, &cause) };
            for place in report.findings.iter_mut().filter_map(|finding| finding.place.as_mut()) {
                place.is_in_import = true;
            }
            return report;
        }
        Self::invalid(&schema.own, why)
    }

    /// Returns the report of a schema that no registry would take as its project has it.
    pub(crate) fn of_fault(fault: &GraphFault, schema: &SchemaText) -> Self {
        Self::failed(&schema.label, SchemaResult::Refused, Finding::of_fault(fault, schema))
    }

    pub(crate) fn failed(source: &str, verdict: SchemaResult, finding: Finding) -> Self {
        Self { source: source.to_owned(), verdict, findings: vec![finding], ..Self::default() }
    }

    /// Returns all findings of this report: those that fail it, the warnings, and those that `accept` entries approve.
    pub fn all_findings(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().chain(&self.warnings).chain(&self.accepted)
    }

    /// Gives the report the verdict of `lint`, which says nothing of levels and upgrades.
    pub(crate) fn conclude_lint(&mut self) {
        self.level = None;
        self.upgrade = None;
        self.verdict = match self.verdict {
            SchemaResult::Invalid | SchemaResult::NotChecked => self.verdict,
            _ if self.findings.is_empty() => SchemaResult::Clean,
            _ => SchemaResult::Flawed,
        };
    }

    /// Returns whether a warning in a registry's response, of the form `RULE: PATH: MESSAGE`, only repeats something
    /// that this report already says.
    pub fn is_repeated_by(&self, warning: &str) -> bool {
        // The warning is the text of a header, which names the path, and the check in parentheses.
        let is_about = |cause: &Cause| {
            warning.contains(&format!(": {}: ", cause.path()))
                && checks_for(cause).iter().any(|check| warning.contains(&format!(" ({check}")))
        };
        self.violations.iter().any(|message| warning.ends_with(message))
            || self.all_findings().filter_map(Finding::cause).any(is_about)
    }

    /// Returns the reason of the approval of the first finding that would have refused the schema.
    pub(crate) fn reason(&self) -> Option<&str> {
        Some(self.accepted.iter().find(|finding| !finding.is_warning())?.approval()?.reason())
    }

    /// Makes the approved findings refuse the schema again, because the registry cannot be made to take it.
    pub(crate) fn withdraw_approvals(&mut self) {
        let refusals = self.accepted.extract_if(.., |finding| !finding.is_warning());
        let resolution = Resolution::Open(OfferedEntries::default());
        self.findings.extend(refusals.map(|finding| Finding { resolution: resolution.clone(), ..finding }));
        self.verdict = SchemaResult::Incompatible;
    }

    /// Warns of the schemas that pass only through an approval, in one line for each reason.
    pub fn note_acceptances<'r>(reports: impl IntoIterator<Item = &'r Self>, reporter: &dyn Reporter) {
        let warnings = GroupedWarnings::default();
        for report in reports.into_iter().filter(|report| report.verdict == SchemaResult::Accepted) {
            let has_break = report.accepted.iter().any(Finding::is_break);
            let refusal = if has_break { SchemaResult::Incompatible } else { SchemaResult::Refused };
            let acceptance = format!("{refusal}, which is accepted: {}", report.reason().unwrap_or_default());
            let alone = format!("{} is {acceptance}", report.source);
            warnings.add(&report.source, alone, "schemas", format!("are {acceptance}"));
        }
        warnings.print(reporter);
    }

    /// Returns whether this report explains a cause that further schemas have too, as the importers of a changed file
    /// do.
    pub fn explains_others(&self) -> bool {
        self.all_findings().any(|finding| finding.reaches().next().is_some())
    }

    /// Marks the findings that repeat another one across `reports`, so that each cause is printed once. If
    /// `registrar.toml` has no `accept` list yet, only the first report that suggests an entry advises creating it.
    pub fn merge_causes<'r>(reports: impl IntoIterator<Item = &'r mut Self>) {
        let mut reports: Vec<_> = reports.into_iter().collect();
        mark_repeats(reports.iter_mut().flat_map(|Self { source, findings, warnings, accepted, .. }| {
            std::iter::repeat(source.as_str()).zip(findings.iter_mut().chain(warnings).chain(accepted))
        }));

        reports.retain(|report| {
            report.advice.accept_form == AcceptForm::Absent && !offered_entries(report.all_findings()).is_empty()
        });
        // The reports that explain others are printed first.
        reports.sort_by_key(|report| !report.explains_others());
        for later in reports.into_iter().skip(1) {
            later.advice.accept_form = AcceptForm::List;
        }
    }

    /// Returns the numbers of the registered versions against which the findings refuse the schema.
    pub fn harmed_versions(&self) -> std::collections::BTreeSet<u32> {
        let labels =
            self.findings.iter().filter_map(|finding| finding.against.as_ref()?.label.strip_prefix("subject:"));
        labels.filter_map(|label| label.rsplit_once('@')?.1.parse().ok()).collect()
    }

    /// Returns whether nobody has edited the schema, and no import has changed anything that matters to it.
    pub fn is_unaffected(&self) -> bool {
        self.is_unedited
            && matches!(self.verdict, SchemaResult::Compatible | SchemaResult::Clean)
            && self.all_findings().next().is_none()
            && self.upgrade.is_none_or(|order| order == UpgradeOrder::Any)
    }

    fn has_own_cause(&self) -> bool {
        self.all_findings().any(|finding| !finding.is_repeat())
    }

    /// Returns this report as text for a command that checks many files. An unedited file takes one line at most,
    /// unless it has a finding that is printed nowhere else, or the output is verbose.
    pub fn lines_among_many(&self, style: Style) -> Vec<String> {
        if style.is_for_person() && self.is_unaffected() {
            return Vec::new();
        }
        let mut lines = self.lines(style);
        if self.is_unedited && !self.has_own_cause() && !self.advice.is_verbose {
            lines.truncate(1);
        }
        lines
    }

    /// Returns the report as text that is safe for a terminal.
    pub fn lines(&self, style: Style) -> Vec<String> {
        let level = self.level.map(|level| format!(" ({})", level.name())).unwrap_or_default();
        // GitHub would obey the name of a file that starts with `::`.
        let start = if style == Style::Github { "checked " } else { "" };
        let verdict = style.paint(if self.findings.is_empty() { GREEN } else { RED }, self.verdict.into());
        let verdict = if self.is_unaffected() { "unchanged".to_owned() } else { format!("{verdict}{level}") };
        let mut all = vec![format!("{start}{}: {verdict}", printable_line(&self.source))];
        all.extend(explained_lines(&self.source, self.all_findings(), &self.advice, style));
        // Nobody upgrades to a schema that is refused.
        if (self.findings.is_empty() || (self.advice.is_verbose && self.has_own_cause()))
            && (!self.is_unaffected() || self.advice.is_verbose)
            && let Some(order) = self.upgrade
            && (order != UpgradeOrder::None || self.advice.edits.is_empty() || self.advice.is_verbose)
            && (self.all_findings().all(is_past) || order != UpgradeOrder::Any)
        {
            if let Some(unchecked) = &self.unchecked_break {
                let sentences = [unchecked.sentence()].into_iter().chain(unchecked.reference_line());
                all.extend(sentences.map(|sentence| format!("  {}", printable_line(&sentence))));
            }
            all.push(format!("  {}", order.sentence()));
        }
        all.extend(self.affected.iter().map(|line| format!("  {}", printable_line(line))));
        all
    }
}
