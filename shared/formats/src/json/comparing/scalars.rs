//! Compares the string, number and enum keywords of two JSON Schemas, and limits such as `maxLength`
//! (json-diff-rules.md §3, §4).

use std::cmp::Ordering;
use std::collections::HashSet;

use super::checker::PairReport;
use super::difference_kind::JsonDifferenceKind;
use super::differences::PathStep;
use super::multiple_of::{self, Multiple};
use crate::json::model::{NumberRules, StringRules};
use crate::json::number;

/// A limiting keyword such as `maxLength`, with the kind of difference to report for each way in which it can change.
pub(super) struct Limit {
    pub(super) keyword: &'static str,
    pub(super) added: JsonDifferenceKind,
    pub(super) removed: JsonDifferenceKind,
    pub(super) increased: JsonDifferenceKind,
    pub(super) decreased: JsonDifferenceKind,
}

const MAX_LENGTH: Limit = Limit {
    keyword: "maxLength",
    added: JsonDifferenceKind::MaxLengthAdded,
    removed: JsonDifferenceKind::MaxLengthRemoved,
    increased: JsonDifferenceKind::MaxLengthIncreased,
    decreased: JsonDifferenceKind::MaxLengthDecreased,
};

const MIN_LENGTH: Limit = Limit {
    keyword: "minLength",
    added: JsonDifferenceKind::MinLengthAdded,
    removed: JsonDifferenceKind::MinLengthRemoved,
    increased: JsonDifferenceKind::MinLengthIncreased,
    decreased: JsonDifferenceKind::MinLengthDecreased,
};

const MAXIMUM: Limit = Limit {
    keyword: "maximum",
    added: JsonDifferenceKind::MaximumAdded,
    removed: JsonDifferenceKind::MaximumRemoved,
    increased: JsonDifferenceKind::MaximumIncreased,
    decreased: JsonDifferenceKind::MaximumDecreased,
};

const MINIMUM: Limit = Limit {
    keyword: "minimum",
    added: JsonDifferenceKind::MinimumAdded,
    removed: JsonDifferenceKind::MinimumRemoved,
    increased: JsonDifferenceKind::MinimumIncreased,
    decreased: JsonDifferenceKind::MinimumDecreased,
};

const EXCLUSIVE_MAXIMUM: Limit = Limit {
    keyword: "exclusiveMaximum",
    added: JsonDifferenceKind::ExclusiveMaximumAdded,
    removed: JsonDifferenceKind::ExclusiveMaximumRemoved,
    increased: JsonDifferenceKind::ExclusiveMaximumIncreased,
    decreased: JsonDifferenceKind::ExclusiveMaximumDecreased,
};

const EXCLUSIVE_MINIMUM: Limit = Limit {
    keyword: "exclusiveMinimum",
    added: JsonDifferenceKind::ExclusiveMinimumAdded,
    removed: JsonDifferenceKind::ExclusiveMinimumRemoved,
    increased: JsonDifferenceKind::ExclusiveMinimumIncreased,
    decreased: JsonDifferenceKind::ExclusiveMinimumDecreased,
};

impl Limit {
    /// Reports whether this limit, such as `maxLength`, was added, removed, increased or decreased from `old` to `new`.
    pub(super) fn compare<T: PartialOrd>(&self, old: Option<T>, new: Option<T>, report: &mut PairReport<'_>) {
        let kind = match (old, new) {
            (None, None) => return,
            (None, Some(_)) => self.added,
            (Some(_), None) => self.removed,
            (Some(old), Some(new)) => match old.partial_cmp(&new) {
                Some(Ordering::Less) => self.increased,
                Some(Ordering::Greater) => self.decreased,
                _ => return,
            },
        };
        report.add(kind, PathStep::Word(self.keyword));
    }

    /// Reports how a limit such as `maximum` has changed. Its old and new texts are compared as `f64` values.
    pub(super) fn compare_numbers(&self, old: Option<&String>, new: Option<&String>, report: &mut PairReport<'_>) {
        let double = |text: &String| number::as_double(text);
        self.compare(old.map(double), new.map(double), report);
    }
}

pub(super) fn compare_strings(old: &StringRules, new: &StringRules, report: &mut PairReport<'_>) {
    MAX_LENGTH.compare(old.max_length, new.max_length, report);
    MIN_LENGTH.compare(old.min_length, new.min_length, report);
    let kind = match (&old.pattern, &new.pattern) {
        (None, Some(_)) => JsonDifferenceKind::PatternAdded,
        (Some(_), None) => JsonDifferenceKind::PatternRemoved,
        (Some(old), Some(new)) if old != new => JsonDifferenceKind::PatternChanged,
        _ => return,
    };
    report.add(kind, PathStep::Word("pattern"));
}

pub(super) fn compare_numbers(old: &NumberRules, new: &NumberRules, report: &mut PairReport<'_>) {
    MAXIMUM.compare_numbers(old.maximum.as_ref(), new.maximum.as_ref(), report);
    MINIMUM.compare_numbers(old.minimum.as_ref(), new.minimum.as_ref(), report);
    EXCLUSIVE_MAXIMUM.compare_numbers(old.exclusive_maximum.as_ref(), new.exclusive_maximum.as_ref(), report);
    EXCLUSIVE_MINIMUM.compare_numbers(old.exclusive_minimum.as_ref(), new.exclusive_minimum.as_ref(), report);
    let multiple = match (&old.multiple_of, &new.multiple_of) {
        (None, None) => None,
        (None, Some(_)) => Some(JsonDifferenceKind::MultipleOfAdded),
        (Some(_), None) => Some(JsonDifferenceKind::MultipleOfRemoved),
        (Some(old), Some(new)) => match multiple_of::compare(old, new) {
            Multiple::Same => None,
            Multiple::Expanded => Some(JsonDifferenceKind::MultipleOfExpanded),
            Multiple::Reduced => Some(JsonDifferenceKind::MultipleOfReduced),
            Multiple::Other => Some(JsonDifferenceKind::MultipleOfChanged),
        },
    };
    if let Some(kind) = multiple {
        report.add(kind, PathStep::Word("multipleOf"));
    }
    match (old.integer, new.integer) {
        (true, false) => report.add(JsonDifferenceKind::TypeExtended, PathStep::Here),
        (false, true) => report.add(JsonDifferenceKind::TypeNarrowed, PathStep::Here),
        _ => {}
    }
}

pub(super) fn compare_enums(old: &[String], new: &[String], report: &mut PairReport<'_>) {
    let (old, new): (HashSet<&String>, HashSet<&String>) = (old.iter().collect(), new.iter().collect());
    let kind = match (old.is_subset(&new), new.is_subset(&old)) {
        (true, true) => return,
        (true, false) => JsonDifferenceKind::EnumArrayExtended,
        (false, true) => JsonDifferenceKind::EnumArrayNarrowed,
        (false, false) => JsonDifferenceKind::EnumArrayChanged,
    };
    report.add(kind, PathStep::Word("enum"));
}
