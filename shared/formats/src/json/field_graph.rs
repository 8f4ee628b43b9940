//! Builds the [`FieldGraph`] of a JSON Schema, which has its objects and properties as serializers see them. A property
//! is named by its path in the data, so a definition is read once for each use.

use super::model::Graph;
use super::property_parts::{NodeKey, Part, Way, items_of, parts_of_property};
use super::written::DocumentCursor;
use crate::SchemaError;
use crate::field_graph::{FieldGraph, FieldNode, StrayPlace};
use crate::json_tags::texts;
use crate::json_text::Value;
use std::collections::HashSet;

/// The most bytes of paths and pointers that building the graph of fields may produce. Definitions that use each other
/// can have exponentially many paths.
const MAX_PATH_BYTES: usize = 16 << 20;
/// The most times that the properties of a recursive object are listed along one path of nested properties.
const MAX_RECURSION: usize = 2;
/// Keywords whose subschemas serializers skip when they apply rules, so that tags in those subschemas have no effect.
const SKIPPED_KEYWORDS: [&str; 10] = [
    "additionalProperties",
    "unevaluatedProperties",
    "patternProperties",
    "dependencies",
    "dependentSchemas",
    "prefixItems",
    "additionalItems",
    "unevaluatedItems",
    "then",
    "else",
];

/// A property of a JSON Schema, or the schema's root, that waits to be added to the graph of fields.
struct Property<'a> {
    node: DocumentCursor<'a>,
    /// The path of the object that declares this property, such as `$.customer`. `None` for the whole schema.
    parent: Option<String>,
    name: &'a str,
    /// The object subschemas on the path to this property, by which recursion is detected.
    ancestors: Vec<NodeKey>,
    way: Way,
}

#[derive(Default)]
struct GraphBuilder<'a> {
    graph: FieldGraph,
    unread: Vec<Property<'a>>,
    path_bytes: usize,
    /// The JSON values that have already been searched for misplaced tags, within keywords that serializers skip.
    searched: HashSet<NodeKey>,
}

pub(super) fn build(schema: &Graph) -> Result<FieldGraph, SchemaError> {
    let node = DocumentCursor::root(schema);
    let top = Property { node, parent: None, name: "$", ancestors: Vec::new(), way: Way::default() };
    let mut builder = GraphBuilder { unread: vec![top], ..GraphBuilder::default() };
    while let Some(property) = builder.unread.pop() {
        let field = builder.read_property(&property)?;
        match property.parent {
            Some(parent) => builder.graph.records.entry(parent).or_default().fields.push(field),
            None => builder.graph.roots = field.types,
        }
    }
    Ok(builder.graph)
}

impl<'a> GraphBuilder<'a> {
    /// Returns the field for a property, with the types of all subschemas that describe it through `$ref`, `items` or a
    /// combination. It records their tags and rules in the graph, and queues the nested properties.
    fn read_property(&mut self, property: &Property<'a>) -> Result<FieldNode, SchemaError> {
        let name = property.name.to_owned();
        let full_name = property.parent.as_ref().map_or_else(|| name.clone(), |parent| format!("{parent}.{name}"));
        let Way { branches, skipped } = property.way.clone();
        let site = property.node.site();
        let mut field = FieldNode { name, full_name, site, branches, skipped, ..FieldNode::default() };

        let name_bytes = field.full_name.len();
        let parts = parts_of_property(&property.node, &property.way, |bytes| self.spend(name_bytes + bytes))?;
        for (position, part) in parts.iter().enumerate() {
            let value = part.value;
            let site = part.cursor.site();
            let tags = self.graph.read_tags(value, &field.full_name, &site);
            self.graph.read_rules(value, std::slice::from_ref(&field.full_name), &site);
            // Only tags directly on the property belong to the field. All others are recorded as misplaced.
            let is_property_itself = position == 0;
            if is_property_itself && property.parent.is_some() {
                field.tags = tags;
            } else {
                self.graph.add_stray_tags(tags, StrayPlace::OnType, &field.full_name, &site);
            }

            field.types.extend(scalar_types(value).into_iter().map(str::to_owned));
            field.is_collection |= value.get("items").is_some();
            if value.get("properties").is_some() {
                // The type of an object is named by its path.
                field.types.push(field.full_name.clone());
                self.add_object(part, &field.full_name, &property.ancestors)?;
            }
            if scalar_types(value).is_empty() {
                self.add_members(value, &field.full_name)?;
            }

            self.record_tags_below_skipped_keywords(&part.cursor, &field.full_name)?;
        }

        field.types.sort();
        field.types.dedup();
        Ok(field)
    }

    fn add_object(&mut self, object: &Part<'a>, path: &str, ancestors: &[NodeKey]) -> Result<(), SchemaError> {
        let key = object.key();
        self.graph.records.entry(path.to_owned()).or_default();
        if ancestors.iter().filter(|ancestor| **ancestor == key).count() >= MAX_RECURSION {
            return Ok(());
        }
        let properties = object.cursor.child("properties");
        let way = object.way_into("properties");
        for (name, _) in properties.value.into_iter().flat_map(Value::members) {
            self.spend(path.len() + properties.pointer.len() + size_of_val(ancestors))?;
            let ancestors = [ancestors, &[key]].concat();
            self.unread.push(Property {
                node: properties.child(name),
                parent: Some(path.to_owned()),
                name,
                ancestors,
                way: way.clone(),
            });
        }
        Ok(())
    }

    fn add_members(&mut self, subschema: Value<'a>, path: &str) -> Result<(), SchemaError> {
        let entries = |keyword| subschema.get(keyword).into_iter().flat_map(Value::members);
        let declared: Vec<_> = entries("properties").map(|(name, _)| name.to_owned()).collect();
        let required = subschema.get("required").map(texts).unwrap_or_default();
        let allowing = entries("patternProperties").filter(|(_, schema)| schema.as_bool() != Some(false));
        let patterns: Vec<_> = allowing.map(|(pattern, _)| pattern.to_owned()).collect();
        self.spend(declared.iter().chain(&required).chain(&patterns).map(String::len).sum())?;
        let members = self.graph.objects.entry(path.to_owned()).or_default();
        members.declared.extend(declared);
        members.required.extend(required);
        members.patterns.extend(patterns);
        if let Some(others) = subschema.get("additionalProperties").or(subschema.get("unevaluatedProperties")) {
            members.describes_others |= others.members().next().is_some();
        }
        Ok(())
    }

    /// Records as misplaced all tags within those keywords of `subschema` that serializers skip, such as `then`.
    fn record_tags_below_skipped_keywords(
        &mut self,
        subschema: &DocumentCursor<'a>,
        path: &str,
    ) -> Result<(), SchemaError> {
        for keyword in SKIPPED_KEYWORDS.into_iter().filter(|keyword| subschema.get(keyword).is_some()) {
            let mut nodes = vec![subschema.child(keyword)];
            while let Some(node) = nodes.pop() {
                let Some(value) = node.value else { continue };
                if !self.searched.insert((node.document, value.id())) {
                    continue;
                }
                self.spend(node.pointer.len() * (1 + value.members().len() + value.items().len()))?;
                let site = node.site();
                let tags = self.graph.read_tags(value, path, &site);
                self.graph.add_stray_tags(tags, StrayPlace::BelowKeyword(keyword), path, &site);
                nodes.extend(value.members().map(|(key, _)| node.child(key)));
                nodes.extend(items_of(&node));
                nodes.extend(node.target());
            }
        }
        Ok(())
    }

    fn spend(&mut self, bytes: usize) -> Result<(), SchemaError> {
        self.path_bytes += bytes;
        if self.path_bytes > MAX_PATH_BYTES {
            return Err(SchemaError::new(format!("the paths of its properties have more than {MAX_PATH_BYTES} bytes")));
        }
        Ok(())
    }
}

/// Returns the scalar types other than `null` that a subschema names, or `enum` if it lists its values. Serializers
/// apply no rule to a value whose subschema names no type.
fn scalar_types(subschema: Value<'_>) -> Vec<&str> {
    if subschema.get("enum").or(subschema.get("const")).is_some() {
        return vec!["enum"];
    }
    let Some(types) = subschema.get("type") else { return Vec::new() };
    let names = types.items().chain([types]).filter_map(Value::as_str);
    names.filter(|name| !matches!(*name, "null" | "object" | "array")).collect()
}
