//! Pairs the branches of a union in two versions. In doubt, a branch is paired with several, so that no edit is missed.

use super::written::{Node, spell};
use crate::json_text::Value;
use crate::{Budget, Exceeded};
use std::collections::BTreeMap;

/// A subschema that is more than a `$ref` or a union.
pub(super) struct Branch<'a> {
    pub(super) node: Node<'a>,
    /// How its union has it, which may be a `$ref`.
    pub(super) item: Node<'a>,
}

/// Pairs equal branches, then those of one label, and then the others wherever a value may fit both.
pub(super) fn pair<'b, 'a>(
    left: &'b [Branch<'a>],
    right: &'b [Branch<'a>],
    budget: &mut Budget,
) -> Result<Vec<(&'b Branch<'a>, &'b Branch<'a>)>, Exceeded> {
    if let ([left], [right]) = (left, right) {
        return Ok(vec![(left, right)]);
    }
    let [mut left_rest, mut right_rest] = [left, right].map(|list| list.iter().collect::<Vec<_>>());
    let mut pairs = take_equal(&mut left_rest, &mut right_rest, |branch| spell(branch.node.value), budget)?;
    pairs.extend(take_equal(&mut left_rest, &mut right_rest, |branch| branch.item.label(), budget)?);

    budget.spend(left_rest.len() * right_rest.len())?;
    let [left_kinds, right_kinds] =
        [left_rest, right_rest].map(|list| list.into_iter().map(ValueKind::of).collect::<Vec<_>>());
    let candidates = || left_kinds.iter().flat_map(|left| right_kinds.iter().map(move |right| (left, right)));
    pairs.extend(
        candidates().filter(|(left, right)| left.overlaps(right)).map(|(left, right)| (left.branch, right.branch)),
    );

    // A subschema that stands alone is never an added or a removed branch.
    if pairs.is_empty() && (left.len() == 1 || right.len() == 1) {
        pairs.extend(candidates().map(|(left, right)| (left.branch, right.branch)));
    }
    Ok(pairs)
}

/// A union that only one version has, as when an object is no longer nullable.
pub(super) struct OneSidedUnion<'a> {
    pub(super) keyword: &'a str,
    pub(super) is_new: bool,
    /// The branch that the other version has in place of the union.
    pub(super) kept: Node<'a>,
    pub(super) others: Vec<Node<'a>>,
}

impl<'a> OneSidedUnion<'a> {
    /// Returns `None` too if the kept branch is in doubt, or if the budget ends.
    pub(super) fn find(new: &Node<'a>, old: &Node<'a>, budget: &mut Budget) -> Option<Self> {
        let (keyword, is_new) = match (new.resolved().union_keyword(), old.resolved().union_keyword()) {
            (Some(keyword), None) => (keyword, true),
            (None, Some(keyword)) => (keyword, false),
            _ => return None,
        };
        let (union, single) = if is_new { (new, old) } else { (old, new) };
        let branch_at = |item: Node<'a>| Branch { node: item.resolved(), item };
        let single = branch_at(single.clone());
        if single.node.get("anyOf").or(single.node.get("oneOf")).is_some() || ValueKind::of(&single).types.len() > 1 {
            return None;
        }

        let branches: Vec<_> = union.resolved().child(keyword).items().map(branch_at).collect();
        let single = [single];
        let [(kept, _)] = pair(&branches, &single, budget).ok()?[..] else { return None };
        let kept = kept.item.clone();
        let others: Vec<_> =
            branches.into_iter().map(|branch| branch.item).filter(|item| item.pointer != kept.pointer).collect();
        (!others.is_empty()).then_some(Self { keyword, is_new, kept, others })
    }
}

/// Removes the branches whose key both lists have, and returns all their pairs.
fn take_equal<'b, 'a>(
    left: &mut Vec<&'b Branch<'a>>,
    right: &mut Vec<&'b Branch<'a>>,
    key: impl Fn(&Branch<'a>) -> String,
    budget: &mut Budget,
) -> Result<Vec<(&'b Branch<'a>, &'b Branch<'a>)>, Exceeded> {
    let mut groups = BTreeMap::<String, [Vec<&Branch<'_>>; 2]>::new();
    for (side, list) in [&mut *left, &mut *right].into_iter().enumerate() {
        for branch in list.drain(..) {
            let key = key(branch);
            budget.spend_reading(key.len())?;
            groups.entry(key).or_default()[side].push(branch);
        }
    }

    let mut pairs = Vec::new();
    for [in_left, in_right] in groups.into_values() {
        budget.spend(in_left.len() * in_right.len())?;
        if in_left.is_empty() || in_right.is_empty() {
            left.extend(in_left);
            right.extend(in_right);
        } else {
            pairs.extend(in_left.iter().flat_map(|left| in_right.iter().map(|right| (*left, *right))));
        }
    }
    Ok(pairs)
}

/// What tells the values of a branch from those of others.
struct ValueKind<'b, 'a> {
    branch: &'b Branch<'a>,
    /// Empty if any type is allowed.
    types: Vec<&'a str>,
    tag: Option<String>,
}

impl<'b, 'a> ValueKind<'b, 'a> {
    fn of(branch: &'b Branch<'a>) -> Self {
        let names = branch.node.get("type").into_iter().flat_map(|names| names.items().chain([names]));
        let types = names.filter_map(Value::as_str).map(|name| if name == "integer" { "number" } else { name });
        Self { branch, types: types.collect(), tag: branch.node.tag() }
    }

    fn overlaps(&self, other: &Self) -> bool {
        let allows_any_type = self.types.is_empty() || other.types.is_empty();
        let shares_type = allows_any_type || self.types.iter().any(|name| other.types.contains(name));
        shares_type && (self.tag.is_none() || other.tag.is_none() || self.tag == other.tag)
    }
}
