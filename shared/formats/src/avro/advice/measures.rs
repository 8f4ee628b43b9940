//! A quick test of whether an Avro change can give every value of a field another meaning. It spares most compatibility
//! checks the search for losses.

use super::meaning::{AnnotatedType, Measure};
use crate::avro::model::{Graph, NodeId, SchemaKind};
use crate::avro::schema::AvroSchema;
use crate::fast_map::FastMap;

/// Whether the fields of one name, in both versions together, have two measures that exclude each other, such as
/// milliseconds and microseconds. Only then can a reader take every value for another one.
pub(crate) fn has_conflicting_measures(new: &AvroSchema, old: &AvroSchema) -> bool {
    // An alias can pair any two fields, so all then count as one.
    let has_aliases = new.has_field_aliases() || old.has_field_aliases();
    let mut measures_by_field: FastMap<&str, Measure> = FastMap::default();
    let mut strings = Vec::new();

    for side in [new.side(), old.side()] {
        for (field, id) in types_by_field(side.graph, side.root) {
            let field = if has_aliases { "" } else { field };
            let annotated = AnnotatedType { graph: side.graph, id };
            if annotated.is_string() {
                strings.push(field);
            }
            for measure in annotated.measures() {
                if *measures_by_field.entry(field).or_insert(measure) != measure {
                    return true;
                }
            }
        }
    }
    strings.into_iter().any(|field| matches!(measures_by_field.get(field), Some(Measure::Scale(_))))
}

/// Returns the types of all fields, and those in their unions, arrays and maps, each with its field's name. The name is
/// empty for the types outside any field.
fn types_by_field(graph: &Graph, root: NodeId) -> Vec<(&str, NodeId)> {
    let mut types = Vec::with_capacity(graph.len());
    types.push(("", root));
    for (_, node) in graph.nodes_from(0) {
        if let SchemaKind::Record(record) = &node.kind {
            types.extend(record.fields.iter().map(|field| (field.name.as_str(), field.schema)));
        }
    }

    let mut next = 0;
    while let Some(&(field, id)) = types.get(next) {
        if graph.named(id).is_none() {
            types.extend((0..usize::MAX).map_while(|index| graph.child(id, index)).map(|child| (field, child)));
        }
        next += 1;
    }
    types
}
