//! Runs the review of `formats` on a history, and gives each loss an example.

use super::finding::Finding;
use super::history::History;
use super::locate::locate;
use super::verdict::Review;
use crate::text::LinkedSchema;
use registrar_client::Error;
use registrar_explain::{Explanation, Version};
use registrar_formats::review::{ChangeFinding, ChangeReview, Checks, Loss, ReviewError};
use registrar_formats::{Budget, DEFAULT_STEPS};
use std::collections::HashMap;
use std::collections::hash_map::Entry;

/// A command has no deadline, so it gets further back in a history than a server does.
const STEPS: u64 = 2 * DEFAULT_STEPS;

/// Returns a warning for each loss that a new version introduces, with its line.
pub(crate) fn find_losses(history: &History, checks: Checks, review: &Review) -> Result<Vec<Finding>, Error> {
    let reviewed = review_change(history, &history.versions(), checks, review)?;
    let losses = reviewed.found.into_iter().filter_map(|(_, loss)| loss);
    let mut warnings: Vec<_> = losses.chain(reviewed.unchecked).chain(reviewed.left_over).collect();
    locate(warnings.iter_mut(), &history.new);
    Ok(warnings)
}

/// The result of a review. Each [`Finding`] in it is a warning.
pub(super) struct ReviewedChange {
    /// Each with the report of its loss.
    pub(super) found: Vec<(ChangeFinding, Option<Finding>)>,
    /// Says that the step from the latest version is not checked.
    pub(super) unchecked: Option<Finding>,
    /// Names the older versions that are not compared.
    pub(super) left_over: Option<Finding>,
}

/// Compares the new schema of a history with `earlier`, whose oldest version is first.
pub(super) fn review_change(
    history: &History,
    earlier: &[LinkedSchema],
    checks: Checks,
    review: &Review,
) -> Result<ReviewedChange, Error> {
    let new = history.new.version(history.new.parsed()?);
    let level = review.level_for(history);
    let mut change = ChangeReview::new(new.parts(), level, review.policy_for(history), checks, Budget::new(STEPS));
    for (index, old) in earlier.iter().enumerate().rev() {
        if change.needs_more() {
            change.add(index, &old.parsed()?);
        }
    }
    let findings = change.finish_as_written(&history.new.own.text, earlier.last().map(|old| &*old.own.text));

    let mut illustrator = Illustrator { review, new: &new, earlier, parsed: HashMap::new() };
    let mut found = Vec::new();
    for mut finding in findings.found {
        let warning = finding.loss.take().map(|loss| illustrator.warning(loss)).transpose()?;
        found.push((finding, warning));
    }

    let not_checked = |message| Finding { is_warning: true, ..Finding::new("NOT_CHECKED", message) };
    let unchecked = match findings.unchecked {
        None => None,
        Some(ReviewError::Invalid(error)) => return Err(history.new.invalid(&error)),
        Some(ReviewError::Exceeded(limit)) => Some(Finding {
            against: earlier.last().map(|old| old.own.label.clone()),
            ..not_checked(format!("The search for lost values is incomplete, because it {limit}."))
        }),
    };
    let left_over = findings.left_over.map(|(index, why)| {
        not_checked(format!("{} and the versions before it are not compared, because {why}.", earlier[index].own.label))
    });
    Ok(ReviewedChange { found, unchecked, left_over })
}

/// Keeps the earlier versions that examples are made with, since each has a codec.
struct Illustrator<'a> {
    review: &'a Review,
    new: &'a Version,
    earlier: &'a [LinkedSchema],
    parsed: HashMap<usize, Version>,
}

impl Illustrator<'_> {
    fn warning(&mut self, loss: Loss) -> Result<Finding, Error> {
        let path = loss.path();
        let mut explanation = Explanation { cause: loss.cause, direction: loss.direction, example: None };
        let old = self.earlier.get(loss.earlier);
        if let Some(old) = old {
            let version = match self.parsed.entry(loss.earlier) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(slot) => slot.insert(old.version(old.parsed()?)),
            };
            self.review.examples.illustrate(self.new, version, std::slice::from_mut(&mut explanation));
        }

        Ok(Finding {
            path: Some(path),
            against: old.map(|old| old.own.label.clone()),
            direction: Some(loss.direction.name()),
            is_against_older: loss.earlier < self.earlier.len().saturating_sub(1),
            is_warning: true,
            ..Finding::explained(explanation)
        })
    }
}
