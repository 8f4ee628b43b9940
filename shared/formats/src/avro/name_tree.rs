//! Builds the [`NameTree`] of an Avro schema, the tree of the names that it declares. A text is read as plain JSON, so
//! that its references are not needed.

use super::model::{Graph, Props, SchemaKind};
use crate::json_tags::{TAGS, texts};
use crate::json_text::{Json, JsonSyntax, Value};
use crate::name_tree::NameTree;
use crate::{EntityKind, SchemaError};

/// A type or field that waits to be added to the tree of names, with the node of the namespace around it.
enum Visit<'j> {
    Type(Value<'j>, Option<usize>),
    Field { field: Value<'j>, space: Option<usize>, record: usize },
}

pub(crate) fn of(text: &str) -> Result<NameTree, SchemaError> {
    let syntax = JsonSyntax { comments: false, non_finite: true };
    let json = Json::parse(text, syntax).map_err(|error| SchemaError::new(error.to_string()))?;
    let mut tree = NameTree::default();
    let mut waiting = vec![Visit::Type(json.root(), None)];
    while let Some(visit) = waiting.pop() {
        let below = match visit {
            Visit::Type(value, space) => add_type(&mut tree, value, space),
            Visit::Field { field, space, record } => {
                add(&mut tree, Some(record), EntityKind::Field, member(field, "name").unwrap_or_default(), field);
                Vec::from_iter(field.get("type").map(|of| Visit::Type(of, space)))
            }
        };
        waiting.extend(below.into_iter().rev());
    }
    Ok(tree)
}

/// Returns the names of a parsed schema, with its types in no particular order.
pub(super) fn of_graph(graph: &Graph) -> NameTree {
    let tags = |props: &Props| props.iter().find(|(key, _)| key == TAGS).map(|(_, tags)| texts(tags.root()));
    let mut tree = NameTree::default();
    for node in graph.names.values().map(|&id| graph.node(id)) {
        let Some(named) = node.kind.named() else { continue };
        let space = named.name.space().map(|space| tree.add(None, None, space));
        let record = tree.add(space, Some(EntityKind::Record), named.name.simple());
        tree.describe(record, named.doc.as_deref(), tags(&node.props).unwrap_or_default());

        let SchemaKind::Record(parsed) = &node.kind else { continue };
        for field in &parsed.fields {
            let at = tree.add(Some(record), Some(EntityKind::Field), &field.name);
            tree.describe(at, field.doc.as_deref(), tags(&field.props).unwrap_or_default());
        }
    }
    tree
}

/// Adds the type `value` to `tree` if it has a name. Returns its fields, branches, items or values, to be visited next.
fn add_type<'j>(tree: &mut NameTree, value: Value<'j>, around: Option<usize>) -> Vec<Visit<'j>> {
    let within = |keyword| Vec::from_iter(value.get(keyword).map(|of| Visit::Type(of, around)));
    match member(value, "type") {
        Some("array") => within("items"),
        Some("map") => within("values"),
        Some(kind @ ("record" | "error" | "enum" | "fixed")) => {
            let written = member(value, "name").unwrap_or_default();
            let (namespace, name) = match written.rsplit_once('.') {
                Some((namespace, name)) => (Some(namespace), name),
                None => (member(value, "namespace"), written),
            };
            let space = match namespace {
                Some(namespace) => Some(tree.add(None, None, namespace)),
                None => around,
            };
            let record = add(tree, space, EntityKind::Record, name, value);

            let fields = if matches!(kind, "record" | "error") { value.get("fields") } else { None };
            fields.into_iter().flat_map(Value::items).map(|field| Visit::Field { field, space, record }).collect()
        }
        _ => value.items().map(|branch| Visit::Type(branch, around)).collect(),
    }
}

fn add(tree: &mut NameTree, parent: Option<usize>, kind: EntityKind, name: &str, value: Value<'_>) -> usize {
    let at = tree.add(parent, Some(kind), name);
    tree.describe(at, member(value, "doc"), value.get(TAGS).map(texts).unwrap_or_default());
    at
}

fn member<'j>(value: Value<'j>, key: &str) -> Option<&'j str> {
    value.get(key)?.as_str()
}
