//! Builds the [`Outline`] of an Avro schema, a flat list of its types and fields.

use std::collections::HashSet;

use registrar_model::SchemaType;

use super::logical::{self, LogicalType};
use super::model::{Field, Graph, NodeId, Props, SchemaKind};
use super::primitive::{Order, Primitive};
use super::walk::{Visitor, walk};
use crate::SchemaError;
use crate::json_tags::{TAGS, texts};
use crate::json_text::{Json, KeyOrder, Value};
use crate::outline::{Declaration, Facts, Outline, TypeOutline};

/// The level of detail with which an Avro type is printed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TypeDetail {
    /// A type is printed with all its properties.
    Full,
    /// A type is printed with only the properties that give its values a meaning, such as `logicalType`.
    Short,
    /// A type is printed as its logical type, as in `decimal(8, 4)`, and without custom properties.
    Readable,
}

impl TypeDetail {
    fn shows_property(self, name: &str) -> bool {
        match self {
            Self::Full => true,
            Self::Short => matches!(name, "logicalType" | "precision" | "scale" | "connect.name"),
            Self::Readable => name == "logicalType",
        }
    }

    /// Returns the logical type, such as `date`, that a readable outline prints in place of the type. It is `None` for
    /// an unknown or invalid one, which readers ignore, and for one that would be mistaken for a named type.
    fn logical_text(self, graph: &Graph, id: NodeId) -> Option<String> {
        if self != Self::Readable {
            return None;
        }
        let LogicalType { name, decimal } = logical::valid(graph, id)?;
        if graph.names.contains_key(name) {
            return None;
        }

        Some(match decimal {
            Some((precision, scale)) => format!("{name}({precision}, {scale})"),
            None => name.to_owned(),
        })
    }
}

pub(super) fn of(graph: &Graph, root: NodeId, detail: TypeDetail) -> Result<Outline, SchemaError> {
    let name = graph.named(root).map(|named| &named.name);
    let mut types = Vec::new();
    if name.is_none() {
        let head = Declaration {
            facts: facts(graph, root),
            ..Declaration::new("(schema)", &print_kind(graph, root, detail)?)
        };
        types.push(TypeOutline::new(head, Vec::new()));
    }
    let mut waiting = vec![root];
    let mut seen = HashSet::new();
    while let Some(id) = waiting.pop() {
        if seen.insert(id) {
            types.extend(named_type(graph, id, detail)?);
            let children: Vec<_> = (0..usize::MAX).map_while(|index| graph.child(id, index)).collect();
            waiting.extend(children.into_iter().rev());
        }
    }
    Ok(Outline {
        schema_type: SchemaType::Avro,
        name: name.map(|name| name.simple().to_owned()),
        namespace: name.and_then(|name| name.space()).map(str::to_owned),
        types,
    })
}

fn named_type(graph: &Graph, id: NodeId, detail: TypeDetail) -> Result<Option<TypeOutline>, SchemaError> {
    let node = graph.node(id);
    let Some(named) = node.kind.named() else { return Ok(None) };
    let mut head = Declaration::new(named.name.full(), node.kind.type_name()).with("doc", named.doc.as_ref());
    if let Some(text) = detail.logical_text(graph, id) {
        head.kind = text;
    }
    head.aliases = named.aliases.iter().map(|alias| alias.full().to_owned()).collect();
    head.attributes.extend(attributes(&node.props));
    (head.facts.doc, head.facts.tags) = (named.doc.clone(), tags(&node.props));
    Ok(match &node.kind {
        SchemaKind::Record(record) => Some(TypeOutline::new(
            head,
            record.fields.iter().map(|one| field(graph, one, detail)).collect::<Result<_, _>>()?,
        )),
        SchemaKind::Enum(one) => {
            let symbols = one.symbols.iter().map(|symbol| Declaration::new(symbol, "symbol"));
            Some(TypeOutline::new(head.with("default", one.default.as_ref()), symbols.collect()))
        }
        SchemaKind::Fixed(fixed) => Some(TypeOutline::new(head.with("size", Some(fixed.size)), Vec::new())),
        _ => None,
    })
}

fn field(graph: &Graph, field: &Field, detail: TypeDetail) -> Result<Declaration, SchemaError> {
    let mut declared = Declaration::new(&field.name, &print_kind(graph, field.schema, detail)?)
        .with("doc", field.doc.as_ref())
        .with("default", field.default.as_ref().map(json_text))
        .with("order", (field.order != Order::Ascending).then(|| field.order.name()));
    declared.aliases.clone_from(&field.aliases);
    declared.attributes.extend(attributes(&field.props));
    declared.facts = Facts { doc: field.doc.clone(), tags: tags(&field.props), ..facts(graph, field.schema) };
    Ok(declared)
}

/// Returns the plain type, logical type and nullability of a type. For a union of `null` and one other type, the first
/// two are those of the other type.
fn facts(graph: &Graph, id: NodeId) -> Facts {
    let branches = if let SchemaKind::Union(branches) = graph.kind(id) { &branches[..] } else { &[id] };
    let is_null = |id: &NodeId| matches!(graph.kind(*id), SchemaKind::Primitive(Primitive::Null));
    let others: Vec<_> = branches.iter().filter(|id| !is_null(id)).collect();
    let node = graph.node(if let [only] = others[..] { *only } else { id });
    Facts {
        plain_type: node.kind.named().map_or(node.kind.type_name(), |named| named.name.full()).to_owned(),
        logical_type: prop(&node.props, "logicalType").and_then(Value::as_str).map(str::to_owned),
        is_nullable: others.len() < branches.len(),
        ..Facts::default()
    }
}

fn tags(props: &Props) -> Vec<String> {
    prop(props, TAGS).map(texts).unwrap_or_default()
}

pub(super) fn prop<'a>(props: &'a Props, name: &str) -> Option<Value<'a>> {
    props.iter().find(|(key, _)| key == name).map(|(_, value)| value.root())
}

fn attributes(props: &Props) -> impl Iterator<Item = (String, String)> {
    props.iter().map(|(name, value)| (name.clone(), json_text(value)))
}

fn json_text(value: &Json) -> String {
    value.root().to_text(KeyOrder::Kept)
}

/// Prints a type for a report, with only the properties `logicalType`, `precision`, `scale` and `connect.name`.
pub(super) fn short_kind_text(graph: &Graph, id: NodeId) -> Result<String, SchemaError> {
    print_kind(graph, id, TypeDetail::Short)
}

fn print_kind(graph: &Graph, id: NodeId, detail: TypeDetail) -> Result<String, SchemaError> {
    let mut printer = KindPrinter { detail, graph, text: String::new() };
    walk(graph, id, &mut printer)?;
    Ok(printer.text)
}

/// Prints an Avro type in a short notation, such as `array<union<null, shop.Item>>`.
struct KindPrinter<'g> {
    detail: TypeDetail,
    graph: &'g Graph,
    text: String,
}

impl Visitor for KindPrinter<'_> {
    fn enter(&mut self, id: NodeId, _: Option<&str>) -> Result<bool, SchemaError> {
        let node = self.graph.node(id);
        if let Some(named) = node.kind.named() {
            self.text.push_str(named.name.full());
            return Ok(false);
        }
        if let Some(text) = self.detail.logical_text(self.graph, id) {
            self.text.push_str(&text);
            return Ok(false);
        }

        self.text.push_str(node.kind.type_name());
        let shown = attributes(&node.props).filter(|(name, _)| self.detail.shows_property(name));
        let mut props: Vec<_> = shown.map(|(name, value)| format!("{name}={value}")).collect();
        if !props.is_empty() {
            props.sort();
            self.text.extend(["(", &props.join(", "), ")"]);
        }
        Ok(self.graph.child(id, 0).is_some())
    }

    fn before_child(&mut self, _: NodeId, index: usize) {
        self.text.push_str(if index == 0 { "<" } else { ", " });
    }

    fn after_child(&mut self, _: NodeId, _: usize) -> Result<(), SchemaError> {
        Ok(())
    }

    fn leave(&mut self, _: NodeId) -> Result<(), SchemaError> {
        self.text.push('>');
        Ok(())
    }
}

/// Follows a path such as `/fields/2/type/items/fields/0`, and joins the names of the fields on it with dots. It stops
/// at a union.
pub(super) fn field_at(graph: &Graph, root: NodeId, path: &str) -> Option<String> {
    let mut id = root;
    let mut names = Vec::new();
    let mut steps = path.split('/');
    while let Some(step) = steps.next() {
        match (step, graph.kind(id)) {
            ("fields", SchemaKind::Record(record)) => {
                let field = record.fields.get(steps.next()?.parse::<usize>().ok()?)?;
                names.push(field.name.as_str());
                id = field.schema;
            }
            ("items" | "values", SchemaKind::Array(child) | SchemaKind::Map(child)) => id = *child,
            ("" | "type", _) => {}
            // A position in a union is the writer's, and says nothing about the reader.
            _ => break,
        }
    }
    (!names.is_empty()).then(|| names.join("."))
}
