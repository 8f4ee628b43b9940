//! Sorts the branches of a JSON Schema's `oneOf`, `anyOf` or `allOf` into the order in which the paths of tags number
//! them (json-tags-rules.md): by kind, then by title and other annotations, then by constraints.

use std::collections::HashMap;
use std::rc::Rc;

use super::model::{Graph, NodeId, SchemaKind};

/// How many levels of nested subschemas go into the sort key of a branch.
const MAX_DEPTH: usize = 6;

/// The most bytes in the sort key of a branch. A longer key is truncated.
const MAX_KEY: usize = 1024;

/// Sorts the branches of a combination into the order in which the paths of tags number them, as in `oneof.0`.
pub(super) fn sort(graph: &Graph, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
    let mut keys = Keys { graph, known: HashMap::new() };
    nodes.sort_by_cached_key(|id| keys.of(*id, 0));
    nodes
}

/// Builds and caches a sort key for each subschema. Comparing two keys byte by byte orders the subschemas.
struct Keys<'a> {
    graph: &'a Graph,
    known: HashMap<(NodeId, usize), Rc<[u8]>>,
}

impl Keys<'_> {
    fn of(&mut self, id: NodeId, depth: usize) -> Rc<[u8]> {
        if let Some(key) = self.known.get(&(id, depth)) {
            return Rc::clone(key);
        }
        let mut key = self.build(id, depth);
        key.truncate(MAX_KEY);
        let key: Rc<[u8]> = key.into();
        self.known.insert((id, depth), Rc::clone(&key));
        key
    }

    /// Builds the sort key of a node. Comparing two keys byte by byte orders their nodes by kind, then by title,
    /// description and default, and then by some of their rules, such as the property names of an object.
    fn build(&mut self, id: NodeId, depth: usize) -> Vec<u8> {
        let node = self.graph.node(id);
        let mut key = vec![rank(&node.kind)];
        add_optional(&mut key, node.notes().title.as_deref());
        add_optional(&mut key, node.notes().description.as_deref());
        add_optional(&mut key, node.notes().default.as_ref().map(|default| unquoted(&default.text)));
        if depth >= MAX_DEPTH {
            return key;
        }

        match &node.kind {
            SchemaKind::Const(value) => add_text(&mut key, unquoted(value)),
            SchemaKind::Enum(values) => add_text_set(&mut key, values.iter().map(|value| unquoted(value)).collect()),
            SchemaKind::Combined(combined) => {
                add_text(&mut key, combined.criterion.word());
                add_count(&mut key, combined.branches.len());
                let mut branch_keys: Vec<Rc<[u8]>> =
                    combined.branches.iter().map(|branch| self.of(*branch, depth + 1)).collect();
                branch_keys.sort();
                key.extend(branch_keys.iter().flat_map(|branch| branch.iter()));
            }
            SchemaKind::Not(inner) => key.extend_from_slice(&self.of(*inner, depth + 1)),
            SchemaKind::Conditional(parts) => {
                for part in [parts.condition, parts.then, parts.otherwise] {
                    self.add_node(&mut key, part, depth, Some(&SchemaKind::Empty));
                }
            }
            SchemaKind::Object(rules) => {
                add_text_set(&mut key, rules.properties.iter().map(|(name, _)| name).collect());
                add_text_set(&mut key, rules.required.iter().map(String::as_str).collect());
            }
            SchemaKind::Array(rules) => self.add_node(&mut key, rules.items, depth, None),
            SchemaKind::Reference(reference) => self.add_node(&mut key, Some(reference.target), depth, None),
            _ => {}
        }
        key
    }

    /// Appends the sort key of the child `id` to `key`. A missing child counts as a bare subschema of the kind
    /// `instead`, or else sorts before all others.
    fn add_node(&mut self, key: &mut Vec<u8>, id: Option<NodeId>, depth: usize, instead: Option<&SchemaKind>) {
        match (id, instead) {
            (Some(id), _) => key.extend_from_slice(&self.of(id, depth + 1)),
            (None, Some(kind)) => key.extend_from_slice(&[rank(kind), 0, 0, 0]),
            (None, None) => key.push(0),
        }
    }
}

/// Returns the first byte of a subschema's sort key, which orders the kinds of subschemas alphabetically.
fn rank(kind: &SchemaKind) -> u8 {
    match kind {
        SchemaKind::Array(_) => 1,
        SchemaKind::Boolean => 2,
        SchemaKind::Combined(_) => 3,
        SchemaKind::Conditional(_) => 4,
        SchemaKind::Const(_) => 5,
        SchemaKind::Empty => 6,
        SchemaKind::Enum(_) => 7,
        SchemaKind::False => 8,
        SchemaKind::Not(_) => 9,
        SchemaKind::Null => 10,
        SchemaKind::Number(_) => 11,
        SchemaKind::Object(_) | SchemaKind::MetaSchema(_) => 12,
        SchemaKind::Reference(_) => 13,
        SchemaKind::String(_) => 14,
        SchemaKind::True => 15,
    }
}

/// Removes the surrounding quotes from the JSON text of a string. The text of any other value is returned unchanged.
fn unquoted(json: &str) -> &str {
    json.strip_prefix('"').and_then(|text| text.strip_suffix('"')).unwrap_or(json)
}

fn add_optional(key: &mut Vec<u8>, text: Option<&str>) {
    key.push(u8::from(text.is_some()));
    if let Some(text) = text {
        add_text(key, text);
    }
}

/// Appends a text to a sort key as UTF-16, because Java orders strings by their UTF-16 units.
fn add_text(key: &mut Vec<u8>, text: &str) {
    key.extend(text.encode_utf16().take(MAX_KEY / 2).flat_map(u16::to_be_bytes));
    key.extend([0, 0]);
}

fn add_count(key: &mut Vec<u8>, count: usize) {
    key.extend(u64::try_from(count).unwrap_or(u64::MAX).to_be_bytes());
}

/// Appends a set of texts to a sort key. Sets are ordered by their size first, and then by their sorted members.
fn add_text_set(key: &mut Vec<u8>, mut texts: Vec<&str>) {
    add_count(key, texts.len());
    texts.sort_unstable();
    for text in texts {
        add_text(key, text);
        if key.len() > MAX_KEY {
            return;
        }
    }
}
