//! The subschemas of a JSON Schema: those below its keywords, and those elsewhere in the text that a `$ref` leads to.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use super::draft::Draft;
use super::parsing::documents::Documents;
use super::parsing::location::{SchemaLocation, base_within};
use super::parsing::references::{ReferenceTarget, find};
use super::parsing::tolerance::Tolerance;
use super::parsing::uri;
use crate::SchemaError;
use crate::json_text::{Json, JsonKind, Value};

/// The limit on the total length of all subschemas' JSON pointers. Each pointer repeats those above it, so together
/// they can be far longer than the text.
const MAX_POINTER_MIB: usize = 64;
/// The most references into the same document that may lead nowhere. Each of them costs a pass over the text.
const MAX_DANGLING: usize = 32;

const REFERENCES: [&str; 3] = ["$ref", "$dynamicRef", "$recursiveRef"];
const HOLD_NAMED_SCHEMAS: [&str; 6] =
    ["properties", "patternProperties", "definitions", "$defs", "dependentSchemas", "dependencies"];
const HOLD_SCHEMAS: [&str; 14] = [
    "items",
    "prefixItems",
    "additionalItems",
    "unevaluatedItems",
    "contains",
    "additionalProperties",
    "unevaluatedProperties",
    "allOf",
    "anyOf",
    "oneOf",
    "not",
    "if",
    "then",
    "else",
];

/// A subschema that is directly nested in another one, with the keyword and the name or index under which it stands.
pub(super) struct Child<'j> {
    pub(super) keyword: &'j str,
    pub(super) place: Place<'j>,
    pub(super) value: Value<'j>,
}

/// The position of a JSON value in an enclosing value: it is that value itself, a named member, or an array item.
#[derive(Clone, Copy)]
pub(super) enum Place<'j> {
    Whole,
    Member(&'j str),
    Item(usize),
}

impl Place<'_> {
    /// Returns what this place appends to a JSON pointer: `/name`, `/0`, or nothing for the whole value.
    pub(super) fn step(self) -> String {
        match self {
            Self::Whole => String::new(),
            Self::Member(name) => format!("/{}", registrar_text::escape_pointer_step(name)),
            Self::Item(index) => format!("/{index}"),
        }
    }
}

pub(super) fn holds_schemas(keyword: &str, value: Value<'_>) -> bool {
    HOLD_NAMED_SCHEMAS.contains(&keyword) || (HOLD_SCHEMAS.contains(&keyword) && value.kind() != JsonKind::Bool)
}

/// Whether `member` is an entry of `dependencies` that lists property names instead of being a schema.
pub(super) fn lists_names(keyword: &str, member: Value<'_>) -> bool {
    keyword == "dependencies" && member.kind() == JsonKind::Array
}

pub(super) fn children(schema: Value<'_>) -> Vec<Child<'_>> {
    let mut subschemas = Vec::new();
    for (keyword, keyword_value) in schema.members().filter(|&(keyword, value)| holds_schemas(keyword, value)) {
        let child = |place, value| Child { keyword, place, value };
        if HOLD_NAMED_SCHEMAS.contains(&keyword) {
            let schemas = keyword_value.members().filter(|&(_, value)| !lists_names(keyword, value));
            subschemas.extend(schemas.map(|(name, value)| child(Place::Member(name), value)));
        } else if keyword_value.kind() == JsonKind::Array {
            subschemas.extend(keyword_value.items().enumerate().map(|(index, value)| child(Place::Item(index), value)));
        } else {
            subschemas.push(child(Place::Whole, keyword_value));
        }
    }
    subschemas
}

/// The total length of the JSON pointers built so far, which is limited to `MAX_POINTER_MIB`.
#[derive(Default)]
pub(super) struct PointerBytes(usize);

impl PointerBytes {
    pub(super) fn add(&mut self, bytes: usize) -> Result<(), SchemaError> {
        self.0 += bytes;
        if self.0 > MAX_POINTER_MIB << 20 {
            return Err(SchemaError::new(format!("the paths of the subschemas exceed {MAX_POINTER_MIB} MiB")));
        }
        Ok(())
    }
}

/// A subschema such as `#/components/A`, which is not nested in any known keyword and is reached only by a `$ref`.
pub(super) struct DetachedTarget<'j> {
    pub(super) pointer: String,
    /// The name under which the enclosing object has the subschema. `None` for an item of an array.
    pub(super) name: Option<&'j str>,
    pub(super) value: Value<'j>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Edge {
    Applies,
    /// The subschema is that of `not` or `if`, so a valid value need not satisfy it.
    Tests,
    Defines,
    Refers,
}

impl Edge {
    /// Returns how a schema uses the subschemas of `keyword`: it applies them, only tests them, or only defines them.
    fn of_keyword(keyword: &str) -> Self {
        match keyword {
            "not" | "if" => Self::Tests,
            "definitions" | "$defs" => Self::Defines,
            _ => Self::Applies,
        }
    }
}

/// Resolves the references of `schema`, which is at `location`, and passes each target to `add_target`. Returns how
/// many references point into this document and lead nowhere.
fn resolve_references(
    documents: &mut Documents<'_>,
    schema: Value<'_>,
    location: &SchemaLocation,
    mut add_target: impl FnMut(SchemaLocation),
) -> usize {
    let mut dangling_count = 0;
    for reference in REFERENCES.into_iter().filter_map(|keyword| schema.get(keyword)?.as_str()) {
        if let Ok(ReferenceTarget::Place(target)) = find(documents, location, reference) {
            add_target(target);
            continue;
        }

        let (document_uri, _) = uri::split_fragment(reference);
        let is_in_this_document =
            document_uri.is_empty() || matches!(find(documents, location, document_uri), Ok(ReferenceTarget::Place(_)));
        if is_in_this_document {
            dangling_count += 1;
        }
    }
    dangling_count
}

/// A graph of the subschemas of one document, with an edge from each to those that it contains or refers to.
pub(super) struct SubschemaGraph<'j> {
    json: &'j Json,
    edges: HashMap<u32, Vec<(Edge, u32)>>,
}

impl<'j> SubschemaGraph<'j> {
    /// Builds the graph of which subschema contains or refers to which, within one document.
    ///
    /// A stored text need not be valid, so references that cannot be resolved are left out. It fails only if too many
    /// of them point into this document.
    pub(super) fn of(json: &'j Arc<Json>) -> Result<Self, SchemaError> {
        let draft = Draft::of(json.root(), Tolerance::Strict).unwrap_or(Draft::Draft2019On);
        let read_documents = |tolerance| Documents::new(draft, tolerance, Arc::clone(json), &[]).ok();
        let mut documents = read_documents(Tolerance::Strict).or_else(|| read_documents(Tolerance::Tolerant));
        let top = documents.as_ref().and_then(|documents| documents.top(0).ok());

        let mut waiting = vec![top.unwrap_or(SchemaLocation { document: 0, value: json.root().id(), base: "".into() })];
        // These are visited last, so that a subschema gets its base URI from where it is written.
        let mut reference_targets = Vec::new();
        let mut edges = HashMap::new();
        let mut dangling_count = 0;
        while let Some(location) = waiting.pop().or_else(|| reference_targets.pop()) {
            if edges.contains_key(&location.value) {
                continue;
            }

            let schema = json.value(location.value);
            let mut outgoing = Vec::new();
            for Child { keyword, value, .. } in children(schema) {
                outgoing.push((Edge::of_keyword(keyword), value.id()));
                let base = base_within(draft, Tolerance::Strict, &location.base, value)
                    .unwrap_or_else(|_| Arc::clone(&location.base));
                waiting.push(SchemaLocation { document: 0, value: value.id(), base });
            }

            if let Some(documents) = &mut documents {
                dangling_count += resolve_references(documents, schema, &location, |target| {
                    outgoing.push((Edge::Refers, target.value));
                    reference_targets.push(target);
                });
            }
            if dangling_count > MAX_DANGLING {
                return Err(SchemaError::new(format!("more than {MAX_DANGLING} references lead nowhere")));
            }
            edges.insert(location.value, outgoing);
        }
        Ok(Self { json, edges })
    }

    fn ends(&self, is_wanted: impl Fn(Edge) -> bool) -> impl Iterator<Item = u32> {
        self.edges.values().flatten().filter(move |(edge, _)| is_wanted(*edge)).map(|&(_, end)| end)
    }

    fn closure(&self, mut waiting: Vec<u32>, follows: impl Fn(Edge) -> bool) -> HashSet<u32> {
        let mut seen = HashSet::new();
        while let Some(at) = waiting.pop() {
            if seen.insert(at) {
                let edges = self.edges.get(&at).into_iter().flatten();
                waiting.extend(edges.filter(|(edge, _)| follows(*edge)).map(|&(_, end)| end));
            }
        }
        seen
    }

    /// Returns the subschemas that are reached only through `not` or `if`, so that a valid value need not satisfy them.
    pub(super) fn conditions(&self) -> HashSet<u32> {
        let applied = self.closure(vec![self.json.root().id()], |edge| matches!(edge, Edge::Applies | Edge::Refers));
        &self.closure(self.ends(|edge| edge == Edge::Tests).collect(), |_| true) - &applied
    }

    /// Returns the subschemas that only a `$ref` leads to, such as `#/components/A`, sorted by their pointers.
    pub(super) fn outlying(&self) -> Result<Vec<DetachedTarget<'j>>, SchemaError> {
        let root = self.json.root();
        let contained_ids: HashSet<u32> = self.ends(|edge| edge != Edge::Refers).chain([root.id()]).collect();
        let ids: Vec<u32> = self.edges.keys().copied().filter(|id| !contained_ids.contains(id)).collect();
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let parents = parents(root);
        let mut bytes = PointerBytes::default();
        let mut targets = Vec::new();
        for id in ids {
            let ancestors = std::iter::successors(parents.get(&id), |(parent, _)| parents.get(parent));
            let steps: Vec<String> = ancestors.map(|(_, place)| place.step()).collect();
            let pointer: String = steps.into_iter().rev().collect();
            bytes.add(pointer.len())?;
            let name = if let Some(&(_, Place::Member(name))) = parents.get(&id) { Some(name) } else { None };
            targets.push(DetachedTarget { pointer, name, value: self.json.value(id) });
        }
        targets.sort_by(|left, right| left.pointer.cmp(&right.pointer));
        Ok(targets)
    }
}

fn parents(root: Value<'_>) -> HashMap<u32, (u32, Place<'_>)> {
    let mut waiting = vec![root];
    let mut parents = HashMap::new();
    while let Some(parent) = waiting.pop() {
        let items = parent.items().enumerate().map(|(index, value)| (Place::Item(index), value));
        for (place, value) in items.chain(parent.members().map(|(name, value)| (Place::Member(name), value))) {
            parents.insert(value.id(), (parent.id(), place));
            waiting.push(value);
        }
    }
    parents
}
