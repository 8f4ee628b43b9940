//! Tests whether a new version of an Avro schema lacks a type or field of the old one. Only then can it have a rename.

use super::comparing::compat::Side;
use super::model::{Graph, NodeId, SchemaKind};
use crate::fast_map::FastMap;

/// Whether `old` uses a named type, or has a field in one, that `new` does not have under the same name.
pub(super) fn has_removal(old: Side<'_>, new: Side<'_>) -> bool {
    let new_types = used_types(new.graph, new.root);
    used_types(old.graph, old.root)
        .into_iter()
        .any(|(name, before)| new_types.get(name).is_none_or(|after| lacks_field(before, after)))
}

fn lacks_field(before: &SchemaKind, after: &SchemaKind) -> bool {
    match (before, after) {
        (SchemaKind::Record(before), SchemaKind::Record(after)) => {
            before.fields.iter().any(|field| !after.places.contains_key(&field.name))
        }
        (before, _) => matches!(before, SchemaKind::Record(_)),
    }
}

/// Returns the named types that `root` leads to, by their full names. A reference may define further ones.
fn used_types(graph: &Graph, root: NodeId) -> FastMap<&str, &SchemaKind> {
    let mut types = FastMap::default();
    let mut waiting = vec![root];
    while let Some(id) = waiting.pop() {
        let kind = graph.kind(id);
        if kind.named().is_none_or(|named| types.insert(named.name.full(), kind).is_none()) {
            waiting.extend((0..usize::MAX).map_while(|index| graph.child(id, index)));
        }
    }
    types
}
