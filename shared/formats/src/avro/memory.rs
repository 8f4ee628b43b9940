//! Adds up the memory that a parsed Avro schema takes, for caches that are bounded in bytes.

use super::model::{Field, Graph, Named, Node, Props, SchemaKind};
use crate::json_text::Json;
use crate::memory::{of_list, of_map, of_text};

pub(super) fn of(graph: &Graph) -> usize {
    let names = of_map(&graph.names) + graph.names.keys().map(of_text).sum::<usize>();
    let nodes = graph.nodes_from(0).map(|(_, node)| of_kind(&node.kind) + of_props(&node.props));
    // The list of nodes grows by doubling.
    graph.len().next_power_of_two() * size_of::<Node>() + names + nodes.sum::<usize>()
}

fn of_kind(kind: &SchemaKind) -> usize {
    let own = match kind {
        SchemaKind::Record(record) => {
            of_list(&record.fields) + of_map(&record.places) + record.fields.iter().map(of_field).sum::<usize>()
        }
        SchemaKind::Enum(one) => of_texts(&one.symbols) + one.default.as_ref().map_or(0, of_text),
        SchemaKind::Union(branches) => of_list(branches),
        SchemaKind::Unresolved(unresolved) => of_text(&unresolved.full_name),
        SchemaKind::Primitive(_) | SchemaKind::Array(_) | SchemaKind::Map(_) | SchemaKind::Fixed(_) => 0,
    };
    own + kind.named().map_or(0, of_named)
}

fn of_named(named: &Named) -> usize {
    // A full name is built by appending, which may double its capacity.
    let names: usize = named.aliases.iter().chain([&named.name]).map(|name| 2 * name.full().len()).sum();
    names + of_list(&named.aliases) + named.doc.as_ref().map_or(0, of_text)
}

fn of_field(field: &Field) -> usize {
    // The record's index of fields has the name too.
    2 * of_text(&field.name)
        + field.doc.as_ref().map_or(0, of_text)
        + field.default.as_ref().map_or(0, Json::memory)
        + of_texts(&field.aliases)
        + of_props(&field.props)
}

fn of_props(props: &Props) -> usize {
    of_list(props) + props.iter().map(|(key, value)| of_text(key) + value.memory()).sum::<usize>()
}

fn of_texts(texts: &Vec<String>) -> usize {
    of_list(texts) + texts.iter().map(of_text).sum::<usize>()
}
