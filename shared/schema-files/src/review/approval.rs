//! Applies the `accept` entries to a report, and offers entries for the rest. No other code decides that.
//!
//! A report passes if each finding is approved. An entry is for the file that has the changed element, and so serves
//! all the schemas that import it. An offered entry has the ids of what its report prints, with the warnings, and
//! nothing else.

use super::finding::{Finding, offered_entries};
use super::report::{SchemaReport, SchemaResult};
use crate::files::text::LinkedSchema;
use crate::project::config::settings::Settings;
use registrar_formats::review::FindingId;

/// A change from an old schema to a new one, with the project settings whose `accept` entries may approve it.
#[derive(Clone, Copy)]
pub(crate) struct Approval<'a> {
    pub(crate) settings: &'a Settings,
    pub(crate) old: Option<&'a LinkedSchema>,
    pub(crate) new: &'a LinkedSchema,
    /// The earlier numbered version files of the new schema, whose `accept` entries count too.
    pub(crate) series: &'a [LinkedSchema],
}

impl<'a> Approval<'a> {
    pub(crate) fn new(settings: &'a Settings, old: Option<&'a LinkedSchema>, new: &'a LinkedSchema) -> Self {
        Self { settings, old, new, series: &[] }
    }

    /// Moves the findings that `accept` entries approve to `report.accepted`, and suggests entries for the rest.
    ///
    /// If that leaves a failed report without findings, its warnings that need approval become findings. If it has no
    /// such warnings either, its verdict becomes `passed`.
    pub(crate) fn apply(self, report: &mut SchemaReport, passed: SchemaResult) {
        if self.settings.name.is_none() || (report.findings.is_empty() && report.warnings.is_empty()) {
            return;
        }
        let was_refused = !report.findings.is_empty();
        let with_exposed = with_exposed_fields(self.settings, report);
        self.move_approved(report, &with_exposed);

        if was_refused && report.findings.is_empty() {
            let hidden = report.warnings.extract_if(.., |warning| warning.needs_approval);
            report.findings.extend(hidden.map(|loss| Finding { is_warning: false, ..loss }));
            report.advice.ways_out.clear();
            report.advice.way_past_rules = None;
            report.advice.is_fixed_by_lenient = false;
        }

        if report.findings.iter().any(|finding| !finding.needs_edit) {
            self.offer(report, &with_exposed);
        } else if was_refused && report.findings.is_empty() {
            report.verdict = passed;
        }
        report.merge_own_causes();
    }

    /// Moves the findings and warnings that `accept` entries approve to `report.accepted`. `with_exposed` are the
    /// settings plus the fields that would no longer be encrypted, which an entry's digest must cover to approve the
    /// end of an encryption.
    pub(super) fn move_approved(self, report: &mut SchemaReport, with_exposed: &Settings) {
        let of_step = self.settings.acceptance(self.old, self.new);
        let of_hazards = with_exposed.acceptance(self.old, self.new);
        // For `lint`, the digest with the exposed fields covers the whole step.
        let of_step = if report.verdict == SchemaResult::Flawed { of_step.or(of_hazards) } else { of_step };

        let files = self.related_files();
        for finding in approvable(report).filter(|finding| finding.reason.is_none()) {
            let by_ids = self.reason_by_ids(finding, &files);
            let by_texts = if finding.hazard.is_some() { of_hazards } else { of_step };
            finding.is_approved_by_texts = by_ids.is_none() && by_texts.is_some();
            finding.reason = by_ids.or(by_texts).map(str::to_owned);
        }

        for list in [&mut report.findings, &mut report.warnings] {
            report.accepted.extend(list.extract_if(.., |finding| finding.reason.is_some()));
        }
        report.merge_own_causes();
    }

    fn offer(self, report: &mut SchemaReport, with_exposed: &Settings) {
        let own = self.settings.name.as_deref().unwrap_or_default();
        let is_bound_to_texts = approvable(report).any(|finding| finding.harms.ids.is_empty());
        let digests = is_bound_to_texts
            .then(|| [self.settings, with_exposed].map(|settings| settings.digest(self.old, self.new)));

        let files = self.related_files();
        for finding in approvable(report) {
            if let Some([of_step, of_hazards]) = &digests {
                finding.offered.add(own, if finding.hazard.is_some() { of_hazards } else { of_step }.clone());
                continue;
            }
            let file = self.file_of(finding);
            for id in [&finding.harms.ids[..], &finding.harms.implied_ids].concat() {
                if self.reason_for(finding, id, &files).is_none() {
                    finding.offered.add(&file, id.to_string());
                }
            }
        }

        report.advice.accept_entries = offered_entries(report.findings.iter().chain(&report.warnings));
        report.advice.accept_form = self.settings.accepted.form;
        report.advice.way_past_rules = None;
    }

    /// Returns the findings and warnings of a report that `accept` entries approve, without changing the report as
    /// [`Self::apply`] does.
    pub(super) fn approved_in(self, report: &SchemaReport) -> Vec<&Finding> {
        let mut approved: Vec<_> = report.all_findings().collect();
        if !approved.is_empty() && self.settings.acceptance(self.old, self.new).is_none() {
            let files = self.related_files();
            approved.retain(|finding| self.reason_by_ids(finding, &files).is_some());
        }
        approved
    }

    fn reason_by_ids(self, finding: &Finding, related_files: &[String]) -> Option<&'a str> {
        [&finding.harms.ids, &finding.harms.released_ids].into_iter().find_map(|ids| {
            ids.iter().map(|id| self.reason_for(finding, *id, related_files)).collect::<Option<Vec<_>>>()?.pop()
        })
    }

    fn reason_for(self, finding: &Finding, id: FindingId, related_files: &[String]) -> Option<&'a str> {
        let list = &self.settings.accepted;
        let word = id.to_string();
        if !id.is_of_one_file() {
            return related_files.iter().find_map(|file| list.reason_across_moves(file, &word));
        }

        let is_of_series = finding.hazard.is_none() && finding.import.is_none();
        let series = if is_of_series { self.series } else { &[] };
        let earlier_files = series.iter().map(|schema| list.name_of(schema.own.path()));
        earlier_files.chain([self.file_of(finding)]).find_map(|file| list.reason(&file, &word))
    }

    /// Returns the names of the files whose `accept` entries may apply to the new schema: its own file, its earlier
    /// version files and its imports. Files without entries are left out.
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

    /// Returns the file that an `accept` entry must name to approve a finding: the changed import, or else the schema's
    /// own file.
    fn file_of(self, finding: &Finding) -> String {
        match &finding.import {
            Some(path) if finding.hazard.is_none() => self.settings.accepted.name_of(path),
            _ => self.settings.name.clone().unwrap_or_default(),
        }
    }
}

/// Returns `settings` with the fields whose encryption ends according to `report`, so that they enter the digest of an
/// `accept` entry. The schema texts do not identify such a change, since an edit of the rules alone can make it.
pub(crate) fn with_exposed_fields(settings: &Settings, report: &SchemaReport) -> Settings {
    let refusals = report.findings.iter().filter(|finding| finding.hazard.is_some());
    Settings { exposed_fields: refusals.filter_map(|refusal| refusal.path.clone()).collect(), ..settings.clone() }
}

/// Returns what an `accept` entry can approve in a report: all findings, and the warnings of incompatibilities, data
/// losses and lints. Warnings of hazards, such as the end of a field's encryption, are left out, so that nobody
/// approves them in passing.
fn approvable(report: &mut SchemaReport) -> impl Iterator<Item = &mut Finding> {
    let is_harm = |warning: &&mut Finding| {
        warning.hazard.is_none() && (warning.explanation.is_some() || !warning.harms.ids.is_empty())
    };
    report.findings.iter_mut().chain(report.warnings.iter_mut().filter(is_harm))
}
