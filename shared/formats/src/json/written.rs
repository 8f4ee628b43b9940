//! A cursor over the JSON documents of a schema as they are written, which knows its JSON pointer and can follow
//! `$ref`.

use super::model::Graph;
use crate::json_text::{JsonKind, KeyOrder, Value};
use crate::site::Site;
use registrar_text::escape_pointer_step;
use std::collections::BTreeSet;

const MAX_HOPS: usize = 16;
const MAX_PARTS: usize = 32;
pub(crate) const COMBINATIONS: [&str; 3] = ["allOf", "anyOf", "oneOf"];
/// The keywords that allow or forbid values. Any other name is an annotation.
#[rustfmt::skip]
pub(crate) const ASSERTIONS: [&str; 43] = [
    "$ref", "$dynamicRef", "$recursiveRef", "allOf", "anyOf", "oneOf", "not", "if", "then", "else", "type", "enum", "const",
    "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf", "minLength", "maxLength", "pattern", "format",
    "items", "prefixItems", "additionalItems", "unevaluatedItems", "contains", "minContains", "maxContains", "minItems", "maxItems",
    "uniqueItems", "properties", "patternProperties", "additionalProperties", "unevaluatedProperties", "propertyNames", "required",
    "minProperties", "maxProperties", "dependencies", "dependentRequired", "dependentSchemas",
];
/// The keywords that list the JSON types or the exact values that a subschema allows.
pub(crate) const VALUE_KEYWORDS: [&str; 3] = ["type", "enum", "const"];
/// The keywords that put a simple limit on a number, string, array or object, without using a subschema.
#[rustfmt::skip]
pub(crate) const LIMITS: [&str; 14] = [
    "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf", "minLength", "maxLength", "pattern",
    "format", "minItems", "maxItems", "uniqueItems", "minProperties", "maxProperties",
];
/// The keywords that [`spell`] leaves out when it prints a subschema for comparison. The ids by which users approve
/// findings depend on this list.
pub(crate) const NOTES: [&str; 10] = [
    "title",
    "description",
    "$comment",
    "examples",
    "$id",
    "$schema",
    "definitions",
    "$defs",
    "default",
    "connect.index",
];
/// The keywords whose value maps names to subschemas, so that its keys must not be taken for keywords.
pub(crate) const NAME_MAPS: [&str; 5] = ["properties", "patternProperties", "definitions", "$defs", "dependentSchemas"];

/// A JSON pointer into a schema or one of its references, with the value there. The pointer may lead to nothing.
#[derive(Clone)]
pub(crate) struct DocumentCursor<'a> {
    pub(crate) graph: &'a Graph,
    pub(crate) document: usize,
    pub(crate) pointer: String,
    pub(crate) value: Option<Value<'a>>,
}

impl<'a> DocumentCursor<'a> {
    pub(crate) fn root(graph: &'a Graph) -> Self {
        Self::at(graph, 0, graph.documents[0].root())
    }

    /// Returns a cursor at the root of the named reference, or of the schema itself for `None`. The cursor has no value
    /// if the schema has no such reference, or if no `$ref` has made the parser load it.
    pub(crate) fn of_document(graph: &'a Graph, reference: Option<&str>) -> Self {
        match graph.document_headers.iter().position(|header| *header.name == *reference.unwrap_or_default()) {
            Some(document) => Self::at(graph, document, graph.documents[document].root()),
            None => Self { value: None, ..Self::root(graph) },
        }
    }

    pub(crate) fn at(graph: &'a Graph, document: usize, value: Value<'a>) -> Self {
        let pointer = format!("#{}", graph.documents[document].root().pointer_to(value.id()));
        Self { graph, document, pointer, value: Some(value) }
    }

    pub(crate) fn get(&self, key: &str) -> Option<Value<'a>> {
        self.value?.get(key)
    }

    pub(crate) fn child(&self, key: &str) -> Self {
        let value = self.get(key).or_else(|| self.value?.item(key.parse().ok()?));
        Self { pointer: format!("{}/{}", self.pointer, escape_pointer_step(key)), value, ..*self }
    }

    pub(crate) fn site(&self) -> Site {
        let reference = (self.document > 0).then(|| self.graph.document_headers[self.document].name.to_string());
        Site { reference, owner: self.pointer.clone(), member: None }
    }

    pub(crate) fn target(&self) -> Option<Self> {
        let reference = self.get("$ref").or(self.get("$dynamicRef"))?;
        let (document, value) = self.graph.target_of(self.document, reference)?;
        Some(Self::at(self.graph, document, value))
    }

    pub(crate) fn resolved(&self) -> Self {
        std::iter::successors(self.target(), Self::target).take(MAX_HOPS).last().unwrap_or_else(|| self.clone())
    }

    /// Returns this subschema and those that it includes through `$ref` and `allOf`, breadth first, up to `MAX_PARTS`.
    pub(crate) fn parts(&self) -> Vec<Self> {
        let mut parts = Vec::from_iter(self.value.map(|_| self.clone()));
        let mut next = 0;
        while let Some(part) = parts.get(next) {
            let (target, list) = (part.target(), part.child("allOf"));
            parts.extend(target.into_iter().chain(list.items()).take(MAX_PARTS - parts.len()));
            next += 1;
        }
        parts
    }

    /// Whether this subschema has an `allOf`, and includes a subschema that declares the property `name`. It is false
    /// if this subschema restricts its undeclared properties, as with `"additionalProperties": false`.
    pub(crate) fn declares_in_part(&self, name: &str) -> bool {
        let declares = |part: &Self| part.get("properties").is_some_and(|list| list.get(name).is_some());
        self.get("allOf").is_some() && self.other_properties().is_none() && self.parts().iter().skip(1).any(declares)
    }

    pub(crate) fn is_false(&self) -> bool {
        self.value.and_then(Value::as_bool) == Some(false)
    }

    /// Whether this subschema may forbid a value.
    pub(crate) fn restricts(&self) -> bool {
        self.is_false() || self.keywords().next().is_some()
    }

    /// Returns the subschema of `additionalProperties`, or else that of `unevaluatedProperties`. Returns `None` if the
    /// object has neither keyword, or if that subschema restricts nothing.
    pub(crate) fn other_properties(&self) -> Option<Self> {
        let keyword =
            ["additionalProperties", "unevaluatedProperties"].into_iter().find(|key| self.get(key).is_some())?;
        Some(self.child(keyword)).filter(Self::restricts)
    }

    /// Returns the names and values of the properties that have a `const`, or an `enum` with a single value. Properties
    /// that this subschema includes through `$ref` or `allOf` count too.
    pub(crate) fn constant_properties(&self) -> impl Iterator<Item = (&'a str, Value<'a>)> + use<'a> {
        let lists = self.parts().into_iter().filter_map(|part| part.get("properties"));
        lists.flat_map(Value::members).filter_map(|(name, property)| {
            let only =
                property.get("enum").filter(|values| values.items().len() == 1).and_then(|values| values.item(0));
            Some((name, property.get("const").or(only)?))
        })
    }

    /// Returns the properties that allow a single value as one text, such as `kind ="refund"`, or `None` if there are
    /// none. This text tells a branch of a union from the others.
    pub(crate) fn tag(&self) -> Option<String> {
        let tags = self.constant_properties().map(|(name, value)| format!("{name} ={}", value.to_text(KeyOrder::Kept)));
        tags.collect::<BTreeSet<_>>().into_iter().reduce(|all, tag| all + " " + &tag)
    }

    /// Returns the keywords of this subschema that allow or forbid values. Annotations such as `title` are left out.
    pub(crate) fn keywords(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        self.value.into_iter().flat_map(Value::members).map(|(key, _)| key).filter(|key| ASSERTIONS.contains(key))
    }

    /// Returns `anyOf` or `oneOf` if that is this subschema's only keyword, apart from annotations such as `title`.
    pub(crate) fn union_keyword(&self) -> Option<&'a str> {
        let mut keywords = self.keywords();
        keywords.next().filter(|first| matches!(*first, "anyOf" | "oneOf") && keywords.next().is_none())
    }

    /// Returns a text that identifies a union's branch: its `$ref`, or else its constant properties, or else its title.
    pub(crate) fn name(&self) -> Option<String> {
        let spelled = |key| self.get(key).map(|value| spell(Some(value)));
        spelled("$ref").or_else(|| self.tag()).or_else(|| spelled("title"))
    }

    /// Returns a name for a union's branch that does not depend on its position: its `$ref`, its constant properties,
    /// its title or its type, whichever it has first in that order.
    pub(crate) fn label(&self) -> String {
        self.name().unwrap_or_else(|| spell(self.get("type")))
    }

    /// Returns the names of the members of a keyword such as `properties`.
    pub(crate) fn names_in(&self, keyword: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        self.get(keyword).into_iter().flat_map(Value::members).map(|(name, _)| name)
    }

    pub(crate) fn items(&self) -> impl Iterator<Item = Self> {
        (0..self.value.map_or(0, |list| list.items().len())).map(|index| self.child(&index.to_string()))
    }

    pub(crate) fn text(&self) -> Option<String> {
        self.value.map(|value| value.to_text(KeyOrder::Kept))
    }
}

/// Returns a text by which to compare or hash a subschema. It is not JSON, does not depend on the order of members, and
/// leaves out the keywords in `NOTES`, such as `description`. `None` gives an empty text.
pub(crate) fn spell(value: Option<Value<'_>>) -> String {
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
