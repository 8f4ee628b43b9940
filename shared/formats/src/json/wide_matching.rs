//! Whether each branch of the shorter of two long lists has a partner in the other, without comparing every pair.
//!
//! Each old branch is first compared only with the new branch that has its constants. A branch that stays unmatched is
//! then compared with all new ones, and so is each branch whose partner it could take. Once there is no further such
//! branch, no exchange of partners can enlarge the matching. The guess thus decides only the cost, and never the
//! result.

use super::checker::Checker;
use super::matching;
use super::model::{Graph, NodeId};
use crate::json_text::{KeyOrder, Value};
use std::collections::{HashMap, HashSet};

/// Shorter lists are compared pair by pair.
pub(super) const MIN_BRANCHES: usize = 8;
/// After so many rounds, all remaining pairs are compared at once.
const MAX_ROUNDS: usize = 3;

/// Returns `None` while the outcome of some pair is not known.
pub(super) fn is_complete(checker: &mut Checker<'_>, old: &[NodeId], new: &[NodeId], swapped: bool) -> Option<bool> {
    let guesses = guess_partners(checker, old, new, swapped);
    let fits = |checker: &mut Checker<'_>, row: usize, column: usize| {
        checker.ask(old[row], new[column], swapped).is_some_and(|outcome| outcome.compatible)
    };
    let mut edges: Vec<Vec<usize>> = Vec::new();
    for (row, guess) in guesses.into_iter().enumerate() {
        edges.push(guess.into_iter().filter(|&column| fits(checker, row, column)).collect());
    }

    if checker.needs_more() {
        return None;
    }

    // A break in a shared definition leaves every branch unmatched. The first few that fit nothing decide already.
    let needed = old.len().min(new.len());
    let spare = old.len() - needed;
    let unmatched: Vec<_> = (0..old.len()).filter(|&row| edges[row].is_empty()).collect();
    let mut hopeless = 0;
    for &row in unmatched.get(..=spare).unwrap_or_default() {
        if checker.is_exhausted() {
            return None;
        }
        hopeless += usize::from(!(0..new.len()).any(|column| fits(checker, row, column)));
    }
    if hopeless > spare && !checker.needs_more() {
        return Some(false);
    }

    let mut incomplete: Vec<_> = (0..old.len()).collect();
    let mut contested = HashSet::<usize>::new();
    let mut round = 0;
    while !checker.needs_more() {
        let partners = matching::maximum(&edges, new.len());
        let count = partners.iter().flatten().count();
        let may_gain =
            |row: &mut usize| round == MAX_ROUNDS || partners[*row].is_none_or(|column| contested.contains(&column));
        let rows: Vec<_> = incomplete.extract_if(.., may_gain).collect();
        if count == needed || rows.is_empty() {
            return Some(count == needed);
        }

        for row in rows {
            edges[row] = (0..new.len()).filter(|&column| fits(checker, row, column)).collect();
            contested.extend(&edges[row]);
            if checker.is_exhausted() {
                return None;
            }
        }
        round += 1;
    }
    None
}

/// Pairs the branches that have the same constants, and then the others in their order.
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

/// Returns the `$ref` of a branch, its constant and those of its properties.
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
