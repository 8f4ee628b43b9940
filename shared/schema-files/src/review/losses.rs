//! Checks a new schema for lint violations and for changes that can lose the data of a record. The crate `formats` runs
//! the checks. This module turns their results into findings, and adds an example record to a loss if it finds one.

use super::finding::Finding;
use super::history::History;
use super::locate::locate;
use super::verdict::Review;
use crate::files::text::LinkedSchema;
use registrar_client::Failure;
use registrar_explain::{Explanation, Version};
use registrar_formats::review::{
    ChangeFinding, ChangeReview, Checks, FindingIds, Lint, LintRule, Loss, NO_VERSION, ReviewError,
};
use registrar_formats::{Budget, DEFAULT_STEPS};
use std::collections::{HashMap, HashSet};

/// The budget, in steps of work, for one search for lint findings and data losses. A command has no deadline, so it
/// gets twice the default, and reaches further back in a history than a server does.
const STEPS: u64 = 2 * DEFAULT_STEPS;

/// Returns a warning for each data loss that the new schema introduces, with its line in the file. Further warnings say
/// what could not be checked.
pub(crate) fn find_losses(history: &History, checks: Checks, review: &Review) -> Result<Vec<Finding>, Failure> {
    let reviewed = review_change(history, &history.versions(), checks, review)?;
    let losses = reviewed.fields.into_iter().filter_map(|field| field.loss);
    let mut warnings: Vec<_> = losses.chain(reviewed.unchecked).chain(reviewed.skipped_versions).collect();
    locate(warnings.iter_mut(), &history.new);
    Ok(warnings)
}

/// What a review has found about one field, with the findings for a broken lint rule and for a data loss, if any.
pub(super) struct ReviewedField {
    pub(super) facts: ChangeFinding,
    pub(super) lint: Option<Finding>,
    /// The warning about the values that this field loses, if it loses any.
    pub(super) loss: Option<Finding>,
}

/// The lint findings and data losses of a change, with warnings about what could not be checked.
pub(super) struct ReviewedChange {
    pub(super) fields: Vec<ReviewedField>,
    /// A warning that the comparison with the latest version is incomplete, because it has reached a limit.
    pub(super) unchecked: Option<Finding>,
    /// A warning that some older versions were not compared. It names the newest of them, and says why.
    pub(super) skipped_versions: Option<Finding>,
}

/// Runs the `checks` for lints and data losses on the new schema of a history, against `earlier`, whose oldest version
/// is first. The work has a budget, so the result also says what could not be checked.
pub(super) fn review_change(
    history: &History,
    earlier: &[LinkedSchema],
    checks: Checks,
    review: &Review,
) -> Result<ReviewedChange, Failure> {
    let new = history.new.version(history.new.parsed()?);
    let level = review.level_for(history);
    let mut change_review =
        ChangeReview::new(new.parts(), level, review.policy_for(history), checks, Budget::new(STEPS));
    for (index, old) in earlier.iter().enumerate().rev() {
        if change_review.needs_more() {
            change_review.add(index, &old.parsed()?);
        }
    }
    let findings = change_review.finish_as_written(&history.new.own.text, earlier.last().map(|old| &*old.own.text));

    let versions = parse_cited_versions(&findings.found, earlier)?;
    let mut describer = Describer { review, new: &new, earlier, versions: &versions, ids: HashMap::new() };
    let fields = findings.found.into_iter().map(|facts| describer.field(facts)).collect();

    let not_checked = |message| Finding { is_warning: true, ..Finding::new("NOT_CHECKED", message) };
    let unchecked = match findings.unchecked {
        None => None,
        Some(ReviewError::Invalid(error)) => return Err(history.new.invalid(&error)),
        Some(ReviewError::Exceeded(limit)) => Some(Finding {
            against: earlier.last().map(|old| old.own.label.clone()),
            ..not_checked(format!("The search for lost values is incomplete, because it {limit}."))
        }),
    };
    let skipped_versions = findings.left_over.map(|(index, why)| {
        not_checked(format!("{} and the versions before it are not compared, because {why}.", earlier[index].own.label))
    });
    Ok(ReviewedChange { fields, unchecked, skipped_versions })
}

/// Parses the versions in `earlier` that the findings in `found` refer to, and returns them by their indices.
fn parse_cited_versions(found: &[ChangeFinding], earlier: &[LinkedSchema]) -> Result<HashMap<usize, Version>, Failure> {
    let of_lints = found.iter().filter_map(|finding| finding.lint.as_ref()?.earlier);
    let of_losses = found.iter().filter_map(|finding| Some(finding.loss.as_ref()?.earlier));
    let indexes: HashSet<_> = of_lints.chain(of_losses).filter(|index| *index != NO_VERSION).collect();
    indexes.into_iter().map(|index| Ok((index, earlier[index].version(earlier[index].parsed()?)))).collect()
}

struct Describer<'a> {
    review: &'a Review,
    new: &'a Version,
    earlier: &'a [LinkedSchema],
    versions: &'a HashMap<usize, Version>,
    ids: HashMap<usize, FindingIds<'a>>,
}

impl<'a> Describer<'a> {
    fn field(&mut self, mut facts: ChangeFinding) -> ReviewedField {
        ReviewedField {
            lint: facts.lint.as_ref().map(|lint| self.lint(lint)),
            loss: facts.loss.take().map(|loss| self.loss(loss)),
            facts,
        }
    }

    fn ids(&mut self, index: usize) -> &mut FindingIds<'a> {
        let old = self.versions.get(&index).unwrap_or(self.new);
        self.ids.entry(index).or_insert_with(|| FindingIds::new(&self.new.schema, &old.schema))
    }

    fn lint(&mut self, lint: &Lint) -> Finding {
        Finding {
            path: Some(lint.path.clone()),
            against: lint.earlier.map(|index| self.earlier[index].own.label.clone()),
            harms: self.ids(lint.earlier.unwrap_or(NO_VERSION)).of_lint(lint),
            needs_edit: lint.earlier.is_none() || lint.rule == LintRule::NumberNotReserved,
            ..Finding::new(lint.rule.into(), &lint.message)
        }
    }

    fn loss(&mut self, loss: Loss) -> Finding {
        let path = loss.path();
        let mut explanation = Explanation::new(loss.cause, loss.direction);
        if let Some(old) = self.versions.get(&loss.earlier) {
            self.review.examples.illustrate(self.new, old, std::slice::from_mut(&mut explanation));
        }

        Finding {
            path: Some(path),
            against: self.earlier.get(loss.earlier).map(|old| old.own.label.clone()),
            is_against_older: loss.earlier < self.earlier.len().saturating_sub(1),
            is_warning: true,
            needs_edit: loss.earlier == NO_VERSION,
            ..Finding::explained(explanation, self.ids(loss.earlier))
        }
    }
}
