//! The [`Harm`]s behind the findings of JSON Schema.
//!
//! An element is a place in its own document, because each importer reaches it under another name and has another kind of
//! difference for it. A branch is named by its tag or title if it has one, so that others may be inserted before it.

use super::causes::{COMBINATIONS, NOTES};
use super::model::Graph;
use super::schema::JsonSchema;
use super::written::Node;
use crate::cause::{Cause, Direction, Step};
use crate::harm::{Harm, HarmKind};
use crate::json_text::{JsonKind, KeyOrder, Value};
use registrar_text::{escape_pointer_step, unescape_pointer_step};
use std::collections::HashSet;

/// The keywords whose members are names, and no keywords.
const NAME_MAPS: [&str; 5] = ["properties", "patternProperties", "definitions", "$defs", "dependentSchemas"];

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
            ([keyword, ..], _) => place.of_keyword(keyword, direction),
            ([], _) => vec![HarmKind::Keyword.change(&place.element, spell(place.old.value), spell(place.new.value))],
        })
    }

    /// Whether the keyword of a loss has been edited in a subschema that both versions have.
    pub(crate) fn is_at_edit(&self, loss: &Cause) -> bool {
        let Some(steps) = steps_of(&loss.site.owner) else { return true };
        let (place, [keyword, ..]) = self.documents(loss.site.reference.as_deref()).follow(&steps) else { return true };
        let differs = |Subschemas { new, old, .. }| spell(new.value) != spell(old.value);
        let is_undeclared = match loss.probe.route.last() {
            Some(Step::Member(name)) => {
                keyword == "additionalProperties" && differs(place.child("properties").child(name))
            }
            _ => false,
        };
        place.old.value.is_some() && (is_undeclared || differs(place.child(keyword)))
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
        let label = label_of(&self.new);
        branches.filter(|branch| branch.get(keyword).is_some()).min_by_key(|branch| label_of(branch) != label)
    }

    fn child(&self, key: &str) -> Self {
        Self {
            element: format!("{}/{}", self.element, escape_pointer_step(key)),
            new: self.new.child(key),
            old: self.old.child(key),
        }
    }

    fn branch(&self, index: &str) -> Self {
        let by_index = self.child(index);
        let label = label_of(&by_index.new);
        let [in_new, in_old] = [&self.new, &self.old]
            .map(|list| list.items().filter(|branch| label_of(branch) == label).collect::<Vec<_>>());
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
        if matches!(keyword, "enum" | "anyOf" | "oneOf") && reader.value.is_some() {
            let name = |item: Node<'_>| item.tag().unwrap_or_else(|| spell(item.value));
            let known: HashSet<_> = reader.items().map(name).collect();
            let missing = writer.items().map(name).filter(|item| !known.contains(item));
            let harms: Vec<_> = missing.map(|item| HarmKind::MissingValue.change(&element, item, "")).collect();
            if !harms.is_empty() {
                return harms;
            }
        }
        vec![HarmKind::Keyword.change(&element, spell(old.value), spell(new.value))]
    }
}

fn label_of(branch: &Node<'_>) -> String {
    branch
        .get("$ref")
        .map(|target| spell(Some(target)))
        .or_else(|| branch.tag())
        .unwrap_or_else(|| spell(branch.get("title").or(branch.get("type"))))
}

/// Prints a value with its members sorted, and without descriptions and other notes.
fn spell(value: Option<Value<'_>>) -> String {
    let mut words = Vec::new();
    let mut waiting = Vec::from_iter(value.map(|value| ("", value)));
    while let Some((key, value)) = waiting.pop() {
        let is_note = |(name, _): &(&str, Value<'_>)| !NAME_MAPS.contains(&key) && NOTES.contains(name);
        let mut parts: Vec<_> = value.members().filter(|member| !is_note(member)).collect();
        parts.sort_by_key(|(name, _)| *name);
        parts.extend(value.items().map(|item| ("", item)));

        words.push(match value.kind() {
            JsonKind::Object => format!("{key}{{{}}}", parts.len()),
            JsonKind::Array => format!("{key}[{}]", parts.len()),
            _ => format!("{key}={}", value.to_text(KeyOrder::Kept)),
        });
        waiting.append(&mut parts);
    }
    words.join(" ")
}
