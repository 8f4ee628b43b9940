//! Applies the `accept` entries to a report, and offers entries for the rest. No other code decides that.
//!
//! A report passes if each finding is approved. An entry is for the file that has the changed element, and so serves all the
//! schemas that import it. An offered entry has the ids of what its report prints, with the warnings, and nothing else.

use super::finding::{Finding, offered_entries};
use super::report::{SchemaReport, SchemaResult};
use crate::settings::Settings;
use crate::text::LinkedSchema;
use registrar_explain::{Declarations, Suggestions};
use registrar_formats::review::FindingId;
use registrar_model::SchemaType;
use std::path::Path;

/// The step from one version to the next, in a project.
#[derive(Clone, Copy)]
pub(crate) struct Approval<'a> {
    pub(crate) settings: &'a Settings,
    pub(crate) old: Option<&'a LinkedSchema>,
    pub(crate) new: &'a LinkedSchema,
    /// The earlier files of its series, whose entries count too.
    pub(crate) series: &'a [LinkedSchema],
}

impl<'a> Approval<'a> {
    pub(crate) fn new(settings: &'a Settings, old: Option<&'a LinkedSchema>, new: &'a LinkedSchema) -> Self {
        Self { settings, old, new, series: &[] }
    }

    /// Moves what is approved to `accepted`. If that leaves no finding, the verdict becomes `passed`.
    pub(crate) fn apply(self, report: &mut SchemaReport, passed: SchemaResult) {
        if self.settings.name.is_none() || (report.findings.is_empty() && report.warnings.is_empty()) {
            return;
        }
        let was_refused = !report.findings.is_empty();
        let with_exposed = self.with_exposed_fields(report);
        self.move_approved(report, &with_exposed);

        if was_refused && report.findings.is_empty() {
            let hidden = report.warnings.extract_if(.., |warning| warning.needs_approval);
            report.findings.extend(hidden.map(|loss| Finding { is_warning: false, ..loss }));
            report.advice = Suggestions { is_verbose: report.advice.is_verbose, ..Suggestions::default() };
        }

        if report.findings.iter().any(|finding| !finding.needs_edit) {
            self.offer(report, &with_exposed);
        } else if was_refused && report.findings.is_empty() {
            report.verdict = passed;
        }
        report.merge_own_causes();
    }

    /// The texts do not identify an ended encryption, since an edit of the rules alone can make it.
    fn with_exposed_fields(self, report: &SchemaReport) -> Settings {
        let refusals = report.findings.iter().filter(|finding| finding.hazard.is_some());
        Settings {
            exposed_fields: refusals.filter_map(|refusal| refusal.path.clone()).collect(),
            ..self.settings.clone()
        }
    }

    /// `with_exposed` are the settings under which the digest of an ended encryption is made.
    pub(super) fn move_approved(self, report: &mut SchemaReport, with_exposed: &Settings) {
        let of_step = self.settings.acceptance(self.old, self.new);
        let of_hazards = with_exposed.acceptance(self.old, self.new);
        // For `lint`, the digest with the exposed fields covers the whole step.
        let of_step = if report.verdict == SchemaResult::Flawed { of_step.or(of_hazards) } else { of_step };

        let files = self.related_files();
        for finding in approvable(report).filter(|finding| finding.reason.is_none()) {
            let reasons: Option<Vec<_>> = finding.ids.iter().map(|id| self.reason_for(finding, *id, &files)).collect();
            let by_texts = if finding.hazard.is_some() { of_hazards } else { of_step };
            finding.reason = reasons.and_then(|mut reasons| reasons.pop()).or(by_texts).map(str::to_owned);
        }

        for list in [&mut report.findings, &mut report.warnings] {
            report.accepted.extend(list.extract_if(.., |finding| finding.reason.is_some()));
        }
        report.merge_own_causes();
    }

    fn offer(self, report: &mut SchemaReport, with_exposed: &Settings) {
        let own = self.settings.name.as_deref().unwrap_or_default();
        let is_bound_to_texts = approvable(report).any(|finding| finding.ids.is_empty());
        let digests = is_bound_to_texts
            .then(|| [self.settings, with_exposed].map(|settings| settings.digest(self.old, self.new)));

        let files = self.related_files();
        for finding in approvable(report) {
            if let Some([of_step, of_hazards]) = &digests {
                finding.offered.add(own, if finding.hazard.is_some() { of_hazards } else { of_step }.clone());
                continue;
            }
            let file = self.file_of(finding);
            for id in [&finding.ids[..], &finding.implied_ids].concat() {
                if self.reason_for(finding, id, &files).is_none() {
                    finding.offered.add(&file, id.to_string());
                }
            }
        }

        report.advice.accept_entry = Some(offered_entries(report.findings.iter().chain(&report.warnings)).join(", "));
        report.advice.way_past_rules = None;
    }

    fn reason_for(self, finding: &Finding, id: FindingId, related_files: &[String]) -> Option<&'a str> {
        let list = &self.settings.accepted;
        let word = id.to_string();
        if !id.is_of_one_file() {
            return related_files.iter().find_map(|file| list.reason_across_moves(file, &word));
        }

        let is_of_series = finding.hazard.is_none() && finding.import().is_none();
        let series = if is_of_series { self.series } else { &[] };
        let earlier_files = series.iter().map(|schema| list.name_of(schema.own.path()));
        earlier_files.chain([self.file_of(finding)]).find_map(|file| list.reason(&file, &word))
    }

    /// Returns the files whose entries may be about the types of this schema.
    fn related_files(self) -> Vec<String> {
        let mut schemas: Vec<_> = self.series.iter().chain([self.new]).map(|schema| &schema.own).collect();
        schemas.extend(self.new.imports.iter().map(|import| &import.schema));
        let included = schemas.iter().flat_map(|schema| schema.included.iter()).map(|(path, _)| path.as_path());
        let paths = schemas.iter().map(|schema| schema.path()).chain(included);

        let list = &self.settings.accepted;
        paths
            .map(|path| list.name_of(path))
            .chain(self.settings.name.clone())
            .filter(|name| list.has_file(name))
            .collect()
    }

    /// Returns the file that an entry for a finding names.
    fn file_of(self, finding: &Finding) -> String {
        match finding.import().or_else(|| self.included_file_of(finding)) {
            Some(path) if finding.hazard.is_none() => self.settings.accepted.name_of(path),
            _ => self.settings.name.clone().unwrap_or_default(),
        }
    }

    /// The text that is made of IDL has its imports inside.
    fn included_file_of(self, finding: &Finding) -> Option<&'a Path> {
        let of_lint = || Some(finding.path.as_ref()?.rsplit_once('.')?.0);
        let owner = finding.site().map(|site| site.owner.as_str()).or_else(of_lint)?;
        let declares = |text: &str| Declarations::new(SchemaType::Avro, text).find(owner, None, "name").is_some();
        self.new.own.included.iter().find(|(_, text)| declares(text)).map(|(path, _)| path.as_path())
    }
}

/// An ended encryption is approved only where it is refused, so that nobody does so in passing.
fn approvable(report: &mut SchemaReport) -> impl Iterator<Item = &mut Finding> {
    let is_harm =
        |warning: &&mut Finding| warning.hazard.is_none() && (warning.explanation.is_some() || !warning.ids.is_empty());
    report.findings.iter_mut().chain(report.warnings.iter_mut().filter(is_harm))
}
