//! Compares the branches of `oneOf`, `anyOf` and `allOf` in two JSON Schemas (json-diff-rules.md §7).

use super::checker::{Checker, DifferenceFilter, PairOutcome, PairReport};
use super::difference_kind::JsonDifferenceKind;
use super::differences::{PathStep, branch_step};
use super::{matching, wide_matching};
use crate::json::model::{Combinator, Combined};

/// Reports the differences between two lists of branches, such as those of `oneOf`. Each branch of the shorter list
/// needs a compatible partner of its own in the other. `swapped` is true within `not`, where the two versions change
/// roles.
///
/// If a pair of branches has not been compared yet, this returns early, and is called again afterwards.
pub(super) fn compare<'a>(
    checker: &mut Checker<'a>,
    old: &'a Combined,
    new: &'a Combined,
    swapped: bool,
    report: &mut PairReport<'a>,
) {
    if old.criterion != new.criterion {
        if !can_become(old, new) {
            return report.add(JsonDifferenceKind::CombinedTypeChanged, PathStep::Here);
        }
        report.add(JsonDifferenceKind::CombinedTypeExtended, PathStep::Here);
    }
    compare_counts(old, new, report);
    let needed_matches = old.distinct.len().min(new.distinct.len());

    // Matched branches have no incompatible difference, so only their number matters here.
    if needed_matches >= wide_matching::MIN_BRANCHES && checker.wanted == DifferenceFilter::Incompatible {
        if wide_matching::is_complete(checker, &old.distinct, &new.distinct, swapped) == Some(false) {
            report.add(JsonDifferenceKind::CombinedTypeSubschemasChanged, PathStep::Here);
        }
        return;
    }

    // Pairing the branches by position is cheap. Only if that fails is each compared with all others.
    let Some(mut matches) = match_in_order(checker, old, new, swapped) else { return };
    if matches.len() != needed_matches {
        let Some(best_matches) = maximum_matching(checker, old, new, swapped) else { return };
        matches = best_matches;
    }

    for (index, outcome) in &matches {
        report.include(*outcome, branch_step(old, *index));
    }
    if matches.len() < needed_matches {
        report.add(JsonDifferenceKind::CombinedTypeSubschemasChanged, PathStep::Here);
    }
}

/// Returns the branches of the old combination that are compatible with the new branch at the same index. Returns
/// `None` while some of those pairs have not been compared.
///
/// If all those pairs are compatible, no other pairing can match more branches.
fn match_in_order(
    checker: &mut Checker<'_>,
    old: &Combined,
    new: &Combined,
    swapped: bool,
) -> Option<Vec<(usize, PairOutcome)>> {
    let mut matched = Vec::new();
    for (index, (original, update)) in old.distinct.iter().zip(&new.distinct).enumerate() {
        let outcome = checker.ask(*original, *update, swapped);
        matched.extend(outcome.filter(|outcome| outcome.compatible).map(|outcome| (index, outcome)));
    }
    (!checker.needs_more()).then_some(matched)
}

/// Gives as many old branches as possible a compatible new branch of their own, and returns those old branches. Returns
/// `None` while some pairs have not been compared, or if the check has exceeded a limit.
fn maximum_matching(
    checker: &mut Checker<'_>,
    old: &Combined,
    new: &Combined,
    swapped: bool,
) -> Option<Vec<(usize, PairOutcome)>> {
    let mut edges: Vec<Vec<(usize, PairOutcome)>> = Vec::with_capacity(old.distinct.len());
    for original in &old.distinct {
        let asked = new.distinct.iter().map(|update| checker.ask(*original, *update, swapped)).enumerate();
        edges.push(asked.filter_map(|(index, outcome)| Some((index, outcome.filter(|one| one.compatible)?))).collect());
        if checker.is_exhausted() {
            return None;
        }
    }
    if checker.needs_more() {
        return None;
    }
    let places: Vec<Vec<usize>> =
        edges.iter().map(|fitting| fitting.iter().map(|(index, _)| *index).collect()).collect();
    let partners = matching::maximum(&places, new.distinct.len());
    let outcome_of = |(index, partner): (usize, &Option<usize>)| {
        let outcome = edges[index].iter().find(|(update, _)| Some(*update) == *partner)?;
        Some((index, outcome.1))
    };
    Some(partners.iter().enumerate().filter_map(outcome_of).collect())
}

/// Whether a combination may change its keyword, as from `oneOf` to `anyOf`, and still be compatible.
fn can_become(old: &Combined, new: &Combined) -> bool {
    let old_single = old.branches.len() == 1;
    let new_single = new.branches.len() == 1;
    new.criterion == Combinator::Any
        || (old_single && new_single)
        || (old_single && new.criterion == Combinator::One)
        || (new_single && old.criterion == Combinator::All)
}

fn compare_counts(old: &Combined, new: &Combined, report: &mut PairReport<'_>) {
    let before = old.distinct.len();
    let after = new.distinct.len();
    if before < after {
        let kind = if new.criterion == Combinator::All {
            JsonDifferenceKind::ProductTypeExtended
        } else {
            JsonDifferenceKind::SumTypeExtended
        };
        report.add(kind, PathStep::Here);
    } else if before > after {
        let kind = if old.criterion == Combinator::All {
            JsonDifferenceKind::ProductTypeNarrowed
        } else {
            JsonDifferenceKind::SumTypeNarrowed
        };
        report.add(kind, PathStep::Here);
    }
}
