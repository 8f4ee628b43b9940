//! Checks whether an Avro logical type, such as `date`, is valid for the type that carries it.
//!
//! An invalid or unknown one is an ordinary property. It matters only where a text puts the logical type before
//! the other properties.

use super::model::{Graph, NodeId, Props, SchemaKind};
use super::primitive::Primitive;
use crate::number::integer;

/// The names of the logical types that Avro for Java knows.
#[doc(hidden)]
pub const LOGICAL_TYPES: [&str; 15] = [
    "big-decimal",
    "date",
    "decimal",
    "duration",
    "local-timestamp-micros",
    "local-timestamp-millis",
    "local-timestamp-nanos",
    "map",
    "time-micros",
    "time-millis",
    "timestamp-micros",
    "timestamp-millis",
    "timestamp-nanos",
    "uuid",
    "variant",
];

/// A logical type, such as `date`, that is known and fits the Avro type that carries it.
pub(super) struct LogicalType<'a> {
    pub(super) name: &'a str,
    /// Precision and scale of a decimal.
    pub(super) decimal: Option<(i32, i32)>,
}

/// Returns the logical type of the Avro type `id`, if it has one that is known and valid.
pub(super) fn valid(graph: &Graph, id: NodeId) -> Option<LogicalType<'_>> {
    let node = graph.node(id);
    let name = prop(&node.props, "logicalType")?.root().as_str()?;
    let decimal = if name == "decimal" { decimal(&node.kind, &node.props) } else { None };
    fits(graph, id, name)?.then_some(LogicalType { name, decimal })
}

/// Whether the Avro type `id` can have the logical type `name`, as `int` can have `date`. Returns `None` for an unknown
/// name.
pub(super) fn fits(graph: &Graph, id: NodeId, name: &str) -> Option<bool> {
    if !LOGICAL_TYPES.contains(&name) {
        return None;
    }

    let node = graph.node(id);
    let kind = &node.kind;
    let primitive = |wanted: Primitive| matches!(kind, SchemaKind::Primitive(primitive) if *primitive == wanted);
    let fixed = |size: i32| matches!(kind, SchemaKind::Fixed(fixed) if fixed.size == size);
    Some(match name {
        "decimal" => decimal(kind, &node.props).is_some(),
        "date" | "time-millis" => primitive(Primitive::Int),
        "time-micros"
        | "timestamp-millis"
        | "timestamp-micros"
        | "timestamp-nanos"
        | "local-timestamp-millis"
        | "local-timestamp-micros"
        | "local-timestamp-nanos" => primitive(Primitive::Long),
        "uuid" => primitive(Primitive::String) || fixed(16),
        "duration" => fixed(12),
        "big-decimal" => primitive(Primitive::Bytes),
        "map" => matches!(kind, SchemaKind::Array(items) if has_fields(graph, *items, ["key", "value"])),
        "variant" => is_variant(graph, id),
        _ => return None,
    })
}

fn prop<'a>(props: &'a Props, key: &str) -> Option<&'a crate::json_text::Json> {
    props.iter().find(|(name, _)| name == key).map(|(_, value)| value)
}

/// Returns the precision and scale of a decimal, or `None` unless they are valid for this `bytes` or `fixed` type.
fn decimal(kind: &SchemaKind, props: &Props) -> Option<(i32, i32)> {
    let integer = |key: &str| match prop(props, key) {
        None => Some(None),
        Some(value) => value.root().as_number().and_then(integer::as_int).map(Some),
    };
    let precision = integer("precision")??;
    let scale = integer("scale")?.unwrap_or(0);
    let largest = match kind {
        SchemaKind::Primitive(Primitive::Bytes) => f64::from(i32::MAX),
        SchemaKind::Fixed(fixed) => (2f64.log10() * f64::from(fixed.size.wrapping_mul(8).wrapping_sub(1))).floor(),
        _ => return None,
    };
    let fits = precision > 0 && f64::from(precision) <= largest && (0..=precision).contains(&scale);
    fits.then_some((precision, scale))
}

fn has_fields(graph: &Graph, id: NodeId, names: [&str; 2]) -> bool {
    match graph.kind(id) {
        SchemaKind::Record(record) => record.fields.iter().map(|field| field.name.as_str()).eq(names),
        _ => false,
    }
}

/// Whether a type fits Confluent's logical type `variant`: a record of just the bytes fields `metadata` and `value`,
/// in any order.
fn is_variant(graph: &Graph, id: NodeId) -> bool {
    let SchemaKind::Record(record) = graph.kind(id) else {
        return false;
    };
    let bytes = |name: &str| {
        let field = record.places.get(name).and_then(|place| record.fields.get(*place));
        field.is_some_and(|field| matches!(graph.kind(field.schema), SchemaKind::Primitive(Primitive::Bytes)))
    };
    record.fields.len() == 2 && bytes("metadata") && bytes("value")
}
