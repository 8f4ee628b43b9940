//! Adds the lints and losses of an incompatible change to its report, so that the author sees every problem at once.
//!
//! `check` fails for breaks, `lint` for its rules and losses, and a registry for its content rules. But one entry, or
//! `--force`, gets past them all. So a refusal shows the rest as warnings, and the author decides once.

use super::finding::Finding;
use super::history::History;
use super::lint::Linter;
use super::report::SchemaReport;
use super::verdict::{CheckRules, Review};
use registrar_client::Failure;
use registrar_explain::Explanation;
use registrar_formats::Budget;
use registrar_formats::review::{Direction, FindingIds, PairAnalysis};

impl SchemaReport {
    /// Completes the report of a schema that the compatibility level or a content rule refuses. It adds warnings of the
    /// data losses that would follow if the change were forced. In a project, it also adds what `lint` would find, so
    /// that one `accept` entry covers that command too.
    pub(super) fn add_lints_and_hidden_losses(&mut self, history: &History, review: &Review) -> Result<(), Failure> {
        if self.findings.is_empty() || history.earlier.is_empty() {
            return Ok(());
        }
        let linter = Linter::of_change(review);
        if history.settings.name.is_some() {
            let lints =
                linter.compare(history, &history.versions())?.into_iter().filter(|lint| !lint.harms.ids.is_empty());
            self.add_unreported(lints.map(|lint| Finding { is_warning: true, ..lint }), &history.new);
        }
        self.add_hidden_losses(history, &linter, &[])
    }

    /// Adds warnings to a report that fails for another reason than compatibility: the breaks that the level would
    /// refuse, and the data losses that the findings hide.
    pub(super) fn add_breaks_and_hidden_losses(&mut self, step: &History, linter: &Linter<'_>) -> Result<(), Failure> {
        let rules = CheckRules::of(step, linter.review);
        let refuser = format!("the level {}", rules.level.name());
        let breaks = rules.find_breaks(step)?;
        let as_warning = |found| Finding { is_warning: true, refused_by: [refuser.clone()].into(), ..found };
        self.add_unreported(breaks.iter().cloned().map(as_warning), &step.new);
        self.add_hidden_losses(step, linter, &breaks)
    }

    /// Adds warnings of the data losses against the latest version that a reported incompatibility hides, so that
    /// whoever approves that incompatibility sees them too.
    ///
    /// The incompatibilities in `breaks` count as reported as well, because one that was merged into a lint finding has
    /// lost its cause there.
    fn add_hidden_losses(&mut self, history: &History, linter: &Linter<'_>, breaks: &[Finding]) -> Result<(), Failure> {
        let Some(latest) = history.earlier.back() else { return Ok(()) };
        let new = history.new.version(history.new.parsed()?);
        let old = latest.version(latest.parsed()?);
        let latest_label = Some(latest.own.label.clone());

        for direction in [Direction::Backward, Direction::Forward] {
            // A break that is proved harmless hides nothing.
            let may_hide_loss =
                |explanation: &Explanation| explanation.direction == direction && !explanation.is_harmless;
            let is_relevant = |finding: &&Finding| {
                finding.against == latest_label && finding.explanation.as_ref().is_some_and(may_hide_loss)
            };
            let findings = self.findings.iter().chain(&self.warnings).chain(breaks);
            let reported_causes: Vec<_> = findings.filter(is_relevant).filter_map(Finding::cause).collect();
            if reported_causes.is_empty() {
                continue;
            }

            let pair = PairAnalysis {
                new: new.parts(),
                old: old.parts(),
                direction,
                policy: linter.review.policy_for(history),
            };
            let mut hidden_causes = pair.hidden_losses(&reported_causes, &mut Budget::default());
            hidden_causes.retain(|cause| !linter.is_exempt_loss(history, &cause.path()));
            if hidden_causes.is_empty() {
                continue;
            }

            let mut ids = FindingIds::new(&new.schema, &old.schema);
            let losses = hidden_causes.into_iter().map(|cause| Finding {
                against: latest_label.clone(),
                needs_approval: true,
                ..Finding::explained(Explanation::new(cause, direction), &mut ids)
            });
            self.add_unreported(losses, &history.new);
        }
        Ok(())
    }
}
