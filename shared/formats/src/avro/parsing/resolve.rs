//! The last step of parsing an Avro schema: resolves names that were used before their definition, and checks unions
//! and redefinitions.

use std::collections::{HashMap, HashSet};

use super::defaults;
use super::errors::error_at;
use crate::avro::model::{Field, Graph, NodeId, Props, SchemaKind};
use crate::json_text::Json;
use crate::{SchemaError, Strictness};

/// Finishes parsing the schema `json`, whose nodes begin at the index `first`, and returns its top-level type. It
/// resolves names used before their definition, checks unions, and for a new schema checks the defaults too.
pub(super) fn finish(
    graph: &mut Graph,
    json: &Json,
    first: usize,
    root: NodeId,
    strictness: Strictness,
) -> Result<NodeId, SchemaError> {
    let is_new = strictness == Strictness::New;
    if is_new {
        defaults::check(graph, first, None)?;
    }
    let targets = targets(graph, json, first)?;
    // A type that was defined before is its definition, also at the top.
    let root = targets.get(&root).copied().unwrap_or(root);
    let root = graph.named(root).and_then(|named| graph.names.get(named.name.full())).copied().unwrap_or(root);
    if !targets.is_empty() {
        graph.replace_children(first, &targets);
        if is_new {
            // Now that forward references have a type, their defaults are checked once more.
            defaults::check(graph, first, Some(root))?;
        }
    }
    check_unions(graph, first)?;
    Ok(root)
}

/// Maps each name that was used before its definition to that definition. Fails if a name is never defined.
fn targets(graph: &Graph, json: &Json, first: usize) -> Result<HashMap<NodeId, NodeId>, SchemaError> {
    let mut targets = HashMap::new();
    for (id, node) in graph.nodes_from(first) {
        let SchemaKind::Unresolved(unresolved) = &node.kind else {
            continue;
        };
        let Some(target) = graph.names.get(&unresolved.full_name) else {
            let what = format!("Undefined schema: {}", unresolved.full_name);
            return Err(error_at(json, unresolved.source, &what));
        };
        targets.insert(id, *target);
    }
    Ok(targets)
}

/// Fails if a union has the same branch twice. Named types are compared by their full name, and others by their kind.
fn check_unions(graph: &Graph, first: usize) -> Result<(), SchemaError> {
    for (_, node) in graph.nodes_from(first) {
        let SchemaKind::Union(branches) = &node.kind else {
            continue;
        };
        let mut seen = HashSet::new();
        for branch in branches {
            let kind = graph.kind(*branch);
            let name = kind.named().map_or_else(|| kind.type_name(), |named| named.name.full());
            if !seen.insert(name) {
                return Err(SchemaError::new(format!("Duplicate in union: {name}")));
            }
        }
    }
    Ok(())
}

/// Whether two definitions are equal except for docs, aliases and enum defaults. A name that is not resolved yet is
/// different from every type.
pub(super) fn same_definition(graph: &Graph, left: NodeId, right: NodeId) -> bool {
    let mut seen = HashSet::new();
    let mut pending = vec![(left, right)];
    while let Some(pair) = pending.pop() {
        if pair.0 == pair.1 || !seen.insert(pair) {
            continue;
        }
        if !same_node(graph, pair.0, pair.1, &mut pending) {
            return false;
        }
    }
    true
}

/// Whether two Avro types are equal apart from the types nested in them, which are added to `pending` in pairs.
fn same_node(graph: &Graph, left: NodeId, right: NodeId, pending: &mut Vec<(NodeId, NodeId)>) -> bool {
    let left = graph.node(left);
    let right = graph.node(right);
    let same_names = match (left.kind.named(), right.kind.named()) {
        (Some(left), Some(right)) => left.name == right.name,
        (left, right) => left.is_none() && right.is_none(),
    };
    if !same_names || !same_props(&left.props, &right.props) {
        return false;
    }

    match (&left.kind, &right.kind) {
        (SchemaKind::Primitive(left), SchemaKind::Primitive(right)) => left == right,
        (SchemaKind::Array(left), SchemaKind::Array(right)) | (SchemaKind::Map(left), SchemaKind::Map(right)) => {
            pending.push((*left, *right));
            true
        }
        (SchemaKind::Union(left), SchemaKind::Union(right)) => {
            pending.extend(left.iter().copied().zip(right.iter().copied()));
            left.len() == right.len()
        }
        (SchemaKind::Record(left), SchemaKind::Record(right)) => {
            pending.extend(left.fields.iter().zip(&right.fields).map(|(left, right)| (left.schema, right.schema)));
            left.fields.len() == right.fields.len()
                && left.fields.iter().zip(&right.fields).all(|(left, right)| same_field(left, right))
        }
        (SchemaKind::Enum(left), SchemaKind::Enum(right)) => left.symbols == right.symbols,
        (SchemaKind::Fixed(left), SchemaKind::Fixed(right)) => left.size == right.size,
        _ => false,
    }
}

fn same_field(left: &Field, right: &Field) -> bool {
    let same_default = match (&left.default, &right.default) {
        (Some(left), Some(right)) => left.root().same(right.root()),
        (left, right) => left.is_none() && right.is_none(),
    };
    left.name == right.name && left.order == right.order && same_default && same_props(&left.props, &right.props)
}

fn same_props(left: &Props, right: &Props) -> bool {
    if left.len() != right.len() {
        return false;
    }
    let right: HashMap<&str, &Json> = right.iter().map(|(key, value)| (key.as_str(), value)).collect();
    left.iter().all(|(key, value)| right.get(key.as_str()).is_some_and(|other| value.root().same(other.root())))
}
