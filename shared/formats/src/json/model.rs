//! The in-memory model of a JSON Schema, on which the compatibility check works (json-diff-rules.md §0). Its subschemas
//! are nodes in an arena, so that nothing about it is recursive.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use super::draft::Draft;
use crate::fast_map::FastMap;
use crate::json_text::{Json, JsonKind, KeyOrder, Value};

/// The index of a node in its [`Graph`].
pub(crate) type NodeId = usize;

/// The parsed model of a JSON Schema: the nodes for its subschemas, also referenced ones, and their JSON documents.
#[derive(Debug, Default)]
pub(crate) struct Graph {
    pub(crate) nodes: Vec<Node>,
    pub(crate) documents: Vec<Arc<Json>>,
    pub(crate) document_headers: Vec<DocumentHeader>,
    /// The node that each `$ref` or `$dynamicRef` leads to, by the location of that keyword's value.
    pub(crate) reference_targets: FastMap<SchemaSource, NodeId>,
    pub(crate) root: NodeId,
    /// Whether the schema has a draft from 2019-09 on. In those drafts, a branch of a combination that has several
    /// kinds of rules, such as `type` and `enum`, counts as several branches.
    pub(crate) splits_branches: bool,
    /// The entries of `$defs` and `definitions` for each node, as keyword, name and node. The search for
    /// `confluent:tags` visits them. The map is empty for drafts 4 to 7.
    pub(crate) definitions: HashMap<NodeId, Vec<(&'static str, String, NodeId)>>,
}

/// The name and the draft of one JSON document of a schema. The name is that of the schema reference, and is empty for
/// the schema's own text.
#[derive(Debug)]
pub(crate) struct DocumentHeader {
    pub(crate) name: Arc<str>,
    pub(crate) draft: Draft,
}

#[derive(Clone, Debug)]
pub(crate) struct Node {
    pub(crate) kind: SchemaKind,
    /// The subschema's id, title, description and default. It is `None` if all are absent, which saves memory, since
    /// there may be hundreds of thousands of nodes.
    notes: Option<Box<Annotations>>,
    /// The JSON value from which the node was read. `None` if the node has no text of its own, as when it stands for
    /// only some keywords of an object, or for a built-in meta-schema.
    pub(crate) source: Option<SchemaSource>,
}

/// The location of a JSON value in the text of a schema, or in that of one of its references.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct SchemaSource {
    pub(crate) document: usize,
    pub(crate) value: u32,
}

/// The id, title, description and default of a subschema. These keywords describe it, and do not restrict its values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Annotations {
    pub(crate) id: Option<String>,
    pub(crate) title: Option<String>,
    pub(crate) description: Option<String>,
    pub(crate) default: Option<DefaultValue>,
}

static NO_NOTES: Annotations = Annotations { id: None, title: None, description: None, default: None };

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DefaultValue {
    /// The value of the keyword `default`, as JSON text.
    pub(crate) text: String,
    /// Whether the default value is an object or an array. Confluent never counts two such defaults as equal.
    pub(crate) is_container: bool,
}

#[derive(Clone, Debug)]
pub(crate) enum SchemaKind {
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
pub(crate) struct StringRules {
    /// Whether the keyword `type` names `string`. The compatibility check ignores this, but two branches of a
    /// combination that differ in it are not duplicates.
    pub(crate) typed: bool,
    pub(crate) min_length: Option<i64>,
    pub(crate) max_length: Option<i64>,
    pub(crate) pattern: Option<String>,
    /// The value of `format` in drafts 4 to 7, and always `None` in later drafts. The compatibility check uses it only
    /// to decide whether two branches of a combination are duplicates.
    pub(crate) format: Option<String>,
}

/// The keywords that restrict a number. Each limit is kept as the text of its JSON number.
#[derive(Clone, Debug, Default)]
pub(crate) struct NumberRules {
    pub(crate) typed: bool,
    pub(crate) integer: bool,
    pub(crate) minimum: Option<String>,
    pub(crate) maximum: Option<String>,
    pub(crate) exclusive_minimum: Option<String>,
    pub(crate) exclusive_maximum: Option<String>,
    pub(crate) multiple_of: Option<String>,
}

/// What a keyword such as `additionalProperties` or `additionalItems` allows for members or items that have no
/// subschema of their own.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum AdditionalRule {
    #[default]
    Allowed,
    Forbidden,
    Schema(NodeId),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ObjectRules {
    pub(crate) typed: bool,
    pub(crate) properties: NamedSchemas,
    pub(crate) required: HashSet<String>,
    pub(crate) additional: AdditionalRule,
    /// The entries of `patternProperties`, in the order in which Confluent tries them.
    pub(crate) patterns: Vec<(String, NodeId)>,
    pub(crate) property_names: Option<NodeId>,
    pub(crate) min_properties: Option<i64>,
    pub(crate) max_properties: Option<i64>,
    pub(crate) needs: BTreeMap<String, BTreeSet<String>>,
    pub(crate) needs_schema: NamedSchemas,
    pub(crate) unevaluated: Option<NodeId>,
}

/// Named subschemas, such as the entries of `properties`, in the order of the text and with an index by name.
#[derive(Clone, Debug, Default)]
pub(crate) struct NamedSchemas {
    list: Vec<(Arc<str>, NodeId)>,
    places: FastMap<Arc<str>, usize>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ArrayRules {
    pub(crate) typed: bool,
    pub(crate) items: Option<NodeId>,
    pub(crate) tuple: Vec<NodeId>,
    pub(crate) additional: AdditionalRule,
    pub(crate) contains: Option<NodeId>,
    pub(crate) min_items: Option<i64>,
    pub(crate) max_items: Option<i64>,
    pub(crate) unique: bool,
    pub(crate) min_contains: Option<String>,
    pub(crate) max_contains: Option<String>,
    pub(crate) unevaluated: Option<NodeId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Combinator {
    All,
    Any,
    One,
}

#[derive(Clone, Debug)]
pub(crate) struct Combined {
    pub(crate) criterion: Combinator,
    /// Whether the parser made this `allOf` from the keywords of one object, so that it is not in the text.
    pub(crate) generated: bool,
    pub(crate) branches: Vec<NodeId>,
    /// The branches without duplicates. Of several that Confluent would print as the same text, the first is kept.
    pub(crate) distinct: Vec<NodeId>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Conditional {
    pub(crate) condition: Option<NodeId>,
    pub(crate) then: Option<NodeId>,
    pub(crate) otherwise: Option<NodeId>,
}

#[derive(Clone, Debug)]
pub(crate) struct Reference {
    /// The value of the `$ref` or `$dynamicRef` as it is written, such as `#/$defs/Address`.
    pub(crate) text: String,
    pub(crate) target: NodeId,
    /// Whether this is a `$dynamicRef`, which Confluent expands in place.
    pub(crate) dynamic: bool,
}

impl Graph {
    pub(crate) fn node(&self, id: NodeId) -> &Node {
        &self.nodes[id]
    }

    pub(crate) fn kind(&self, id: NodeId) -> &SchemaKind {
        &self.nodes[id].kind
    }

    /// Follows a `$ref`, and each further one that it leads to. Returns the first node that is no reference, and how
    /// many references were followed.
    ///
    /// # Errors
    /// The first reference that is met a second time.
    pub(crate) fn follow(&self, mut id: NodeId) -> Result<(NodeId, usize), &Reference> {
        let mut seen = HashSet::new();
        let mut hops = 0;
        while let SchemaKind::Reference(reference) = self.kind(id) {
            // Most references lead straight to a schema, and so need no record.
            if matches!(self.kind(reference.target), SchemaKind::Reference(_)) && !seen.insert(id) {
                return Err(reference);
            }
            id = reference.target;
            hops += 1;
        }
        Ok((id, hops))
    }

    /// Returns the target of a `$ref`, as the index of its document and its JSON value. `reference` is the keyword's
    /// value. Returns `None` if the loader has not resolved that `$ref`, or if it points to a built-in meta-schema.
    pub(crate) fn target_of(&self, document: usize, reference: Value<'_>) -> Option<(usize, Value<'_>)> {
        let target = self.reference_targets.get(&SchemaSource { document, value: reference.id() })?;
        let source = self.node(*target).source?;
        Some((source.document, self.documents[source.document].value(source.value)))
    }

    /// Returns the JSON value of the keyword `key` in the text from which the node `id` was read, if there is one.
    pub(crate) fn raw(&self, id: NodeId, key: &str) -> Option<Value<'_>> {
        let source = self.node(id).source?;
        self.documents.get(source.document)?.value(source.value).get(key)
    }
}

impl Node {
    /// Estimates the node's memory in bytes, including the texts that it has copied from the document.
    pub(crate) fn bytes(&self) -> usize {
        /// The estimated memory of one entry in a node's rules, such as a property or a required name.
        const ENTRY_BYTES: usize = 80;
        let Annotations { id, title, description, default } = self.notes.as_deref().unwrap_or(&NO_NOTES);
        let texts: usize = [id, title, description].into_iter().flatten().map(String::len).sum();
        let notes = texts + self.notes.as_deref().map_or(0, size_of_val);
        let values = match &self.kind {
            SchemaKind::Enum(values) => values.iter().map(String::len).sum(),
            SchemaKind::Const(text) | SchemaKind::MetaSchema(text) => text.len(),
            SchemaKind::Reference(reference) => ENTRY_BYTES + reference.text.len(),
            SchemaKind::String(rules) => size_of::<StringRules>() + rules.pattern.as_ref().map_or(0, String::len),
            SchemaKind::Number(_) => size_of::<NumberRules>(),
            SchemaKind::Array(_) => size_of::<ArrayRules>(),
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
    pub(crate) fn part(kind: SchemaKind) -> Self {
        Self { kind, notes: None, source: None }
    }

    /// Creates a node with these rules and with annotations such as a title.
    pub(crate) fn noted(kind: SchemaKind, notes: Annotations) -> Self {
        Self { kind, notes: (notes != NO_NOTES).then(|| Box::new(notes)), source: None }
    }

    /// Returns the node's id, title, description and default, each of which may be absent.
    pub(crate) fn notes(&self) -> &Annotations {
        self.notes.as_deref().unwrap_or(&NO_NOTES)
    }
}

impl DefaultValue {
    pub(crate) fn read(value: Value<'_>) -> Self {
        let is_container = matches!(value.kind(), JsonKind::Object | JsonKind::Array);
        Self { text: value.to_text(KeyOrder::Kept), is_container }
    }
}

impl SchemaKind {
    pub(crate) fn combined(criterion: Combinator, generated: bool, branches: Vec<NodeId>) -> Self {
        Self::Combined(Combined { criterion, generated, distinct: branches.clone(), branches })
    }

    /// Whether both subschemas are of the same kind, such as two strings, so that their rules can be compared.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::MetaSchema(left), Self::MetaSchema(right)) => left == right,
            _ => std::mem::discriminant(self) == std::mem::discriminant(other),
        }
    }

    /// Returns the values of an `enum`, or the one value of a `const`.
    pub(crate) fn listed_values(&self) -> Option<&[String]> {
        match self {
            Self::Enum(values) => Some(values),
            Self::Const(value) => Some(std::slice::from_ref(value)),
            _ => None,
        }
    }

    /// Counts the properties, branches, values and other entries of these rules, as the cost of comparing them.
    pub(crate) fn size(&self) -> usize {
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
    pub(crate) fn children(&self) -> Vec<NodeId> {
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
    pub(crate) fn schema(self) -> Option<NodeId> {
        match self {
            Self::Schema(id) => Some(id),
            Self::Allowed | Self::Forbidden => None,
        }
    }
}

impl NamedSchemas {
    /// Makes room for `count` more entries.
    pub(crate) fn reserve(&mut self, count: usize) {
        self.list.reserve_exact(count);
        self.places.reserve(count);
    }

    /// Adds the subschema `id` under `name`. An existing entry with that name is replaced, and keeps its position.
    pub(crate) fn insert(&mut self, name: &str, id: NodeId) {
        if let Some(place) = self.places.get(name) {
            self.list[*place].1 = id;
            return;
        }
        let name: Arc<str> = name.into();
        self.places.insert(Arc::clone(&name), self.list.len());
        self.list.push((name, id));
    }

    pub(crate) fn get(&self, name: &str) -> Option<NodeId> {
        self.places.get(name).map(|place| self.list[*place].1)
    }

    pub(crate) fn iter(&self) -> impl ExactSizeIterator<Item = (&str, NodeId)> {
        self.list.iter().map(|(name, id)| (&**name, *id))
    }

    pub(crate) fn len(&self) -> usize {
        self.list.len()
    }
}

impl Combinator {
    /// Returns the keyword of the combination: `allOf`, `anyOf` or `oneOf`.
    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::All => "allOf",
            Self::Any => "anyOf",
            Self::One => "oneOf",
        }
    }
}
