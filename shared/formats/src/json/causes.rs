//! The causes of JSON Schema's differences. A path leads through `$ref` and ends at a combination, so it is followed in the
//! documents of both versions, and then on to the keyword that has changed.

use super::branch_pairs::OneSidedUnion;
use super::break_likelihood::BreakLikelihood;
use super::model::Graph;
use super::written::{NOTES, Node, spell};
use crate::cause::{Cause, Direction, Edit, Probe, Step, brief};
use crate::json_text::{JsonKind, Value};
use crate::{Budget, Difference, MAX_DIFFERENCES};
use std::collections::{HashMap, HashSet, VecDeque};

const MAX_HOPS: usize = 16;
const MAX_CHANGES: usize = 200;
const STEPS_PER_MEMBER: usize = 64;
pub(super) const COMBINATIONS: [&str; 3] = ["allOf", "anyOf", "oneOf"];

/// The same place in both versions.
#[derive(Clone)]
struct Place<'a> {
    new: Node<'a>,
    old: Node<'a>,
    route: Vec<Step>,
    direction: Direction,
}

/// A keyword or property that differs.
struct Change<'a> {
    place: Place<'a>,
    keyword: &'a str,
    /// What happens to the property, as in "is new".
    clause: String,
    edit: Option<Edit>,
    /// A property that is removed beside a new one.
    removed: Option<&'a str>,
    suspicion: BreakLikelihood,
}

impl Change<'_> {
    /// Returns the document and the pointer of the subschema that has changed.
    fn subschema(&self) -> (usize, String) {
        let Node { document, pointer, .. } = &self.place.new;
        let around = pointer.rsplit_once('/').filter(|_| !matches!(self.keyword, "properties" | "schema"));
        (*document, around.map_or(pointer.as_str(), |(subschema, _)| subschema).to_owned())
    }
}

impl<'a> Place<'a> {
    fn child(&self, key: &str, step: Option<Step>) -> Self {
        Self {
            new: self.new.child(key),
            old: self.old.child(key),
            route: self.route.iter().cloned().chain(step).collect(),
            direction: self.direction,
        }
    }

    fn resolved(&self) -> Self {
        Self { new: self.new.resolved(), old: self.old.resolved(), route: self.route.clone(), ..*self }
    }

    /// Follows each `$ref`, unless the keyword stands beside it.
    fn resolved_for(&self, keyword: &str) -> Self {
        let [new, old] =
            [&self.new, &self.old].map(|node| if node.get(keyword).is_some() { node.clone() } else { node.resolved() });
        Self { new, old, route: self.route.clone(), ..*self }
    }

    /// Pairs the branches of a combination: equal ones wherever they stand, and then the others by their tags, their type and their
    /// order. Also returns whether the list itself may be to blame, which it is not if the reader only has further tags.
    fn branches(&self, is_union: bool) -> (Vec<Self>, bool) {
        let [mut new, mut old] = [&self.new, &self.old].map(|list| list.items().collect::<Vec<_>>());
        let mut pairs = take_pairs(&mut new, &mut old, Node::text);
        pairs.extend(take_pairs(&mut new, &mut old, Node::tag));

        // Branches with other tags are other events, unless they have the same properties.
        let are_tagged = is_union && new.iter().chain(&old).all(|branch| branch.tag().is_some());
        if are_tagged {
            let names = |branch: &Node<'_>| {
                Some(branch.resolved().get("properties")?.members().map(|(name, _)| name).collect())
            };
            pairs.extend(take_pairs(&mut new, &mut old, names));
        } else {
            pairs.extend(take_pairs(&mut new, &mut old, |branch| branch.child("type").text()));
        }
        let is_changed =
            if are_tagged { !self.direction.arrange(&new, &old).1.is_empty() } else { new.len() != old.len() };
        if !is_changed {
            pairs.extend(new.into_iter().zip(old));
        }

        let place = |(new, old)| Self { new, old, route: self.route.clone(), ..*self };
        (pairs.into_iter().map(place).collect(), is_changed)
    }

    /// Follows each `$ref` that has the same target in both versions.
    fn common_target(&self) -> Self {
        let step = |place: &Self| {
            let (new, old) = place.new.target().zip(place.old.target())?;
            (new.site() == old.site()).then(|| Self { new, old, route: place.route.clone(), ..*place })
        };
        std::iter::successors(step(self), step).take(MAX_HOPS).last().unwrap_or_else(|| self.clone())
    }

    /// Adds the change of a union that only one version has, and returns the branch that stays. That branch may be a shared
    /// definition, which nobody has edited, so the change is where the union stands or stood.
    fn compare_union(&self, union: OneSidedUnion<'a>, found: &mut Vec<Change<'a>>) -> Self {
        let mut place = self.common_target();
        let mut kept = place.clone();
        if union.is_new {
            (place.new, kept.new) = (place.new.resolved(), union.kept);
        } else {
            (place.old, kept.old) = (place.old.resolved(), union.kept);
        }

        let is_of_writer = union.is_new == (self.direction == Direction::Forward);
        let others: Vec<_> = union.others.iter().filter_map(Node::text).collect();
        let verb = if union.is_new { "now also allows" } else { "no longer allows" };
        found.push(Change {
            place: place.child(union.keyword, None),
            keyword: union.keyword,
            clause: format!("{verb} {}", brief(&others.join(" or "))),
            edit: None,
            removed: None,
            suspicion: BreakLikelihood::likely_if(is_of_writer),
        });
        kept
    }

    fn both_are(&self, kind: JsonKind) -> bool {
        [self.new.value, self.old.value].iter().all(|value| value.is_some_and(|value| value.kind() == kind))
    }

    fn property(&self, name: &str) -> Self {
        self.child("properties", None).child(name, Some(Step::Member(name.to_owned())))
    }

    fn keys(&self) -> Vec<&'a str> {
        let mut seen = HashSet::new();
        self.new
            .value
            .into_iter()
            .chain(self.old.value)
            .flat_map(Value::members)
            .map(|(key, _)| key)
            .filter(|key| seen.insert(*key))
            .collect()
    }

    /// Follows a path as far as both versions have a subschema, and returns the rest.
    fn follow<'p>(mut self, mut path: &'p [&'p str]) -> (Self, &'p [&'p str]) {
        loop {
            let Some(first) = path.first() else { return (self, path) };
            if !COMBINATIONS.contains(first) {
                self = self.resolved_for(first);
            }
            let (next, rest) = match path {
                ["properties", name, rest @ ..] => (self.property(name), rest),
                // The model orders branches in its own way, and has combinations that no text has, as for a list of types.
                [keyword, _, rest @ ..] if COMBINATIONS.contains(keyword) => {
                    let here = self.resolved_for(keyword);
                    if here.new.get(keyword).or(here.old.get(keyword)).is_some() {
                        return (self, &path[..1]);
                    }
                    (self.clone(), rest)
                }
                ["items" | "prefixItems", index, rest @ ..] if index.parse::<usize>().is_ok() => {
                    let keyword = if self.new.get("prefixItems").is_some() { "prefixItems" } else { "items" };
                    (self.child(keyword, None).child(index, index.parse().ok().map(Step::Item)), rest)
                }
                [keyword @ ("patternProperties" | "dependencies" | "dependentSchemas"), name, rest @ ..] => {
                    (self.child(keyword, None).child(name, None), rest)
                }
                ["additionalItems", rest @ ..] => (self.child("additionalItems", None), rest),
                [keyword @ ("items" | "additionalProperties"), rest @ ..] => {
                    (self.child(keyword, Some(step_into(keyword))), rest)
                }
                _ => return (self, path),
            };
            if !next.both_are(JsonKind::Object) {
                return (self, path);
            }
            (self, path) = (next, rest);
        }
    }

    fn property_change(&self, name: &str) -> Option<Change<'a>> {
        let requires = |node: &Node<'_>| {
            node.value
                .and_then(|one| one.get("required"))
                .is_some_and(|list| list.items().any(|one| one.as_str() == Some(name)))
        };
        let place = self.property(name);
        let (clause, edit) =
            match (place.new.value.is_some(), place.old.value.is_some(), requires(&self.new), requires(&self.old)) {
                (true, false, true, false) => ("is new and required", Some(Edit::Optional)),
                (true, false, ..) => ("is new", None),
                (false, true, ..) => ("is removed", None),
                (_, _, true, false) => ("becomes required", None),
                (_, _, false, true) => ("is no longer required", None),
                _ => return None,
            };
        let removed = edit.as_ref().and_then(|_| self.removed_property());
        let (reader, writer) = self.direction.arrange(&self.new, &self.old);
        let is_closed = |node: &Node<'_>| node.get("additionalProperties").and_then(Value::as_bool) == Some(false);
        let suspicion = match self.direction.arrange(place.new.value, place.old.value) {
            _ if requires(reader) && !requires(writer) => BreakLikelihood::Likely,
            (None, Some(_)) => {
                BreakLikelihood::likely_if(may_refuse_undeclared(reader, &writer.child("properties").child(name)))
            }
            (Some(_), None) if !is_closed(writer) => BreakLikelihood::Possible,
            _ => BreakLikelihood::Harmless,
        };
        Some(Change { place, keyword: "properties", clause: clause.to_owned(), edit, removed, suspicion })
    }

    fn removed_property(&self) -> Option<&'a str> {
        let kept: HashSet<_> = self.new.value?.get("properties")?.members().map(|(name, _)| name).collect();
        self.old.value?.get("properties")?.members().map(|(name, _)| name).find(|name| !kept.contains(name))
    }

    fn keyword_change(self, keyword: &'a str) -> Option<Change<'a>> {
        let clause = match (self.old.text(), self.new.text()) {
            (old, new) if old == new => return None,
            (Some(old), Some(new)) => format!("changes its {keyword} from {} to {}", brief(&old), brief(&new)),
            (Some(old), None) => format!("loses \"{keyword}\": {}", brief(&old)),
            (None, new) => format!("gains \"{keyword}\": {}", brief(&new?)),
        };
        let (reader, writer) = self.direction.arrange(self.new.value, self.old.value);
        let suspicion = BreakLikelihood::of_keyword(keyword, reader, writer);
        Some(Change { place: self, keyword, clause, edit: None, removed: None, suspicion })
    }

    /// Adds the changes of one keyword to `found`, and returns the subschemas that both versions have in it.
    fn compare(&self, keyword: &'a str, found: &mut Vec<Change<'a>>) -> Vec<Self> {
        let child = self.child(keyword, None);
        let [new_items, old_items] =
            [child.new.value, child.old.value].map(|list| list.into_iter().flat_map(Value::items).collect::<Vec<_>>());
        match keyword {
            "properties" => {
                let names = child.keys();
                found.extend(names.iter().filter_map(|name| self.property_change(name)));
                return names
                    .into_iter()
                    .map(|name| self.property(name))
                    .filter(|one| one.new.value.and(one.old.value).is_some())
                    .collect();
            }
            "required" => {
                found
                    .extend(new_items.iter().chain(&old_items).filter_map(|name| self.property_change(name.as_str()?)));
            }
            "items" | "additionalProperties" if child.both_are(JsonKind::Object) => {
                return vec![self.child(keyword, Some(step_into(keyword)))];
            }
            "items" | "prefixItems" if child.both_are(JsonKind::Array) && new_items.len() == old_items.len() => {
                return (0..new_items.len()).map(|at| child.child(&at.to_string(), Some(Step::Item(at)))).collect();
            }
            "patternProperties" | "dependentSchemas" if child.both_are(JsonKind::Object) => {
                return child.keys().into_iter().map(|name| child.child(name, None)).collect();
            }
            "$ref" | "$dynamicRef" if self.new.target().and(self.old.target()).is_some() => {
                return vec![self.resolved()];
            }
            _ if COMBINATIONS.contains(&keyword) => {
                let (branches, is_changed) = child.branches(keyword != "allOf" && child.both_are(JsonKind::Array));
                if is_changed {
                    found.extend(child.keyword_change(keyword));
                }
                return branches;
            }
            _ if NOTES.contains(&keyword) => {}
            _ => found.extend(child.keyword_change(keyword)),
        }
        Vec::new()
    }

    /// Returns the first changes at and below this place, the nearest first.
    fn changes(&self, budget: &mut Budget) -> Vec<Change<'a>> {
        let mut waiting = VecDeque::from([self.clone()]);
        let mut seen = HashSet::new();
        let mut found = Vec::new();
        while found.len() < MAX_CHANGES
            && let Some(mut place) = waiting.pop_front()
        {
            if let Some(union) = OneSidedUnion::find(&place.new, &place.old, budget) {
                place = place.compare_union(union, &mut found);
            }
            if place.new.get("$ref").is_some() != place.old.get("$ref").is_some() {
                place = place.resolved();
            }
            if !seen.insert([&place.new, &place.old].map(|node| (node.document, node.value.map(Value::id)))) {
                continue;
            }
            // Members are searched one by one, and each gets a copy of the pointer.
            let members = place.keys().len() + place.child("properties", None).keys().len();
            if budget.spend(members * (STEPS_PER_MEMBER + members + place.new.pointer.len())).is_err() {
                break;
            }
            if place.both_are(JsonKind::Object) {
                waiting.extend(place.keys().into_iter().flat_map(|keyword| place.compare(keyword, &mut found)));
            } else {
                found.extend(place.keyword_change("schema"));
            }
        }
        found
    }

    /// Returns the change that the rest of the path of a difference names.
    fn named(&self, kind: &str, rest: &[&str]) -> Option<Change<'a>> {
        if let ["properties" | "required", name, ..] = rest {
            return self.property_change(name).or_else(|| self.property(name).keyword_change("schema"));
        }
        let wanted = rest.first().copied().or(kind.starts_with("TYPE_").then_some("type"))?;
        let place = self.resolved_for(wanted);
        let keyword = place.keys().into_iter().find(|one| *one == wanted && !COMBINATIONS.contains(one))?;
        place.child(keyword, None).keyword_change(keyword)
    }

    /// Returns the changes at and below this place that are most likely to blame, one for each property of each branch.
    fn suspects(&self, budget: &mut Budget) -> Vec<Change<'a>> {
        let mut changes = self.changes(budget);
        let highest = changes.iter().map(|one| one.suspicion).max();
        changes.sort_by_key(|one| one.keyword != "type");
        let mut seen = HashSet::new();
        changes
            .retain(|one| Some(one.suspicion) == highest && seen.insert((dotted(&one.place.route), one.subschema())));
        if highest == Some(BreakLikelihood::Harmless) {
            changes.truncate(1);
        }
        changes
    }
}

/// Whether an object that does not declare a property demands more of it than this declaration does.
fn may_refuse_undeclared(object: &Node<'_>, declaration: &Node<'_>) -> bool {
    let Some(others) = object.other_properties() else { return false };
    let [others, declaration] = [&others, declaration].map(Node::resolved);
    others.is_false() || others.keywords().any(|keyword| spell(others.get(keyword)) != spell(declaration.get(keyword)))
}

/// Removes the branches that have equal keys from both lists, and returns them.
fn take_pairs<'a>(
    new: &mut Vec<Node<'a>>,
    old: &mut Vec<Node<'a>>,
    key: impl Fn(&Node<'a>) -> Option<String>,
) -> Vec<(Node<'a>, Node<'a>)> {
    let mut by_key = HashMap::<_, Vec<_>>::new();
    for (key, branch) in old.iter().rev().filter_map(|branch| Some((key(branch)?, branch))) {
        by_key.entry(key).or_default().push(branch);
    }
    let pairs: Vec<_> =
        new.iter().filter_map(|branch| Some((branch.clone(), by_key.get_mut(&key(branch)?)?.pop()?.clone()))).collect();

    let (taken_new, taken_old): (HashSet<_>, HashSet<_>) =
        pairs.iter().map(|(new, old)| (&new.pointer, &old.pointer)).unzip();
    new.retain(|branch| !taken_new.contains(&branch.pointer));
    old.retain(|branch| !taken_old.contains(&branch.pointer));
    pairs
}

pub(super) fn step_into(keyword: &str) -> Step {
    if keyword == "items" { Step::Item(0) } else { Step::Member("*".to_owned()) }
}

pub(super) fn dotted(route: &[Step]) -> String {
    route
        .iter()
        .filter_map(|step| if let Step::Member(name) = step { Some(name.as_str()) } else { None })
        .collect::<Vec<_>>()
        .join(".")
}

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
    let top = Place { new: Node::root(new), old: Node::root(old), route: Vec::new(), direction };
    let explained = |difference: &Difference| {
        let plain = Cause::plain(difference, direction);
        let path = steps(&difference.path, &slashed);
        if !difference.info.is_empty() || budget.spend(path.len() * (STEPS_PER_MEMBER + difference.path.len())).is_err()
        {
            return vec![plain];
        }
        let (place, rest) = top.clone().follow(&path);
        let is_about_union = rest.is_empty() && OneSidedUnion::find(&place.new, &place.old, budget).is_some();
        let named = if is_about_union { None } else { place.named(plain.kind, rest) };
        let changes = named.map_or_else(|| place.suspects(budget), |change| vec![change]);
        if changes.is_empty() {
            let probe = Probe { route: place.route.clone(), ..Probe::default() };
            return vec![Cause { name: dotted(&place.route), site: place.new.site(), probe, ..plain }];
        }
        changes.into_iter().map(|change| described(change, plain.clone(), direction)).collect()
    };
    differences.iter().flat_map(explained).take(MAX_DIFFERENCES).collect()
}

fn described(Change { place, clause, edit, removed, .. }: Change<'_>, plain: Cause, direction: Direction) -> Cause {
    let name = dotted(&place.route);
    let (reader, writer) = direction.arrange("new", "old");
    let what = if name.is_empty() { "The schema".to_owned() } else { format!("The property {name}") };
    let reason = match plain.kind {
        "OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL" => {
            format!(", and the {writer} version allows any value under its name")
        }
        "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL" => {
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
