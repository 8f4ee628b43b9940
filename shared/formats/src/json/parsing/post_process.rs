//! The last steps of parsing a JSON Schema, once all subschemas are loaded: flattening generated lists of branches,
//! finding duplicate branches, and refusing cycles of `$dynamicRef`.

use std::collections::HashSet;

use foldhash::fast::RandomState;

use super::canonical_form::{Forms, Sketch};
use crate::SchemaError;
use crate::json::model::{Graph, NodeId, SchemaKind};

/// Finishes the parsed model once all its nodes are loaded. It refuses a cycle of `$dynamicRef`, and records the
/// distinct branches of each combination. From draft 2019-09 on, it first splits branches that have several kinds of
/// rules.
pub(super) fn run(graph: &mut Graph) -> Result<(), SchemaError> {
    let has_dynamic_ref =
        graph.nodes.iter().any(|node| matches!(&node.kind, SchemaKind::Reference(reference) if reference.dynamic));
    if has_dynamic_ref && has_dynamic_circle(graph) {
        return Err(SchemaError::new("a $dynamicRef that leads back to itself is not supported"));
    }

    let combinations: Vec<NodeId> =
        (0..graph.nodes.len()).filter(|id| matches!(graph.kind(*id), SchemaKind::Combined(_))).collect();
    for id in &combinations {
        flatten(graph, *id);
    }

    let mut forms = Forms::default();
    for id in combinations {
        let SchemaKind::Combined(combined) = graph.kind(id) else { continue };
        let mut sketches = HashSet::with_capacity_and_hasher(combined.branches.len(), RandomState::default());
        let are_all_different = combined.branches.iter().all(|branch| sketches.insert(Sketch::of(graph.node(*branch))));
        if are_all_different {
            let branches = combined.branches.clone();
            set_distinct(graph, id, branches);
            continue;
        }

        let mut seen_forms = HashSet::new();
        let distinct =
            combined.branches.iter().copied().filter(|branch| seen_forms.insert(forms.of(graph, *branch))).collect();
        set_distinct(graph, id, distinct);
    }
    Ok(())
}

fn set_distinct(graph: &mut Graph, id: NodeId, branches: Vec<NodeId>) {
    if let SchemaKind::Combined(combined) = &mut graph.nodes[id].kind {
        combined.distinct = branches;
    }
}

/// Splits each branch of the combination `id` that has several kinds of rules into one branch for each kind. This
/// happens only from draft 2019-09 on.
fn flatten(graph: &mut Graph, id: NodeId) {
    let SchemaKind::Combined(combined) = graph.kind(id) else { return };
    if combined.generated || !graph.splits_branches {
        return;
    }
    let parts = |branch: &NodeId| match graph.kind(*branch) {
        SchemaKind::Combined(inner) if inner.generated => inner.branches.clone(),
        _ => vec![*branch],
    };
    let branches: Vec<NodeId> = combined.branches.iter().flat_map(parts).collect();
    if let SchemaKind::Combined(combined) = &mut graph.nodes[id].kind {
        combined.branches = branches;
    }
}

/// Whether a schema contains itself when every `$dynamicRef` is replaced by its target.
fn has_dynamic_circle(graph: &Graph) -> bool {
    #[derive(Clone, Copy, PartialEq)]
    enum Mark {
        Unvisited,
        OnPath,
        Done,
    }

    let children_of = |id: NodeId| match graph.kind(id) {
        SchemaKind::Reference(reference) if reference.dynamic => vec![reference.target],
        kind => kind.children(),
    };

    let mut marks = vec![Mark::Unvisited; graph.nodes.len()];
    for start in 0..graph.nodes.len() {
        if marks[start] != Mark::Unvisited {
            continue;
        }

        marks[start] = Mark::OnPath;
        let mut stack = vec![(start, children_of(start))];
        while let Some((id, children)) = stack.last_mut() {
            let Some(child) = children.pop() else {
                marks[*id] = Mark::Done;
                stack.pop();
                continue;
            };
            match marks[child] {
                Mark::OnPath => return true,
                Mark::Done => {}
                Mark::Unvisited => {
                    marks[child] = Mark::OnPath;
                    stack.push((child, children_of(child)));
                }
            }
        }
    }
    false
}
