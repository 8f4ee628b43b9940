//! Builds the [`FieldGraph`] of an Avro schema, which has its records and fields as serializers see them, from its text
//! with all references inlined.

use super::name::Name;
use super::primitive::Primitive;
use crate::SchemaError;
use crate::field_graph::{FieldGraph, FieldNode, RecordNode, StrayPlace};
use crate::json_tags::texts;
use crate::json_text::{Json, JsonSyntax, Value};
use crate::site::Site;

#[derive(Default)]
struct GraphBuilder<'a> {
    graph: FieldGraph,
    /// The records whose fields are not read yet.
    unread: Vec<(Name, Value<'a>)>,
}

pub(crate) fn build(resolved: &str) -> Result<FieldGraph, SchemaError> {
    let syntax = JsonSyntax { comments: false, non_finite: true };
    let json = Json::parse(resolved, syntax).map_err(|error| SchemaError::new(error.to_string()))?;
    let mut builder = GraphBuilder::default();
    let mut top = FieldNode { full_name: "(schema)".to_owned(), ..FieldNode::default() };
    builder.read_type(json.root(), None, &mut top);
    builder.graph.roots = top.types;
    while let Some((name, record)) = builder.unread.pop() {
        let declared = record.get("fields").into_iter().flat_map(Value::items);
        let fields = declared.map(|field| builder.read_field(field, &name)).collect();
        builder.graph.records.insert(name.full().to_owned(), RecordNode { aliases: aliases(record), fields });
    }
    Ok(builder.graph)
}

impl<'a> GraphBuilder<'a> {
    fn read_field(&mut self, declared: Value<'a>, record: &Name) -> FieldNode {
        let name = member(declared, "name").unwrap_or_default().to_owned();
        let full_name = format!("{}.{name}", record.full());
        let site = Site { reference: None, owner: record.full().to_owned(), member: Some(name.clone()) };
        let tags = self.graph.read_tags(declared, &full_name, &site);
        let mut field = FieldNode { name, full_name, aliases: aliases(declared), tags, site, ..FieldNode::default() };
        if let Some(field_type) = declared.get("type") {
            self.read_type(field_type, record.space(), &mut field);
        }
        if !field.is_collection {
            self.graph.read_rules(declared, &field.types, &field.site);
        }
        field
    }

    /// Fills `field.types` with the primitive and named types in `field_type`, looking through unions, arrays and maps.
    /// A record that is defined there is queued in `self.unread`. Tags on a type are recorded as stray, because
    /// serializers read only the tags of fields.
    fn read_type(&mut self, field_type: Value<'a>, namespace: Option<&str>, field: &mut FieldNode) {
        let mut pending_types = vec![field_type];
        while let Some(type_json) = pending_types.pop() {
            let tags = self.graph.read_tags(type_json, &field.full_name, &field.site);
            if matches!(member(type_json, "type"), Some("record" | "error" | "enum" | "fixed")) {
                let name = Name::new(
                    member(type_json, "name").unwrap_or_default(),
                    member(type_json, "namespace").or(namespace),
                );
                let site = Site { owner: name.full().to_owned(), ..Site::default() };
                self.graph.add_stray_tags(tags, StrayPlace::OnType, name.full(), &site);
                field.types.push(name.full().to_owned());
                if type_json.get("fields").is_some() {
                    self.graph.read_rules(type_json, &[name.full().to_owned()], &site);
                    self.unread.push((name, type_json));
                }
                continue;
            }

            self.graph.add_stray_tags(tags, StrayPlace::OnUnnamedType, &field.full_name, &field.site);
            match type_json.as_str().or(member(type_json, "type")) {
                // A union is a JSON array. Its branches are pushed in reverse, so that they are read in order.
                None => {
                    pending_types.extend((0..type_json.items().len()).rev().filter_map(|index| type_json.item(index)));
                }
                Some("null") => {}
                Some("array" | "map") => {
                    field.is_collection = true;
                    pending_types.extend(type_json.get("items").or(type_json.get("values")));
                }
                Some(name) if Primitive::from_name(name).is_some() => field.types.push(name.to_owned()),
                Some(name) => field.types.push(Name::new(name, namespace).full().to_owned()),
            }
        }
    }
}

fn aliases(declared: Value<'_>) -> Vec<String> {
    declared.get("aliases").map(texts).unwrap_or_default()
}

fn member<'a>(value: Value<'a>, key: &str) -> Option<&'a str> {
    value.get(key)?.as_str()
}
