//! The walk through a schema for all printers, without the thread's stack.

use super::model::{Graph, NodeId, SchemaKind};
use crate::SchemaError;

/// Is told the parts of a schema in the order of its text.
pub(super) trait Visitor {
    /// A type begins where `space` is the namespace that encloses it. True if its children are wanted; false if it
    /// is complete, such as a name of a type that was defined before.
    fn enter(&mut self, id: NodeId, space: Option<&str>) -> Result<bool, SchemaError>;

    /// The child at `index` of a type that was entered begins.
    fn before_child(&mut self, id: NodeId, index: usize);

    /// The child at `index` ends.
    fn after_child(&mut self, id: NodeId, index: usize) -> Result<(), SchemaError>;

    /// A type whose children were wanted ends.
    fn leave(&mut self, id: NodeId) -> Result<(), SchemaError>;
}

struct StackFrame<'g> {
    id: NodeId,
    next: usize,
    /// The namespace inside.
    space: Option<&'g str>,
}

/// Leads `visitor` through the type `root`.
pub(super) fn walk(graph: &Graph, root: NodeId, visitor: &mut impl Visitor) -> Result<(), SchemaError> {
    let mut stack: Vec<StackFrame<'_>> = Vec::new();
    let mut space = None;
    let mut next = root;

    loop {
        if visitor.enter(next, space)? {
            let inside = match graph.kind(next) {
                SchemaKind::Record(record) => record.named.name.space(),
                _ => space,
            };
            stack.push(StackFrame { id: next, next: 0, space: inside });
        } else if let Some(parent) = stack.last() {
            visitor.after_child(parent.id, parent.next - 1)?;
        }

        // Leave each finished type, until one has another child.
        next = loop {
            let Some(top) = stack.last_mut() else {
                return Ok(());
            };
            if let Some(child) = graph.child(top.id, top.next) {
                visitor.before_child(top.id, top.next);
                top.next += 1;
                space = top.space;
                break child;
            }

            visitor.leave(top.id)?;
            stack.pop();
            if let Some(parent) = stack.last() {
                visitor.after_child(parent.id, parent.next - 1)?;
            }
        };
    }
}
