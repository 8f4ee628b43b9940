//! The walk through a schema for all printers, without the thread's stack.

use super::model::{Graph, NodeId, SchemaKind};
use crate::SchemaError;

/// Is told the parts of a schema in the order of its text.
pub(super) trait Visitor {
    /// A type begins where `namespace` is the namespace that encloses it. True if its children are wanted; false if it
    /// is complete, such as a name of a type that was defined before.
    fn enter(&mut self, id: NodeId, namespace: Option<&str>) -> Result<bool, SchemaError>;

    /// The child at `index` of a type that was entered begins.
    fn before_child(&mut self, id: NodeId, index: usize);

    /// The child at `index` ends.
    fn after_child(&mut self, id: NodeId, index: usize) -> Result<(), SchemaError>;

    /// A type whose children were wanted ends.
    fn leave(&mut self, id: NodeId) -> Result<(), SchemaError>;
}

struct StackFrame<'g> {
    id: NodeId,
    next_child: usize,
    /// The namespace inside.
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
