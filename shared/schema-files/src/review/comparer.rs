//! Compares a schema with each earlier version, for its findings and for the order of upgrades.

use super::finding::SCHEMA_TYPE_CHANGED;
use super::history::History;
use super::history_gaps::warn_briefly;
use super::losses::find_losses;
use super::verdict::CheckRules;
use super::{Finding, SchemaReport};
use registrar_client::Failure;
use registrar_explain::{ApprovedCauses, Explainer, Explanation, Explanations, UpgradeOrder, Version};
use registrar_formats::review::{Checks, Direction, FindingIds};
use registrar_formats::{Difference, ProtobufRules, compatibility_with};
use std::collections::HashSet;

/// A comparison of the new schema with one earlier version, either backward or forward.
#[derive(Clone, Copy)]
struct Comparison<'a> {
    old: &'a Version,
    label: &'a str,
    /// How many of the earlier versions are newer than the one in this comparison (`old`). It is 0 for the latest
    /// version.
    age: usize,
    direction: Direction,
}

/// Compares one schema with its earlier versions, and collects the incompatibilities and data losses that it finds.
pub(super) struct Comparer<'a> {
    rules: CheckRules<'a>,
    history: &'a History,
    new: &'a Version,
    latest: Option<&'a Version>,
    explainer: Explainer,
    /// The comparisons that decide whether producers or consumers must upgrade first, with their results. A comparison
    /// that the report does not need has `None`, and is made later only if that decision needs it.
    comparisons: Vec<(Comparison<'a>, Option<Explanations>)>,
    /// The warnings, not printed yet, about comparisons that have stopped early because they found too many
    /// differences.
    cut_comparisons: Vec<String>,
    pub(super) report: SchemaReport,
}

impl<'a> Comparer<'a> {
    /// Compares `new` with the `earlier` versions, the newest first, and collects the findings. A direction that the
    /// compatibility level does not check is left to `upgrade_order`, except backward against the latest version.
    pub(super) fn run(rules: CheckRules<'a>, history: &'a History, new: &'a Version, earlier: &'a [Version]) -> Self {
        let explainer = explainer_for(rules);
        let mut comparer = Self {
            rules,
            history,
            new,
            latest: earlier.first(),
            explainer,
            comparisons: Vec::new(),
            cut_comparisons: Vec::new(),
            report: SchemaReport::default(),
        };

        for direction in [Direction::Backward, Direction::Forward] {
            for (age, (old, linked)) in earlier.iter().zip(history.earlier.iter().rev()).enumerate() {
                if !linked.has_texts_of(&history.new) {
                    comparer.add(Comparison { old, label: &linked.own.label, age, direction });
                }
            }
        }
        comparer.warn_of_cuts();
        comparer
    }

    fn warn_of_cuts(&mut self) {
        warn_briefly(&std::mem::take(&mut self.cut_comparisons), self.rules.review.reporter);
    }

    /// Compares the new schema with one earlier version in one direction; `age` 0 is the latest version. Breaks become
    /// findings if the level checks that direction, and losses then become warnings. Backward losses against the latest
    /// version become warnings at any level. The comparison is also remembered for the order of upgrades.
    fn add(&mut self, comparison: Comparison<'a>) {
        let Comparison { old, label, age, direction } = comparison;
        let is_checked_by_level = direction.is_checked_by(self.rules.level);
        let with_comparison = |finding| Finding {
            against: Some(label.to_owned()),
            direction: Some(direction.name()),
            is_against_older: age > 0,
            ..finding
        };

        if old.schema.schema_type() != self.new.schema.schema_type() {
            let finding = Finding::new(SCHEMA_TYPE_CHANGED, "The versions have different languages; use a new subject");
            if is_checked_by_level {
                self.report.findings.push(with_comparison(finding));
            }
            self.explainer.safety.harm(direction);
            return;
        }

        // Old data stay in a topic at any level, so their losses always count.
        let is_reported = is_checked_by_level || (age == 0 && direction == Direction::Backward);
        if !is_reported {
            self.comparisons.push((comparison, None));
            return;
        }

        let Some(explanations) = self.explain(comparison) else { return };
        if is_checked_by_level {
            let mut breaks = self.describe(old, explanations.breaks.clone(), explanations.is_cut);
            if age > 0 {
                self.mark_inherited(comparison, &mut breaks);
            }
            self.report.findings.extend(breaks.into_iter().map(with_comparison));
        }
        let losses = self.describe(old, explanations.losses.clone(), explanations.is_cut);
        self.report.warnings.extend(losses.into_iter().map(with_comparison));
        self.comparisons.push((comparison, Some(explanations)));
    }

    /// Sets `is_inherited` on each of the `breaks` that an earlier change has caused, because the latest version has
    /// the same incompatibility with `old`. The others are new: a change such as the removal of a default can be
    /// compatible with the latest version, and still break an older one.
    fn mark_inherited(&self, Comparison { old, direction, .. }: Comparison<'_>, breaks: &mut [Finding]) {
        let Some(latest) = self.latest.filter(|latest| latest.schema.schema_type() == old.schema.schema_type()) else {
            return;
        };
        let differences = self.differences(latest, old, direction);
        if differences.is_empty() {
            return;
        }

        let known =
            explainer_for(self.rules).explain(latest, old, Some(&latest.schema), direction, &differences).breaks;
        let known: HashSet<_> = known.iter().map(|one| &one.cause.sentence).collect();
        for finding in breaks {
            finding.is_inherited = finding.cause().is_some_and(|cause| known.contains(&cause.sentence));
        }
    }

    fn differences(&self, new: &Version, old: &Version, direction: Direction) -> Vec<Difference> {
        let (reader, writer) = direction.arrange(&new.schema, &old.schema);
        compatibility_with(self.rules.policy, ProtobufRules::default(), reader, writer)
    }

    /// Returns the incompatibilities and data losses of one comparison. A compatible version before the latest gives
    /// `None`, because the losses against it come from earlier changes, or are reported by `add_drift`.
    fn explain(&mut self, Comparison { old, label, age, direction }: Comparison<'_>) -> Option<Explanations> {
        let differences = self.differences(self.new, old, direction);
        if age > 0 && differences.is_empty() {
            return None;
        }

        let latest = if age == 0 { None } else { self.latest.map(|latest| &latest.schema) };
        let found = self.explainer.explain(self.new, old, latest, direction, &differences);
        if found.is_cut {
            let warning = format!(
                "the {} comparison with {label} stops after {} differences",
                direction.name(),
                differences.len()
            );
            self.cut_comparisons.push(warning);
        }
        Some(found)
    }

    fn describe(&self, old: &Version, mut explanations: Vec<Explanation>, is_cut: bool) -> Vec<Finding> {
        if explanations.is_empty() {
            return Vec::new();
        }
        self.explainer.examples.illustrate(self.new, old, &mut explanations);
        let mut ids = if is_cut { FindingIds::none() } else { FindingIds::new(&self.new.schema, &old.schema) };
        explanations.into_iter().map(|one| Finding::explained(one, &mut ids)).collect()
    }

    /// Adds warnings to the report for the data losses against versions before the latest: the latest version reads
    /// their records correctly, and the new one does not.
    pub(super) fn add_drift(&mut self) -> Result<(), Failure> {
        if self.history.older.len() + self.history.earlier.len() < 2 {
            return Ok(());
        }
        for warning in find_losses(self.history, Checks::Drift, self.rules.review)? {
            if let Some(explanation) = &warning.explanation {
                self.explainer.safety.regard_loss(&explanation.cause, explanation.direction);
            }
            if warning.site().is_none() || self.report.all_findings().all(|finding| finding.site() != warning.site()) {
                self.report.warnings.push(warning);
            }
        }
        Ok(())
    }

    /// Returns whether producers or consumers must upgrade first. This depends on both directions, whatever the level
    /// is. The incompatibilities in `rolled_out` were approved for an earlier change, and do not count.
    ///
    /// The second value is the first harmful incompatibility that was found, even if the level does not check it.
    pub(super) fn upgrade_order(mut self, rolled_out: &ApprovedCauses) -> (Option<UpgradeOrder>, Option<Explanation>) {
        let mut first_break = None;
        for (comparison, found) in std::mem::take(&mut self.comparisons) {
            let Comparison { age, direction, .. } = comparison;
            if found.is_none() && self.explainer.safety.is_harmed(direction) {
                continue;
            }
            if let Some(mut found) = found.or_else(|| self.explain(comparison)) {
                found.breaks.retain(|one| !rolled_out.has_site(age, &one.cause.site));
                self.explainer.safety.regard(direction, &found);
                first_break = first_break.or(found.breaks.into_iter().find(|one| !one.is_harmless));
            }
        }
        self.warn_of_cuts();
        (self.explainer.safety.order(), first_break)
    }
}

fn explainer_for(rules: CheckRules<'_>) -> Explainer {
    let mut explainer = Explainer::new(&rules.review.examples);
    explainer.set_policy(rules.policy);
    explainer
}
