//! Judges files against their earlier versions in Git or in other files, without a registry.

use super::approval::{ImportedFiles, ProjectEntries};
use super::comparing::Comparer;
use super::hazards::find_file_hazards;
use super::lint::Neighbours;
use super::review::{Baseline, Review};
use crate::project::search::SchemaKey;
use crate::review::history::comparison::Histories;
use crate::review::history::moved_types::find_type_moves;
use crate::review::history::versions::History;
use crate::review::{SchemaReport, SchemaResult};
use registrar_client::Failure;
use registrar_explain::exposure::Role;
use registrar_explain::hazards::HazardKind;
use registrar_explain::judge::Problem;
use std::collections::HashSet;

impl Review {
    /// Judges each schema of `histories`, applies the approvals, and returns one report for each.
    pub fn check_all(&self, histories: &Histories) -> Result<Vec<SchemaReport>, Failure> {
        self.warn_of_uncompared_series(&histories.all);
        let moves = if self.lint.is_some() { find_type_moves(histories) } else { Vec::new() };
        let checked: HashSet<_> = histories.all.iter().map(|history| history.new.own.path().as_os_str()).collect();
        let files = ImportedFiles::new(histories.all.iter().map(|history| (&history.settings, &history.new)));

        let imports = histories.all.iter().flat_map(|history| history.new.imports.iter());
        let imported = imports.map(|import| import.schema.identity()).collect();

        let mut reports = Vec::new();
        let advance = self.reporter.progress("checking", histories.all.len());
        for (position, history) in histories.all.iter().enumerate() {
            reports.push(self.check_among(
                history,
                &Neighbours::new(position, &moves, &checked),
                &files,
                self.role_of(history, &imported),
            )?);
            advance();
        }
        drop(advance);

        histories.follow_moved_messages(&mut reports);
        Ok(reports)
    }

    /// Returns whether the judge refuses the new schema of `history`. An invalid one has a report of its own.
    pub(crate) fn refuses(&self, history: &History) -> bool {
        let problems = Comparer::new(self, history).problems();
        problems.is_ok_and(|all| all.iter().any(|problem| problem.severity().refuses()))
    }

    fn check_among(
        &self,
        history: &History,
        neighbours: &Neighbours<'_>,
        files: &ImportedFiles,
        role: Role,
    ) -> Result<SchemaReport, Failure> {
        let History { new, earlier, .. } = history;
        let comparer = Comparer::new(self, history);
        let mut report = comparer.report()?;
        report.is_unedited = earlier.back().is_some_and(|old| {
            old.own.text == new.own.text && old.own.path().file_name() == new.own.path().file_name()
        });
        if report.verdict == SchemaResult::Invalid {
            return Ok(report);
        }

        let mut hazards = find_file_hazards(history, role)?;
        if self.lacks_history(history) {
            let ignored_tags = hazards.iter_mut().filter(|hazard| hazard.kind == HazardKind::TagIgnored);
            ignored_tags.for_each(|hazard| hazard.kind = HazardKind::TagMisplaced);
        }
        let targets = history.overreach.iter().cloned().map(Problem::Target);
        report.add_problems(hazards.into_iter().map(Problem::from).chain(targets), new);
        comparer.conclude(&mut report, neighbours)?;
        ProjectEntries::of_history(self, history).with_imports(files).decide(&mut report);
        Ok(report)
    }

    /// Returns whether nothing shows if the schema of `history` is new, so that its exposures may exist already.
    fn lacks_history(&self, history: &History) -> bool {
        self.baseline == Baseline::Files && history.earlier.is_empty()
    }

    /// Returns whether the schema of `history` is known to carry records, and so can add an exposure.
    fn role_of(&self, history: &History, imported: &HashSet<SchemaKey>) -> Role {
        let settings = &history.settings;
        if settings.is_copy || self.lacks_history(history) {
            Role::OnlyImported
        } else if history.subjects.iter().any(|subject| settings.role(subject) == Role::CarriesRecords) {
            Role::CarriesRecords
        } else if imported.contains(&history.new.own.identity()) {
            Role::OnlyImported
        } else {
            Role::Unknown
        }
    }

    fn warn_of_uncompared_series(&self, histories: &[History]) {
        let is_uncompared = |history: &History| history.settings.version.is_some() && history.earlier.is_empty();
        if self.lint.is_some() && self.baseline == Baseline::Files && histories.iter().any(is_uncompared) {
            self.reporter.warn(
                "files that are versions of one subject are not compared with each other; to find the losses of new ones, run \
                 `registrar lint --git main`",
            );
        }
    }
}
