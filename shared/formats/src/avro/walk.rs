//! A depth-first traversal of an Avro schema without recursion, which the printers share.

use super::model::{Graph, NodeId, SchemaKind};
use crate::SchemaError;

/// The callbacks through which `walk` reports the types of an Avro schema, in the order of its text.
pub(super) trait Visitor {
    /// Is called when the walk reaches the type `id` inside `namespace`. Returns true to visit the types nested in it,
    /// or false to skip them, as for a named type that has been visited before.
    fn enter(&mut self, id: NodeId, namespace: Option<&str>) -> Result<bool, SchemaError>;

    /// Is called before the child at `index` of the type `id` is visited.
    fn before_child(&mut self, id: NodeId, index: usize);

    /// Is called after the child at `index` of the type `id` has been visited.
    fn after_child(&mut self, id: NodeId, index: usize) -> Result<(), SchemaError>;

    /// Is called after the last child of a type for which `enter` has returned true.
    fn leave(&mut self, id: NodeId) -> Result<(), SchemaError>;
}

struct StackFrame<'g> {
    id: NodeId,
    next_child: usize,
    /// The namespace that is in effect for the children of this type.
    namespace: Option<&'g str>,
}

/// Leads `visitor` through the type `root`, depth first and without recursion. The stack holds the types that were
/// entered and not yet left. A record sets the namespace of the types inside it.
pub(super) fn walk(graph: &Graph, root: NodeId, visitor: &mut impl Visitor) -> Result<(), SchemaError> {
    let mut stack: Vec<StackFrame<'_>> = Vec::new();
    let mut namespace = None;
    let mut next_type = root;

    loop {
        let wants_children = visitor.enter(next_type, namespace)?;
        if wants_children {
            let inner_namespace = match graph.kind(next_type) {
                SchemaKind::Record(record) => record.named.name.space(),
                _ => namespace,
            };
            stack.push(StackFrame { id: next_type, next_child: 0, namespace: inner_namespace });
        } else if let Some(parent) = stack.last() {
            visitor.after_child(parent.id, parent.next_child - 1)?;
        }

        // Leave each finished type, until one has another child.
        next_type = loop {
            let Some(top) = stack.last_mut() else {
                return Ok(());
            };
            if let Some(child) = graph.child(top.id, top.next_child) {
                visitor.before_child(top.id, top.next_child);
                top.next_child += 1;
                namespace = top.namespace;
                break child;
            }

            visitor.leave(top.id)?;
            stack.pop();
            if let Some(parent) = stack.last() {
                visitor.after_child(parent.id, parent.next_child - 1)?;
            }
        };
    }
}
