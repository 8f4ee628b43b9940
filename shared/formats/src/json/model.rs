//! The model of a schema, which is compared (json-diff-rules.md §0): an arena, so that nothing about it is recursive.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use super::draft::Draft;
use crate::json_text::{Json, JsonKind, KeyOrder, Value};

/// The index of a node in its [`Graph`].
pub(super) type NodeId = usize;

/// The parsed model of a JSON Schema: the nodes for its subschemas, also referenced ones, and their JSON documents.
#[derive(Debug, Default)]
pub(super) struct Graph {
    pub(super) nodes: Vec<Node>,
    pub(super) documents: Vec<Arc<Json>>,
    pub(super) document_headers: Vec<DocumentHeader>,
    /// The node that each `$ref` or `$dynamicRef` leads to, by the location of that keyword's value.
    pub(super) reference_targets: HashMap<SchemaSource, NodeId>,
    pub(super) root: NodeId,
    /// Whether the schema has a draft from 2019-09 on. In those drafts, a branch of a combination that has several
    /// kinds of rules, such as `type` and `enum`, counts as several branches.
    pub(super) splits_branches: bool,
    /// The entries of `$defs` and `definitions` for each node, as keyword, name and node. The search for
    /// `confluent:tags` visits them. The map is empty for drafts 4 to 7.
    pub(super) definitions: HashMap<NodeId, Vec<(&'static str, String, NodeId)>>,
}

/// The name and the draft of one JSON document of a schema. The name is that of the schema reference, and is empty for
/// the schema's own text.
#[derive(Debug)]
pub(super) struct DocumentHeader {
    pub(super) name: Arc<str>,
    pub(super) draft: Draft,
}

#[derive(Clone, Debug)]
pub(super) struct Node {
    pub(super) kind: SchemaKind,
    /// The subschema's id, title, description and default. It is `None` if all are absent, which saves memory, since
    /// there may be hundreds of thousands of nodes.
    notes: Option<Box<Annotations>>,
    /// The JSON value from which the node was read. `None` if the node has no text of its own, as when it stands for
    /// only some keywords of an object, or for a built-in meta-schema.
    pub(super) source: Option<SchemaSource>,
}

/// The location of a JSON value in the text of a schema, or in that of one of its references.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct SchemaSource {
    pub(super) document: usize,
    pub(super) value: u32,
}

/// The id, title, description and default of a subschema. These keywords describe it, and do not restrict its values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Annotations {
    pub(super) id: Option<String>,
    pub(super) title: Option<String>,
    pub(super) description: Option<String>,
    pub(super) default: Option<DefaultValue>,
}

static NO_NOTES: Annotations = Annotations { id: None, title: None, description: None, default: None };

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct DefaultValue {
    /// The value of the keyword `default`, as JSON text.
    pub(super) text: String,
    /// Whether the default value is an object or an array. Confluent never counts two such defaults as equal.
    pub(super) is_container: bool,
}

#[derive(Clone, Debug)]
pub(super) enum SchemaKind {
    String(Box<StringRules>),
    Number(Box<NumberRules>),
    Boolean,
    Null,
    Object(Box<ObjectRules>),
    Array(Box<ArrayRules>),
    /// An `enum`, with each value as JSON text in which the members of objects are sorted.
    Enum(Vec<String>),
    /// A `const`, with its value as JSON text in which the members of objects are sorted.
    Const(String),
    Not(NodeId),
    Combined(Combined),
    Conditional(Conditional),
    Reference(Reference),
    /// A built-in meta-schema, such as that of draft 7, as the target of a `$ref`. The model has only its URI.
    MetaSchema(String),
    Empty,
    True,
    False,
}

#[derive(Clone, Debug, Default)]
pub(super) struct StringRules {
    /// Whether the keyword `type` names `string`. The compatibility check ignores this, but two branches of a
    /// combination that differ in it are not duplicates.
    pub(super) typed: bool,
    pub(super) min_length: Option<i64>,
    pub(super) max_length: Option<i64>,
    pub(super) pattern: Option<String>,
    /// The value of `format` in drafts 4 to 7, and always `None` in later drafts. The compatibility check uses it only
    /// to decide whether two branches of a combination are duplicates.
    pub(super) format: Option<String>,
}

/// The keywords that restrict a number. Each limit is kept as the text of its JSON number.
#[derive(Clone, Debug, Default)]
pub(super) struct NumberRules {
    pub(super) typed: bool,
    pub(super) integer: bool,
    pub(super) minimum: Option<String>,
    pub(super) maximum: Option<String>,
    pub(super) exclusive_minimum: Option<String>,
    pub(super) exclusive_maximum: Option<String>,
    pub(super) multiple_of: Option<String>,
}

/// What a keyword such as `additionalProperties` or `additionalItems` allows for members or items that have no
/// subschema of their own.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum AdditionalRule {
    #[default]
    Allowed,
    Forbidden,
    Schema(NodeId),
}

#[derive(Clone, Debug, Default)]
pub(super) struct ObjectRules {
    pub(super) typed: bool,
    pub(super) properties: NamedSchemas,
    pub(super) required: HashSet<String>,
    pub(super) additional: AdditionalRule,
    /// The entries of `patternProperties`, in the order in which Confluent tries them.
    pub(super) patterns: Vec<(String, NodeId)>,
    pub(super) property_names: Option<NodeId>,
    pub(super) min_properties: Option<i64>,
    pub(super) max_properties: Option<i64>,
    pub(super) needs: BTreeMap<String, BTreeSet<String>>,
    pub(super) needs_schema: NamedSchemas,
    pub(super) unevaluated: Option<NodeId>,
}

/// Named subschemas, such as the entries of `properties`, in the order of the text and with an index by name.
#[derive(Clone, Debug, Default)]
pub(super) struct NamedSchemas {
    list: Vec<(Arc<str>, NodeId)>,
    places: HashMap<Arc<str>, usize>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct ArrayRules {
    pub(super) typed: bool,
    pub(super) items: Option<NodeId>,
    pub(super) tuple: Vec<NodeId>,
    pub(super) additional: AdditionalRule,
    pub(super) contains: Option<NodeId>,
    pub(super) min_items: Option<i64>,
    pub(super) max_items: Option<i64>,
    pub(super) unique: bool,
    pub(super) min_contains: Option<String>,
    pub(super) max_contains: Option<String>,
    pub(super) unevaluated: Option<NodeId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Combinator {
    All,
    Any,
    One,
}

#[derive(Clone, Debug)]
pub(super) struct Combined {
    pub(super) criterion: Combinator,
    /// Whether the parser made this `allOf` from the keywords of one object, so that it is not in the text.
    pub(super) generated: bool,
    pub(super) branches: Vec<NodeId>,
    /// The branches without duplicates. Of several that Confluent would print as the same text, the first is kept.
    pub(super) distinct: Vec<NodeId>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Conditional {
    pub(super) condition: Option<NodeId>,
    pub(super) then: Option<NodeId>,
    pub(super) otherwise: Option<NodeId>,
}

#[derive(Clone, Debug)]
pub(super) struct Reference {
    /// The value of the `$ref` or `$dynamicRef` as it is written, such as `#/$defs/Address`.
    pub(super) text: String,
    pub(super) target: NodeId,
    /// Whether this is a `$dynamicRef`, which Confluent expands in place.
    pub(super) dynamic: bool,
}

impl Graph {
    pub(super) fn node(&self, id: NodeId) -> &Node {
        &self.nodes[id]
    }

    pub(super) fn kind(&self, id: NodeId) -> &SchemaKind {
        &self.nodes[id].kind
    }

    /// Returns the target if the node is a `$ref`, or else the node itself. The target may be another `$ref`.
    pub(super) fn follow(&self, id: NodeId) -> NodeId {
        match self.kind(id) {
            SchemaKind::Reference(reference) => reference.target,
            _ => id,
        }
    }

    /// Returns the target of a `$ref`, as the index of its document and its JSON value. `reference` is the keyword's
    /// value. Returns `None` if the loader has not resolved that `$ref`, or if it points to a built-in meta-schema.
    pub(super) fn target_of(&self, document: usize, reference: Value<'_>) -> Option<(usize, Value<'_>)> {
        let target = self.reference_targets.get(&SchemaSource { document, value: reference.id() })?;
        let source = self.node(*target).source?;
        Some((source.document, self.documents[source.document].value(source.value)))
    }

    /// Returns the JSON value of the keyword `key` in the text from which the node `id` was read, if there is one.
    pub(super) fn raw(&self, id: NodeId, key: &str) -> Option<Value<'_>> {
        let source = self.node(id).source?;
        self.documents.get(source.document)?.value(source.value).get(key)
    }
}

impl Node {
    /// Estimates the node's memory in bytes, including the texts that it has copied from the document.
    pub(super) fn bytes(&self) -> usize {
        /// The estimated memory of one entry in a node's rules, such as a property or a required name.
        const ENTRY_BYTES: usize = 48;
        let Annotations { id, title, description, default } = self.notes.as_deref().unwrap_or(&NO_NOTES);
        let notes: usize = [id, title, description].into_iter().flatten().map(String::len).sum();
        let values = match &self.kind {
            SchemaKind::Enum(values) => values.iter().map(String::len).sum(),
            SchemaKind::Const(text) | SchemaKind::MetaSchema(text) => text.len(),
            SchemaKind::String(rules) => rules.pattern.as_ref().map_or(0, String::len),
            SchemaKind::Object(_) => size_of::<ObjectRules>(),
            _ => 0,
        };
        size_of::<Self>()
            + values
            + notes
            + ENTRY_BYTES * self.kind.size()
            + default.as_ref().map_or(0, |value| value.text.len())
    }

    /// Creates a node with these rules, but without annotations or a place in the text.
    pub(super) fn part(kind: SchemaKind) -> Self {
        Self { kind, notes: None, source: None }
    }

    /// Creates a node with these rules and with annotations such as a title.
    pub(super) fn noted(kind: SchemaKind, notes: Annotations) -> Self {
        Self { kind, notes: (notes != NO_NOTES).then(|| Box::new(notes)), source: None }
    }

    /// Returns the node's id, title, description and default, each of which may be absent.
    pub(super) fn notes(&self) -> &Annotations {
        self.notes.as_deref().unwrap_or(&NO_NOTES)
    }
}

impl DefaultValue {
    pub(super) fn read(value: Value<'_>) -> Self {
        let is_container = matches!(value.kind(), JsonKind::Object | JsonKind::Array);
        Self { text: value.to_text(KeyOrder::Kept), is_container }
    }
}

impl SchemaKind {
    pub(super) fn combined(criterion: Combinator, generated: bool, branches: Vec<NodeId>) -> Self {
        Self::Combined(Combined { criterion, generated, distinct: branches.clone(), branches })
    }

    /// Whether both subschemas are of the same kind, such as two strings, so that their rules can be compared.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::MetaSchema(left), Self::MetaSchema(right)) => left == right,
            _ => std::mem::discriminant(self) == std::mem::discriminant(other),
        }
    }

    /// Counts the properties, branches, values and other entries of these rules, as the cost of comparing them.
    pub(super) fn size(&self) -> usize {
        match self {
            Self::Object(rules) => {
                let needs = rules.needs.values().map(|names| 1 + names.len()).sum::<usize>();
                rules.properties.len() + rules.required.len() + rules.patterns.len() + rules.needs_schema.len() + needs
            }
            Self::Array(rules) => rules.tuple.len(),
            Self::Combined(combined) => combined.branches.len(),
            Self::Enum(values) => values.iter().map(|value| 1 + value.len() / 64).sum(),
            _ => 0,
        }
    }

    /// Returns the nodes of the subschemas that are directly nested in this one. The target of a `$ref` is not
    /// included.
    pub(super) fn children(&self) -> Vec<NodeId> {
        match self {
            Self::Object(rules) => {
                let rest = [rules.additional.schema(), rules.property_names, rules.unevaluated];
                let named = rules.properties.iter().chain(rules.needs_schema.iter()).map(|(_, id)| id);
                named.chain(rules.patterns.iter().map(|(_, id)| *id)).chain(rest.into_iter().flatten()).collect()
            }
            Self::Array(rules) => {
                let rest = [rules.items, rules.additional.schema(), rules.contains, rules.unevaluated];
                rules.tuple.iter().copied().chain(rest.into_iter().flatten()).collect()
            }
            Self::Not(inner) => vec![*inner],
            Self::Combined(combined) => combined.branches.clone(),
            Self::Conditional(parts) => [parts.condition, parts.then, parts.otherwise].into_iter().flatten().collect(),
            _ => Vec::new(),
        }
    }
}

impl AdditionalRule {
    pub(super) fn schema(self) -> Option<NodeId> {
        match self {
            Self::Schema(id) => Some(id),
            Self::Allowed | Self::Forbidden => None,
        }
    }
}

impl NamedSchemas {
    /// Adds the subschema `id` under `name`. An existing entry with that name is replaced, and keeps its position.
    pub(super) fn insert(&mut self, name: &str, id: NodeId) {
        if let Some(place) = self.places.get(name) {
            self.list[*place].1 = id;
            return;
        }
        let name: Arc<str> = name.into();
        self.places.insert(Arc::clone(&name), self.list.len());
        self.list.push((name, id));
    }

    pub(super) fn get(&self, name: &str) -> Option<NodeId> {
        self.places.get(name).map(|place| self.list[*place].1)
    }

    pub(super) fn iter(&self) -> impl ExactSizeIterator<Item = (&str, NodeId)> {
        self.list.iter().map(|(name, id)| (&**name, *id))
    }

    pub(super) fn len(&self) -> usize {
        self.list.len()
    }
}

impl Combinator {
    /// Returns the keyword of the combination: `allOf`, `anyOf` or `oneOf`.
    pub(super) fn word(self) -> &'static str {
        match self {
            Self::All => "allOf",
            Self::Any => "anyOf",
            Self::One => "oneOf",
        }
    }
}
