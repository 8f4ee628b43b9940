//! The [`Harm`]s behind the findings of JSON Schema.
//!
//! An element is a place in its own document, because each importer reaches it under another name and has another kind of
//! difference for it. A branch is named by its tag or title if it has one, so that others may be inserted before it.

use super::branch_pairs::OneSidedUnion;
use super::causes::COMBINATIONS;
use super::losses::is_overlap;
use super::model::Graph;
use super::schema::JsonSchema;
use super::written::{NAME_MAPS, Node, spell};
use crate::Budget;
use crate::cause::{Cause, Direction, Step};
use crate::harm::{Harm, HarmKind};
use registrar_text::{escape_pointer_step, unescape_pointer_step};
use std::collections::HashSet;

pub(crate) struct JsonHarms<'a> {
    new: &'a Graph,
    old: &'a Graph,
}

/// A subschema in both versions.
struct Subschemas<'a> {
    element: String,
    new: Node<'a>,
    old: Node<'a>,
}

impl<'a> JsonHarms<'a> {
    pub(crate) fn new(new: &'a JsonSchema, old: &'a JsonSchema) -> Option<Self> {
        Some(Self { new: new.graph().ok()?, old: old.graph().ok()? })
    }

    pub(crate) fn of_cause(&self, cause: &Cause, direction: Direction) -> Option<Vec<Harm>> {
        let steps = steps_of(&cause.site.owner)?;
        let (mut place, rest) = self.documents(cause.site.reference.as_deref()).follow(&steps);
        // A `$ref` has got another target, so the change is where that is used.
        if place.old.value.zip(place.new.value).is_none_or(|(old, new)| old.same(new)) {
            place.element = format!("{} {}", cause.name, place.element);
        }

        Some(match (rest, cause.probe.route.last()) {
            ([keyword, name], _) if keyword == "properties" => vec![place.of_property(name, direction)],
            ([keyword], Some(Step::Member(name)))
                if cause.difference.is_none()
                    && name != "*"
                    && matches!(&**keyword, "required" | "additionalProperties") =>
            {
                vec![place.of_property(name, direction)]
            }
            ([keyword], _) if is_overlap(cause) => vec![place.child(keyword).change()],
            ([keyword, ..], _) => place.of_keyword(keyword, direction),
            ([], _) => vec![place.change()],
        })
    }

    pub(crate) fn type_change_at(&self, pointer: &str) -> Option<Vec<Harm>> {
        let steps = steps_of(&format!("{pointer}/type"))?;
        Some(self.documents(None).follow(&steps).0.of_keyword("type", Direction::Backward))
    }

    fn documents(&self, reference: Option<&str>) -> Subschemas<'a> {
        let [new, old] = [self.new, self.old].map(|graph| Node::of_document(graph, reference));
        Subschemas { element: "#".to_owned(), new, old }
    }
}

fn steps_of(pointer: &str) -> Option<Vec<String>> {
    Some(pointer.strip_prefix('#')?.split('/').skip(1).map(unescape_pointer_step).collect())
}

impl<'a> Subschemas<'a> {
    /// Goes to the innermost subschema around the end of a pointer, and returns the steps within that.
    fn follow(mut self, mut steps: &[String]) -> (Self, &[String]) {
        while let [keyword, rest @ ..] = steps {
            // The old version may have kept in a definition what the new one has in place.
            if self.old.get(keyword).is_none() && self.new.get("$ref").is_none() {
                self.old = self.old.resolved();
            }
            if self.old.get(keyword).is_none() && !rest.is_empty() {
                self.old = self.former_branch(keyword).unwrap_or(self.old);
            }
            let is_combination = COMBINATIONS.contains(&keyword.as_str());
            let has_members = is_combination || NAME_MAPS.contains(&keyword.as_str());
            (self, steps) = match rest {
                [] => break,
                [_] if has_members => break,
                [index, rest @ ..] if is_combination => (self.child(keyword).branch(index), rest),
                [name, rest @ ..] if has_members => (self.child(keyword).child(name), rest),
                _ => (self.child(keyword), rest),
            };
        }
        (self, steps)
    }

    /// Returns the old branch that has lost the combination around it, as when an object is no longer nullable.
    fn former_branch(&self, keyword: &str) -> Option<Node<'a>> {
        let lists = COMBINATIONS.map(|combination| self.old.child(combination));
        let branches = lists.iter().flat_map(Node::items).map(|branch| branch.resolved());
        let label = self.new.label();
        branches.filter(|branch| branch.get(keyword).is_some()).min_by_key(|branch| branch.label() != label)
    }

    fn child(&self, key: &str) -> Self {
        Self {
            element: format!("{}/{}", self.element, escape_pointer_step(key)),
            new: self.new.child(key),
            old: self.old.child(key),
        }
    }

    fn change(&self) -> Harm {
        HarmKind::Keyword.change(&self.element, spell(self.old.value), spell(self.new.value))
    }

    fn branch(&self, index: &str) -> Self {
        let by_index = self.child(index);
        let label = by_index.new.label();
        let [in_new, in_old] = [&self.new, &self.old]
            .map(|list| list.items().filter(|branch| branch.label() == label).collect::<Vec<_>>());
        match (&in_new[..], &in_old[..]) {
            ([_], [old]) => Self { element: format!("{}/({label})", self.element), old: old.clone(), ..by_index },
            _ => by_index,
        }
    }

    fn of_property(&self, name: &str, direction: Direction) -> Harm {
        let requires = |node: &Node<'_>| {
            node.get("required").is_some_and(|names| names.items().any(|item| item.as_str() == Some(name)))
        };
        let (reader, writer) = direction.arrange(&self.new, &self.old);
        let Self { element, new, old } = self.child("properties").child(name);

        if requires(reader) && !requires(writer) {
            HarmKind::Required.at(&element)
        } else if old.value.is_some() && new.value.is_some() {
            HarmKind::Keyword.change(&element, spell(old.value), spell(new.value))
        } else {
            let [old, new] =
                [old, new].map(|node| node.value.map(|value| format!("declared {}", spell(value.get("type")))));
            HarmKind::Keyword.change(&element, old.unwrap_or_default(), new.unwrap_or_default())
        }
    }

    /// Each value or branch that a list has lost is a harm, so that it may gain and lose others.
    fn of_keyword(&self, keyword: &str, direction: Direction) -> Vec<Harm> {
        let Self { element, new, old } = self.child(keyword);
        let (reader, writer) = direction.arrange(&new, &old);
        let missing = match (keyword, reader.value) {
            ("enum" | "anyOf" | "oneOf", Some(_)) => missing_items(reader, writer),
            ("anyOf" | "oneOf", None) => other_branches(self),
            _ => Vec::new(),
        };
        if missing.is_empty() {
            return vec![HarmKind::Keyword.change(&element, spell(old.value), spell(new.value))];
        }
        missing.into_iter().map(|name| HarmKind::MissingValue.change(&element, name, "")).collect()
    }
}

/// Names the writer's items that the reader's list lacks. A branch whose text has only moved is not among them.
fn missing_items(reader: &Node<'_>, writer: &Node<'_>) -> Vec<String> {
    let shared = shared_tags(writer.items());
    let names = |item: Node<'_>| [name_of_item(&item, &shared), spell(item.resolved().value)];
    let known: HashSet<_> = reader.items().flat_map(names).collect();
    let missing = writer.items().map(names).filter(|names| !names.iter().any(|name| known.contains(name)));
    missing.map(|[name, _]| name).collect()
}

/// Names the branches of a union that only one version has, except for the one that stays.
fn other_branches(place: &Subschemas<'_>) -> Vec<String> {
    let Some(union) = OneSidedUnion::find(&place.new, &place.old, &mut Budget::default()) else { return Vec::new() };
    let shared = shared_tags(union.others.iter().cloned().chain([union.kept]));
    union.others.iter().map(|item| name_of_item(item, &shared)).collect()
}

/// A constant that several branches have, such as a version, names none of them.
fn shared_tags<'a>(items: impl Iterator<Item = Node<'a>>) -> HashSet<String> {
    let mut seen = HashSet::new();
    items.filter_map(|item| item.tag()).filter(|tag| !seen.insert(tag.clone())).collect()
}

fn name_of_item(item: &Node<'_>, shared_tags: &HashSet<String>) -> String {
    item.tag().filter(|tag| !shared_tags.contains(tag)).unwrap_or_else(|| spell(item.value))
}
