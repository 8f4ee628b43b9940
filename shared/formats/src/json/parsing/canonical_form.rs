//! Finds duplicate branches in a JSON Schema, which are those that Confluent would print as the same text.

use std::mem::{Discriminant, discriminant};

use crate::fast_map::FastMap;
use crate::json::model::{AdditionalRule, ArrayRules, Graph, Node, NodeId, ObjectRules, SchemaKind, StringRules};
use crate::json_text::{KeyOrder, write_string};

/// The keywords that the parser knows in any draft, sorted. Other keywords are compared by their JSON text.
#[rustfmt::skip]
const KNOWN: &[&str] = &[
    "$anchor", "$defs", "$dynamicAnchor", "$dynamicRef", "$id", "$ref", "additionalItems", "additionalProperties",
    "allOf", "anyOf", "const", "contains", "default", "definitions", "dependencies", "dependentRequired",
    "dependentSchemas", "deprecated", "description", "else", "enum", "exclusiveMaximum", "exclusiveMinimum", "format",
    "id", "if", "items", "maxContains", "maxItems", "maxLength", "maxProperties", "maximum", "minContains", "minItems",
    "minLength", "minProperties", "minimum", "multipleOf", "not", "oneOf", "pattern", "patternProperties",
    "prefixItems", "properties", "propertyNames", "readOnly", "required", "then", "title", "type", "unevaluatedItems",
    "unevaluatedProperties", "uniqueItems", "writeOnly",
];

/// Some parts of a subschema that are quick to compare. Two subschemas that differ in them are no duplicates.
#[derive(PartialEq, Eq, Hash)]
pub(super) struct Sketch<'g> {
    kind: Discriminant<SchemaKind>,
    title: Option<&'g str>,
    description: Option<&'g str>,
    /// The text of a reference or a constant, or the first of the names or values that the subschema lists.
    first_text: Option<&'g str>,
}

impl<'g> Sketch<'g> {
    pub(super) fn of(node: &'g Node) -> Self {
        let first_text = match &node.kind {
            SchemaKind::Reference(reference) => Some(reference.text.as_str()),
            // The order of properties does not count.
            SchemaKind::Object(rules) => rules.properties.iter().map(|(name, _)| name).min(),
            kind => kind.listed_values().and_then(<[String]>::first).map(String::as_str),
        };
        let notes = node.notes();
        let (title, description) = (notes.title.as_deref(), notes.description.as_deref());
        Self { kind: discriminant(&node.kind), title, description, first_text }
    }
}

/// Gives each subschema a number, which is the same for two that Confluent would print as the same text. This finds the
/// duplicate branches of a combination such as `anyOf`.
#[derive(Default)]
pub(super) struct Forms {
    numbers: FastMap<String, usize>,
    of_nodes: FastMap<NodeId, usize>,
}

impl Forms {
    /// Returns a number that is equal for nodes which are written alike. It numbers children first, without recursion.
    pub(super) fn of(&mut self, graph: &Graph, id: NodeId) -> usize {
        let mut stack = vec![id];
        while let Some(top) = stack.last().copied() {
            if self.of_nodes.contains_key(&top) {
                stack.pop();
                continue;
            }
            let missing: Vec<NodeId> =
                graph.kind(top).children().into_iter().filter(|child| !self.of_nodes.contains_key(child)).collect();
            if !missing.is_empty() {
                stack.extend(missing);
                continue;
            }
            let text = self.print(graph, top);
            let count = self.numbers.len();
            let number = *self.numbers.entry(text).or_insert(count);
            self.of_nodes.insert(top, number);
        }
        self.of_nodes.get(&id).copied().unwrap_or_default()
    }

    fn print(&self, graph: &Graph, id: NodeId) -> String {
        let node = graph.node(id);
        let mut out = self.rules(&node.kind);
        let notes = node.notes();
        let default = notes.default.as_ref().map(|default| &default.text);
        for note in [notes.id.as_ref(), notes.title.as_ref(), notes.description.as_ref(), default] {
            out.push('|');
            write_optional(note.map(String::as_str), &mut out);
        }
        other_keywords(graph, node, &mut out);
        out
    }

    /// Prints the rules of a node as a text that is equal for nodes which are written alike. A child appears as the
    /// number of its form, so the children must have been numbered already.
    fn rules(&self, kind: &SchemaKind) -> String {
        match kind {
            SchemaKind::String(rules) => {
                let StringRules { typed, min_length, max_length, pattern, format } = &**rules;
                format!("string {typed} {min_length:?} {max_length:?} {pattern:?} {format:?}")
            }
            SchemaKind::Number(rules) => format!("{rules:?}"),
            SchemaKind::Boolean
            | SchemaKind::Null
            | SchemaKind::Empty
            | SchemaKind::True
            | SchemaKind::False
            | SchemaKind::MetaSchema(_) => {
                format!("{kind:?}")
            }
            SchemaKind::Enum(values) => format!("enum {values:?}"),
            SchemaKind::Const(value) => format!("const {value}"),
            SchemaKind::Reference(reference) => format!("ref {} {}", reference.dynamic, reference.text),
            SchemaKind::Object(rules) => self.object(rules),
            SchemaKind::Array(rules) => self.array(rules),
            SchemaKind::Not(_) | SchemaKind::Conditional(_) | SchemaKind::Combined(_) => {
                let keyword = match kind {
                    SchemaKind::Combined(combined) => combined.criterion.word(),
                    SchemaKind::Conditional(parts) if parts.then.is_none() => "if else",
                    SchemaKind::Conditional(_) => "if",
                    _ => "not",
                };
                format!("{keyword} {:?}", self.form_numbers(kind.children()))
            }
        }
    }

    fn object(&self, rules: &ObjectRules) -> String {
        let mut required: Vec<&String> = rules.required.iter().collect();
        required.sort();
        let mut properties = self.named(rules.properties.iter());
        properties.sort_unstable();
        let patterns = self.named(rules.patterns.iter().map(|(name, id)| (name.as_str(), *id)));
        format!(
            "object {} {properties:?} {required:?} {patterns:?} {:?} {:?} {:?} {:?} {:?} {:?} {:?}",
            rules.typed,
            self.rest(rules.additional),
            rules.min_properties,
            rules.max_properties,
            rules.needs,
            self.named(rules.needs_schema.iter()),
            self.form_numbers(rules.property_names),
            self.form_numbers(rules.unevaluated),
        )
    }

    fn array(&self, rules: &ArrayRules) -> String {
        format!(
            "array {} {:?} {:?} {:?} {:?} {:?} {:?} {} {:?} {:?} {:?}",
            rules.typed,
            self.form_numbers(rules.items),
            self.form_numbers(rules.tuple.iter().copied()),
            self.rest(rules.additional),
            self.form_numbers(rules.contains),
            rules.min_items,
            rules.max_items,
            rules.unique,
            rules.min_contains,
            rules.max_contains,
            self.form_numbers(rules.unevaluated),
        )
    }

    fn named<'n>(&self, list: impl Iterator<Item = (&'n str, NodeId)>) -> Vec<(&'n str, usize)> {
        list.map(|(name, id)| (name, self.number(id))).collect()
    }

    fn form_numbers(&self, ids: impl IntoIterator<Item = NodeId>) -> Vec<usize> {
        ids.into_iter().map(|id| self.number(id)).collect()
    }

    fn rest(&self, rest: AdditionalRule) -> (bool, Option<usize>) {
        (rest == AdditionalRule::Forbidden, rest.schema().map(|id| self.number(id)))
    }

    fn number(&self, id: NodeId) -> usize {
        self.of_nodes.get(&id).copied().unwrap_or_default()
    }
}

/// Appends `text` as a JSON string, or a dash if there is none.
fn write_optional(text: Option<&str>, out: &mut String) {
    match text {
        Some(text) => write_string(text, out),
        None => out.push('-'),
    }
}

/// Appends to `out` the keywords of a subschema that the parser does not know, with their values, sorted by name.
fn other_keywords(graph: &Graph, node: &Node, out: &mut String) {
    let Some((source, json)) =
        node.source.and_then(|source| graph.documents.get(source.document).map(|json| (source, json)))
    else {
        return;
    };
    let mut others: Vec<_> =
        json.value(source.value).members().filter(|(key, _)| KNOWN.binary_search(key).is_err()).collect();
    others.sort_by_key(|(key, _)| *key);
    for (key, value) in others {
        out.push('|');
        write_string(key, out);
        out.push_str(&value.to_text(KeyOrder::Sorted));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_known_keywords_are_sorted() {
        assert!(KNOWN.is_sorted());
    }
}
