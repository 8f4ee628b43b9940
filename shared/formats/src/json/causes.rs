//! The causes of JSON Schema's differences. A path leads through `$ref` and ends at a combination, so it is followed in
//! the documents of both versions, and then on to the keyword that has changed.

use super::branch_pairs::OneSidedUnion;
use super::changes::{KeywordChange, MAX_HOPS, Place, STEPS_PER_MEMBER, dotted};
use super::difference_kind::JsonDifferenceKind;
use super::model::Graph;
use super::value_claims;
use crate::cause::{Cause, Direction, Probe, brief};
use crate::difference::AnyDifferenceKind;
use crate::json_text::Value;
use crate::{Budget, Difference, MAX_DIFFERENCES};
use std::collections::HashSet;

/// A path does not escape the slash in a name such as `app.io/owner`.
fn slashed_names(mut waiting: Vec<Value<'_>>) -> HashSet<&str> {
    let mut names = HashSet::new();
    while let Some(value) = waiting.pop() {
        names.extend(value.members().map(|(name, _)| name).filter(|name| name.contains('/')));
        waiting.extend(value.items().chain(value.members().map(|(_, member)| member)));
    }
    names
}

fn steps<'p>(path: &'p str, slashed: &HashSet<&str>) -> Vec<&'p str> {
    let mut rest = path.strip_prefix("#/").unwrap_or_default();
    let mut all = Vec::new();
    while !rest.is_empty() {
        let ends = rest.match_indices('/').map(|(at, _)| at).chain([rest.len()]).take(MAX_HOPS);
        let end =
            ends.reduce(|best, end| if slashed.contains(&rest[..end]) { end } else { best }).unwrap_or(rest.len());
        all.push(&rest[..end]);
        rest = rest.get(end + 1..).unwrap_or_default();
    }
    all
}

pub(super) fn of(
    new: &Graph,
    old: &Graph,
    direction: Direction,
    differences: &[Difference],
    budget: &mut Budget,
) -> Vec<Cause> {
    if differences.is_empty() {
        return Vec::new();
    }

    let slashed = slashed_names(new.documents.iter().chain(&old.documents).map(|document| document.root()).collect());
    let top = Place::top(new, old, direction);
    let explained = |difference: &Difference| {
        let plain = Cause::plain(difference, direction);
        let path = steps(&difference.path, &slashed);
        if !difference.info.is_empty() || budget.spend(path.len() * (STEPS_PER_MEMBER + difference.path.len())).is_err()
        {
            return vec![plain];
        }

        let (place, rest) = top.clone().follow(&path);
        let is_about_union = rest.is_empty() && OneSidedUnion::find(&place.new, &place.old, budget).is_some();
        let named = if is_about_union { None } else { place.named(difference.kind.0, rest) };
        let changes = named.map_or_else(|| place.suspects(budget), |change| vec![change]);
        if changes.is_empty() {
            let probe = Probe { route: place.route.clone(), ..Probe::default() };
            return vec![Cause { name: dotted(&place.route), site: place.new.site(), probe, ..plain }];
        }
        changes.into_iter().map(|change| described(change, plain.clone(), direction)).collect()
    };
    let causes: Vec<_> = differences.iter().flat_map(explained).take(MAX_DIFFERENCES).collect();

    // If the budget ends, as that of a server's advice may, the causes still name the edited keywords.
    value_claims::corrected(new, old, direction, &causes, budget).unwrap_or(causes)
}

fn described(
    KeywordChange { place, clause, edit, removed, .. }: KeywordChange<'_>,
    plain: Cause,
    direction: Direction,
) -> Cause {
    let name = dotted(&place.route);
    let (reader, writer) = direction.arrange("new", "old");
    let what = if name.is_empty() { "The schema".to_owned() } else { format!("The property {name}") };

    let kind = plain.difference.as_ref().map(|difference| difference.kind.0);
    let reason = match kind {
        Some(AnyDifferenceKind::Json(JsonDifferenceKind::OptionalPropertyAddedToOpenContentModel)) => {
            format!(", and the {writer} version allows any value under its name")
        }
        Some(AnyDifferenceKind::Json(JsonDifferenceKind::PropertyRemovedFromClosedContentModel)) => {
            format!(", and the {reader} version allows no other properties")
        }
        _ => String::new(),
    };

    Cause {
        sentence: format!("{what} {clause}{reason}."),
        name,
        edit,
        doubt: removed.map(|old| format!("the new property may replace {}, whose values it does not get", brief(old))),
        site: place.new.site(),
        probe: Probe { route: place.route, ..Probe::default() },
        ..plain
    }
}
