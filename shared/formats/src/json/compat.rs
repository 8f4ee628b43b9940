//! Whether a new schema can read what an old one wrote (json-diff-rules.md §1).
//!
//! A pair that is met again while it is being compared counts as compatible. If that assumption turns out wrong,
//! everything is compared again with the pairs known to be incompatible, until a round finds no other: the greatest
//! fixed point.

use registrar_model::Policy;

use super::checker::{Checker, DifferenceFilter, MAX_PAIRS, PairOutcome, PairReport};
use super::difference_kind::JsonDifferenceKind;
use super::findings::{Graphs, NodePair, PathStep};
use super::model::{Combinator, Graph, Node, NodeId, SchemaKind};
use super::{arrays, combined, objects, scalars};
use crate::budget::{Budget, Exceeded};
use crate::difference::Difference;

/// A pair that is being compared.
struct OpenPair {
    pair: NodePair,
    /// Pairs to compare before it is looked at again.
    waiting_for: Vec<NodePair>,
    /// How many branches have been tried.
    tried: usize,
}

impl OpenPair {
    fn new(pair: NodePair) -> Self {
        Self { pair, waiting_for: Vec::new(), tried: 0 }
    }
}

/// The differences from `original` to `update`.
///
/// # Errors
/// [`Exceeded`] if the comparison exceeds the budget or [`MAX_PAIRS`].
pub(super) fn compare(
    original: &Graph,
    update: &Graph,
    policy: Policy,
    wanted: DifferenceFilter,
    budget: &mut Budget,
) -> Result<Vec<Difference>, Exceeded> {
    let root =
        NodePair { original: original.follow(original.root), update: update.follow(update.root), swapped: false };
    let mut checker = Checker::new(Graphs { original, update }, policy, wanted, budget);
    loop {
        let Some(outcome) = run(&mut checker, root) else {
            return Err(checker.exceeded().unwrap_or(Exceeded::Pairs(MAX_PAIRS)));
        };
        if checker.assumptions_hold() {
            return Ok(checker.differences(outcome));
        }
        checker.next_round();
    }
}

/// Compares a pair and all that it needs; `None` if the check is to be given up.
fn run(checker: &mut Checker<'_>, root: NodePair) -> Option<PairOutcome> {
    checker.begin(root)?;
    let mut stack = vec![OpenPair::new(root)];

    while let Some(open) = stack.last_mut() {
        if let Some(next) = open.waiting_for.pop() {
            if !checker.is_begun(next) {
                checker.begin(next)?;
                stack.push(OpenPair::new(next));
            }
            continue;
        }

        let pair = open.pair;
        let mut tried = open.tried;
        let report = look_at(checker, pair, &mut tried);
        open.tried = tried;
        if checker.is_exhausted() {
            return None;
        }
        if checker.needs_more() {
            open.waiting_for = checker.take_needs();
            open.waiting_for.reverse();
            continue;
        }

        checker.finish(pair, report);
        stack.pop();
    }
    checker.outcome_of(root)
}

/// Compares a pair, as far as the pairs that it needs are known. `tried` is how many branches have been tried.
fn look_at<'a>(checker: &mut Checker<'a>, pair: NodePair, tried: &mut usize) -> PairReport<'a> {
    let mut report = checker.new_report();
    if try_branches(checker, pair, tried, &mut report) || checker.needs_more() {
        return report;
    }

    let (left, right) = checker.graphs.sides(pair.swapped);
    let original = left.node(pair.original);
    let update = right.node(pair.update);
    if !original.kind.is_like(&update.kind) {
        let harmless =
            matches!(original.kind, SchemaKind::False) || matches!(update.kind, SchemaKind::Empty | SchemaKind::True);
        let both_bytes = is_bytes(left, pair.original) && is_bytes(right, pair.update);
        if !harmless && !both_bytes {
            report.add(JsonDifferenceKind::TypeChanged, PathStep::Here);
        }
        return report;
    }

    checker.spend(original.kind.size() + update.kind.size());
    if checker.is_exhausted() {
        return report;
    }

    compare_notes(original, update, &mut report);
    match (&original.kind, &update.kind) {
        (SchemaKind::String(old), SchemaKind::String(new)) => scalars::compare_strings(old, new, &mut report),
        (SchemaKind::Number(old), SchemaKind::Number(new)) => scalars::compare_numbers(old, new, &mut report),
        (SchemaKind::Enum(old), SchemaKind::Enum(new)) => scalars::compare_enums(old, new, &mut report),
        (SchemaKind::Const(old), SchemaKind::Const(new)) if old != new => {
            report.add(JsonDifferenceKind::EnumArrayChanged, PathStep::Word("const"));
        }
        (SchemaKind::Not(old), SchemaKind::Not(new)) => {
            if let Some(outcome) = checker.ask(*new, *old, !pair.swapped) {
                let kind = if outcome.compatible {
                    JsonDifferenceKind::NotTypeNarrowed
                } else {
                    JsonDifferenceKind::NotTypeExtended
                };
                report.add(kind, PathStep::Word("not"));
            }
        }
        (SchemaKind::Object(old), SchemaKind::Object(new)) => {
            objects::compare(checker, old, new, pair.swapped, &mut report);
        }
        (SchemaKind::Array(old), SchemaKind::Array(new)) => {
            arrays::compare(checker, old, new, pair.swapped, &mut report);
        }
        (SchemaKind::Combined(old), SchemaKind::Combined(new)) => {
            combined::compare(checker, old, new, pair.swapped, &mut report);
        }
        _ => {}
    }
    report
}

/// Compares a schema with one that has branches; true if a branch decides.
fn try_branches<'a>(checker: &mut Checker<'a>, pair: NodePair, tried: &mut usize, report: &mut PairReport<'a>) -> bool {
    let (left, right) = checker.graphs.sides(pair.swapped);
    let (branches, one_branch_suffices, kind, update_has_branches) =
        match (left.kind(pair.original), right.kind(pair.update)) {
            (SchemaKind::Combined(_), SchemaKind::Combined(_)) => return false,
            (_, SchemaKind::Combined(new)) => {
                (&new.branches, new.criterion != Combinator::All, JsonDifferenceKind::SumTypeExtended, true)
            }
            (SchemaKind::Combined(old), _) => {
                (&old.branches, old.criterion == Combinator::All, JsonDifferenceKind::ProductTypeNarrowed, false)
            }
            _ => return false,
        };
    if branches.len() != 1 && !one_branch_suffices {
        return false;
    }

    while let Some(branch) = branches.get(*tried) {
        let (original, update) = if update_has_branches { (pair.original, *branch) } else { (*branch, pair.update) };
        let Some(outcome) = checker.ask(original, update, pair.swapped) else {
            return false;
        };
        if outcome.compatible {
            report.include(outcome, PathStep::Here);
            if branches.len() != 1 {
                report.add(kind, PathStep::Here);
            }
            return true;
        }
        *tried += 1;
    }
    false
}

/// Whether Kafka Connect has written the schema for bytes, such as a decimal.
fn is_bytes(graph: &Graph, id: NodeId) -> bool {
    graph.raw(id, "connect.type").and_then(crate::json_text::Value::as_str) == Some("bytes")
}

fn compare_notes(original: &Node, update: &Node, report: &mut PairReport<'_>) {
    let old = original.notes();
    let new = update.notes();
    if old.id != new.id {
        report.add(JsonDifferenceKind::IdChanged, PathStep::Here);
    }
    if old.title != new.title {
        report.add(JsonDifferenceKind::TitleChanged, PathStep::Here);
    }
    if old.description != new.description {
        report.add(JsonDifferenceKind::DescriptionChanged, PathStep::Here);
    }
    let same = match (&old.default, &new.default) {
        (Some(old), Some(new)) => old == new && !old.is_container,
        // In the reference null equals a missing default, but a missing default does not equal null.
        (Some(old), None) => old.text == "null",
        (old, new) => old.is_none() && new.is_none(),
    };
    if !same {
        report.add(JsonDifferenceKind::DefaultChanged, PathStep::Here);
    }
}
