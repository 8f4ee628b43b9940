//! Compares the array keywords of two JSON Schemas: items, tuples and additional items (json-diff-rules.md §6).

use super::checker::{Checker, PairOutcome, PairReport};
use super::difference_kind::JsonDifferenceKind;
use super::differences::PathStep;
use super::objects::{ContentModel, Unevaluated, is_anything};
use super::scalars::Limit;
use crate::json::model::{AdditionalRule, ArrayRules, Graph, NodeId, SchemaKind};

const MAX_ITEMS: Limit = Limit {
    keyword: "maxItems",
    added: JsonDifferenceKind::MaxItemsAdded,
    removed: JsonDifferenceKind::MaxItemsRemoved,
    increased: JsonDifferenceKind::MaxItemsIncreased,
    decreased: JsonDifferenceKind::MaxItemsDecreased,
};

const MIN_ITEMS: Limit = Limit {
    keyword: "minItems",
    added: JsonDifferenceKind::MinItemsAdded,
    removed: JsonDifferenceKind::MinItemsRemoved,
    increased: JsonDifferenceKind::MinItemsIncreased,
    decreased: JsonDifferenceKind::MinItemsDecreased,
};

const MAX_CONTAINS: Limit = Limit {
    keyword: "maxContains",
    added: JsonDifferenceKind::MaxContainsAdded,
    removed: JsonDifferenceKind::MaxContainsRemoved,
    increased: JsonDifferenceKind::MaxContainsIncreased,
    decreased: JsonDifferenceKind::MaxContainsDecreased,
};

const MIN_CONTAINS: Limit = Limit {
    keyword: "minContains",
    added: JsonDifferenceKind::MinContainsAdded,
    removed: JsonDifferenceKind::MinContainsRemoved,
    increased: JsonDifferenceKind::MinContainsIncreased,
    decreased: JsonDifferenceKind::MinContainsDecreased,
};

const UNEVALUATED: Unevaluated = Unevaluated {
    keyword: "unevaluatedItems",
    added: JsonDifferenceKind::UnevaluatedItemsAdded,
    removed: JsonDifferenceKind::UnevaluatedItemsRemoved,
    extended: JsonDifferenceKind::UnevaluatedItemsExtended,
    narrowed: JsonDifferenceKind::UnevaluatedItemsNarrowed,
};

pub(super) fn compare<'a>(
    checker: &mut Checker<'a>,
    old: &'a ArrayRules,
    new: &'a ArrayRules,
    swapped: bool,
    report: &mut PairReport<'a>,
) {
    checker.ask_about(old.items, new.items, swapped, PathStep::Word("items"), report);
    compare_tuples(checker, old, new, swapped, report);
    compare_additional(checker, old.additional, new.additional, swapped, report);
    UNEVALUATED.compare(checker, old.unevaluated, new.unevaluated, swapped, report);
    MAX_ITEMS.compare(old.max_items, new.max_items, report);
    MIN_ITEMS.compare(old.min_items, new.min_items, report);
    match (old.unique, new.unique) {
        (true, false) => report.add(JsonDifferenceKind::UniqueItemsRemoved, PathStep::Word("uniqueItems")),
        (false, true) => report.add(JsonDifferenceKind::UniqueItemsAdded, PathStep::Word("uniqueItems")),
        _ => {}
    }
    MAX_CONTAINS.compare_numbers(old.max_contains.as_ref(), new.max_contains.as_ref(), report);
    MIN_CONTAINS.compare_numbers(old.min_contains.as_ref(), new.min_contains.as_ref(), report);
}

fn compare_tuples<'a>(
    checker: &mut Checker<'a>,
    old: &'a ArrayRules,
    new: &'a ArrayRules,
    swapped: bool,
    report: &mut PairReport<'a>,
) {
    let (left, right) = checker.graphs.sides(swapped);
    let common = old.tuple.len().min(new.tuple.len());
    for (index, (original, update)) in old.tuple.iter().zip(&new.tuple).enumerate() {
        checker.include(*original, *update, swapped, PathStep::Index("items", index), report);
    }
    for (index, original) in old.tuple.iter().enumerate().skip(common) {
        removed(checker, *original, index, content(right, new), swapped, report);
    }
    for (index, update) in new.tuple.iter().enumerate().skip(common) {
        added(checker, *update, index, content(left, old), swapped, report);
    }
}

/// Returns what an array allows after the items of its tuple: any item, none, or those of a subschema.
fn content(graph: &Graph, rules: &ArrayRules) -> ContentModel {
    let unevaluated = rules.unevaluated.filter(|id| !is_anything(graph, *id));
    match (rules.additional, unevaluated) {
        (AdditionalRule::Forbidden, _) => ContentModel::Closed,
        (AdditionalRule::Allowed, None) => ContentModel::Open,
        (AdditionalRule::Allowed, Some(id)) if matches!(graph.kind(id), SchemaKind::False) => ContentModel::Closed,
        (AdditionalRule::Schema(id), _) | (AdditionalRule::Allowed, Some(id)) => ContentModel::Covered(id),
    }
}

fn removed<'a>(
    checker: &mut Checker<'a>,
    original: NodeId,
    index: usize,
    content: ContentModel,
    swapped: bool,
    report: &mut PairReport<'a>,
) {
    let step = PathStep::Index("items", index);
    let (left, _) = checker.graphs.sides(swapped);
    let kind = match content {
        ContentModel::Open => JsonDifferenceKind::ItemRemovedFromOpenContentModel,
        ContentModel::Closed if matches!(left.kind(original), SchemaKind::False) => {
            JsonDifferenceKind::ItemWithFalseRemovedFromClosedContentModel
        }
        ContentModel::Closed => JsonDifferenceKind::ItemRemovedFromClosedContentModel,
        ContentModel::Covered(by) => {
            let Some(outcome) = checker.ask(original, by, swapped) else { return };
            report.include(outcome, step);
            match outcome {
                PairOutcome { compatible: true, .. } => {
                    JsonDifferenceKind::ItemRemovedIsCoveredByPartiallyOpenContentModel
                }
                _ => JsonDifferenceKind::ItemRemovedNotCoveredByPartiallyOpenContentModel,
            }
        }
    };
    report.add(kind, step);
}

fn added<'a>(
    checker: &mut Checker<'a>,
    update: NodeId,
    index: usize,
    content: ContentModel,
    swapped: bool,
    report: &mut PairReport<'a>,
) {
    let step = PathStep::Index("items", index);
    let (_, right) = checker.graphs.sides(swapped);
    let kind = match content {
        ContentModel::Open if is_anything(right, update) => {
            JsonDifferenceKind::ItemWithEmptySchemaAddedToOpenContentModel
        }
        ContentModel::Open => JsonDifferenceKind::ItemAddedToOpenContentModel,
        ContentModel::Closed => JsonDifferenceKind::ItemAddedToClosedContentModel,
        ContentModel::Covered(by) => {
            let Some(outcome) = checker.ask(by, update, swapped) else { return };
            report.include(outcome, step);
            match outcome {
                PairOutcome { compatible: true, .. } => {
                    JsonDifferenceKind::ItemAddedIsCoveredByPartiallyOpenContentModel
                }
                _ => JsonDifferenceKind::ItemAddedNotCoveredByPartiallyOpenContentModel,
            }
        }
    };
    report.add(kind, step);
}

fn compare_additional<'a>(
    checker: &mut Checker<'a>,
    old: AdditionalRule,
    new: AdditionalRule,
    swapped: bool,
    report: &mut PairReport<'a>,
) {
    let step = PathStep::Word("additionalItems");
    match (old, new) {
        (AdditionalRule::Allowed, AdditionalRule::Allowed) | (AdditionalRule::Forbidden, AdditionalRule::Forbidden) => {
        }
        (AdditionalRule::Forbidden, _) => report.add(JsonDifferenceKind::AdditionalItemsAdded, step),
        (_, AdditionalRule::Forbidden) => report.add(JsonDifferenceKind::AdditionalItemsRemoved, step),
        (AdditionalRule::Allowed, AdditionalRule::Schema(_)) => {
            report.add(JsonDifferenceKind::AdditionalItemsNarrowed, step);
        }
        (AdditionalRule::Schema(_), AdditionalRule::Allowed) => {
            report.add(JsonDifferenceKind::AdditionalItemsExtended, step);
        }
        (AdditionalRule::Schema(original), AdditionalRule::Schema(update)) => {
            checker.include(original, update, swapped, step, report);
        }
    }
}
