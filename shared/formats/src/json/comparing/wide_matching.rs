//! Matches the branches of two long lists, such as those of `oneOf`, without comparing every pair. Each branch of the
//! shorter list needs a compatible one in the other.
//!
//! Each old branch is first compared only with the new branch that has its constants. A branch that stays unmatched is
//! then compared with all new ones, and so is each branch whose partner it could take. Once there is no further such
//! branch, no exchange of partners can enlarge the matching. The guess thus decides only the cost, and never the
//! result.

use super::checker::Checker;
use super::matching;
use crate::json::model::{Graph, NodeId};
use crate::json_text::{KeyOrder, Value};
use std::collections::{HashMap, HashSet};

/// If two versions of a combination such as `oneOf` both have at least this many branches, a compatibility check first
/// guesses which branches belong together, to avoid comparing every pair.
pub(super) const MIN_BRANCHES: usize = 8;
/// For this many rounds, the search for matching branches compares only selected old branches with all new ones. After
/// that, it compares all remaining pairs.
const MAX_ROUNDS: usize = 3;

/// Whether each branch of the shorter list has a compatible partner of its own in the other list. Returns `None` while
/// the outcome of some pair is not known.
///
/// Comparing all pairs would be quadratic, so each old branch is first compared only with a guessed partner.
pub(super) fn is_complete(checker: &mut Checker<'_>, old: &[NodeId], new: &[NodeId], swapped: bool) -> Option<bool> {
    let lists = BranchLists { old, new, swapped };

    // `edges[row]` has the new branches that are known to be compatible with the old branch `row`.
    let mut edges = vec![Vec::new(); old.len()];
    for (row, guess) in guess_partners(checker, old, new, swapped).into_iter().enumerate() {
        if let Some(column) = guess
            && lists.are_compatible(checker, row, column)
        {
            edges[row].push(column);
        }
    }
    if checker.needs_more() {
        return None;
    }

    if lists.has_too_many_unmatchable(checker, &edges)? {
        return Some(false);
    }
    lists.complete_matching(checker, edges)
}

/// The branches of the old and the new version of a combination such as `oneOf`. The methods call an index into `old` a
/// row, and an index into `new` a column.
struct BranchLists<'l> {
    old: &'l [NodeId],
    new: &'l [NodeId],
    swapped: bool,
}

impl BranchLists<'_> {
    fn needed_matches(&self) -> usize {
        self.old.len().min(self.new.len())
    }

    /// Whether the old branch `row` is known to be compatible with the new branch `column`. It returns false for a pair
    /// that has not been compared yet, which the checker then notes as needed.
    fn are_compatible(&self, checker: &mut Checker<'_>, row: usize, column: usize) -> bool {
        checker.ask(self.old[row], self.new[column], self.swapped).is_some_and(|outcome| outcome.compatible)
    }

    /// Whether so many old branches are compatible with no new branch that the two unions cannot be matched. It tests
    /// only as many as that proof needs, which saves work when a break in a shared definition affects every branch.
    /// Returns `None` if the checker exceeds a limit.
    fn has_too_many_unmatchable(&self, checker: &mut Checker<'_>, edges: &[Vec<usize>]) -> Option<bool> {
        let spare_rows = self.old.len() - self.needed_matches();
        let unmatched_rows: Vec<_> = (0..self.old.len()).filter(|&row| edges[row].is_empty()).collect();

        let mut unmatchable_count = 0;
        for &row in unmatched_rows.get(..=spare_rows).unwrap_or_default() {
            if checker.is_exhausted() {
                return None;
            }
            let has_partner = (0..self.new.len()).any(|column| self.are_compatible(checker, row, column));
            if !has_partner {
                unmatchable_count += 1;
            }
        }
        Some(unmatchable_count > spare_rows && !checker.needs_more())
    }

    /// Adds compatible pairs to `edges` until the matching is complete (`true`) or cannot grow (`false`). Returns
    /// `None` while the outcome of some pair is not known.
    ///
    /// A row is a branch of the old union, and a column one of the new union. `edges` lists the columns that each row
    /// is known to be compatible with. Comparing all pairs is slow, so each round expands only some rows, which means
    /// comparing them with all columns: those without a partner, and those whose partner an expanded row could use.
    fn complete_matching(&self, checker: &mut Checker<'_>, mut edges: Vec<Vec<usize>>) -> Option<bool> {
        let mut unexpanded_rows: Vec<_> = (0..self.old.len()).collect();
        let mut contested_columns = HashSet::<usize>::new();
        let mut round = 0;
        while !checker.needs_more() {
            let partners = matching::maximum(&edges, self.new.len());
            if partners.iter().flatten().count() == self.needed_matches() {
                return Some(true);
            }

            let needs_expansion = |row: &mut usize| {
                round == MAX_ROUNDS || partners[*row].is_none_or(|column| contested_columns.contains(&column))
            };
            let rows_to_expand: Vec<_> = unexpanded_rows.extract_if(.., needs_expansion).collect();
            if rows_to_expand.is_empty() {
                return Some(false);
            }

            for row in rows_to_expand {
                edges[row] = (0..self.new.len()).filter(|&column| self.are_compatible(checker, row, column)).collect();
                contested_columns.extend(&edges[row]);
                if checker.is_exhausted() {
                    return None;
                }
            }
            round += 1;
        }
        None
    }
}

/// Guesses for each old branch the index of the new branch that continues it. Branches with the same `$ref` and
/// constants are paired first, and the others in their order.
fn guess_partners(checker: &mut Checker<'_>, old: &[NodeId], new: &[NodeId], swapped: bool) -> Vec<Option<usize>> {
    let (old_graph, new_graph) = checker.graphs.sides(swapped);
    let mut columns = HashMap::<_, Vec<_>>::new();
    for (column, &branch) in new.iter().enumerate().rev() {
        columns.entry(constants_of(new_graph, branch, checker)).or_default().push(column);
    }
    let guesses: Vec<_> =
        old.iter().map(|&branch| columns.get_mut(&constants_of(old_graph, branch, checker))?.pop()).collect();

    let mut others: Vec<_> = columns.into_values().flatten().collect();
    others.sort_unstable();
    let mut others = others.into_iter();
    guesses.into_iter().map(|guess| guess.or_else(|| others.next())).collect()
}

/// Returns a key by which to recognize a branch in the other version: its `$ref`, and the `const` or first `enum` value
/// of the branch and of each of its properties.
fn constants_of(graph: &Graph, branch: NodeId, checker: &mut Checker<'_>) -> String {
    let Some(source) = graph.node(branch).source else { return String::new() };
    let schema = graph.documents[source.document].value(source.value);
    let parts = std::iter::once(schema).chain(schema.get("allOf").into_iter().flat_map(Value::items));
    let properties = parts.filter_map(|part| part.get("properties")).flat_map(Value::members);

    let mut text = schema.get("$ref").and_then(Value::as_str).unwrap_or_default().to_owned();
    for subschema in properties.map(|(_, property)| property).chain([schema]) {
        checker.spend(1);
        let constant = subschema.get("const").or_else(|| subschema.get("enum")?.item(0));
        text.extend(constant.map(|value| value.to_text(KeyOrder::Kept)));
    }
    checker.spend(text.len() / 64);
    text
}
