//! Builds the [`Outline`] of a JSON Schema, a flat list of its subschemas as they are written, and its [`Links`] to
//! other schemas.

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use registrar_model::SchemaType;

use super::parsing::uri;
use super::subschemas::{Child, Place, PointerBytes, SubschemaGraph, children, holds_schemas, lists_names};
use super::text;
use crate::SchemaError;
use crate::json_tags::{TAGS, texts};
use crate::json_text::{Json, KeyOrder, Value};
use crate::outline::{Declaration, Facts, Links, Outline, SubschemaRole, TypeOutline};

struct Subschema<'a> {
    pointer: String,
    value: Value<'a>,
    role: SubschemaRole,
    is_required: bool,
    is_condition: bool,
}

/// Returns the outline of a JSON Schema: a single type named `#`, whose fields are the nested subschemas, each named by
/// its JSON pointer. A few subschemas, such as that of `propertyNames`, are attributes of their parent instead.
pub(super) fn of(json: &Arc<Json>) -> Result<Outline, SchemaError> {
    let root = json.root();
    let graph = SubschemaGraph::of(json)?;
    let conditions = graph.conditions();

    let starting_point =
        |pointer, value, role| Subschema { pointer, value, role, is_required: false, is_condition: false };
    let top = starting_point(String::new(), root, SubschemaRole::Part);
    let root_declaration = Declaration { name: "#".to_owned(), ..top.declaration() };

    // Outlying subschemas, such as `#/components/A`, are reached only by a `$ref`. They are listed last.
    let outlying = graph.outlying()?.into_iter().rev().map(|target| {
        let role = if target.name.is_some() { SubschemaRole::Definition } else { SubschemaRole::Part };
        starting_point(target.pointer, target.value, role)
    });
    let mut waiting: Vec<_> = outlying.chain([top]).collect();

    let mut fields = Vec::new();
    let mut pointer_bytes = PointerBytes::default();
    let mut seen = HashSet::new();
    while let Some(parent) = waiting.pop() {
        let is_root = parent.pointer.is_empty();
        if !is_root {
            fields.push(parent.declaration());
        }
        if !seen.insert(parent.value.id()) {
            continue;
        }

        let required: HashSet<_> = required(parent.value).collect();
        let is_condition = conditions.contains(&parent.value.id());
        for Child { keyword, place, value } in children(parent.value).into_iter().rev() {
            pointer_bytes.add(parent.pointer.len())?;
            let (role, is_required) = match (keyword, place) {
                ("properties", Place::Member(name)) => (SubschemaRole::Property, required.contains(name)),
                ("definitions" | "$defs", _) => (SubschemaRole::Definition, false),
                _ => (SubschemaRole::Part, false),
            };
            let pointer = format!("{}/{keyword}{}", parent.pointer, place.step());
            waiting.push(Subschema { pointer, value, role, is_required, is_condition });
        }
    }

    let name = root.get("title").and_then(Value::as_str);
    let types = vec![TypeOutline::new(root_declaration, fields)];
    Ok(Outline { schema_type: SchemaType::Json, name: name.map(str::to_owned), namespace: id(root), types })
}

pub(crate) fn links(text: &str) -> Result<Links, SchemaError> {
    let json = text::read(text)?;
    let mut waiting = vec![json.root()];
    let mut needed = BTreeSet::new();
    let mut bundled = HashSet::new();
    while let Some(value) = waiting.pop() {
        let document = value.get("$ref").and_then(Value::as_str).map(|target| uri::split_fragment(target).0);
        needed.extend(document.filter(|document| !document.is_empty()).map(str::to_owned));
        waiting.extend(value.items());
        for (key, member) in value.members() {
            // A bundle has each document under its URL, with all that those refer to.
            if key.contains("://") && id(member).is_some_and(|id| id == key) {
                bundled.insert(key);
            } else {
                waiting.push(member);
            }
        }
    }
    let defined = Vec::from_iter(id(json.root()));
    if !bundled.is_empty() {
        needed.retain(|name| !bundled.contains(&*uri::resolve(defined.first().map_or("", String::as_str), name)));
    }
    Ok(Links { needed: needed.into_iter().filter(|name| !defined.contains(name)).collect(), defined })
}

fn id(root: Value<'_>) -> Option<String> {
    Some(root.get("$id").or(root.get("id"))?.as_str()?.trim_end_matches('#').to_owned())
}

fn required(schema: Value<'_>) -> impl Iterator<Item = &str> {
    schema.get("required").into_iter().flat_map(Value::items).filter_map(Value::as_str)
}

/// Returns the plain type, nullability, format, description and tags of a subschema. `null` with one other type counts
/// as that type, both in `type` and as the branches of `oneOf` or `anyOf`.
fn facts(schema: Value<'_>, kind: String) -> Facts {
    fn type_of(one: Value<'_>) -> Option<&str> {
        one.as_str().or_else(|| one.get("type").or(one.get("$ref"))?.as_str())
    }
    let text = |of: Value<'_>, keyword| of.get(keyword).and_then(Value::as_str).map(str::to_owned);
    let listed = ["type", "oneOf", "anyOf"].into_iter().find_map(|keyword| schema.get(keyword));
    let (nulls, others): (Vec<_>, Vec<_>) =
        listed.into_iter().flat_map(Value::items).partition(|one| type_of(*one) == Some("null"));
    let (plain_type, format) = match others[..] {
        [] => (kind, None),
        [only] => (type_of(only).unwrap_or("any").to_owned(), text(only, "format")),
        _ => ("union".to_owned(), None),
    };
    Facts {
        is_nullable: !nulls.is_empty() || plain_type == "null",
        plain_type,
        logical_type: text(schema, "format").or(format),
        doc: text(schema, "description"),
        tags: schema.get(TAGS).map(texts).unwrap_or_default(),
        ..Facts::default()
    }
}

impl Subschema<'_> {
    fn declaration(&self) -> Declaration {
        let kind_keyword = if self.value.get("type").is_some() { "type" } else { "$ref" };
        let kind = match self.value.get(kind_keyword) {
            Some(kind) => kind.as_str().map_or_else(|| kind.to_text(KeyOrder::Kept), str::to_owned),
            None if self.value.as_bool() == Some(false) => "nothing".to_owned(),
            None => "any".to_owned(),
        };
        let mut declared = Declaration::new(&self.pointer, &kind).with("required", self.is_required.then_some(true));
        declared.facts = Facts { role: self.role, is_condition: self.is_condition, ..facts(self.value, kind) };
        for (keyword, value) in self.value.members() {
            let is_below = holds_schemas(keyword, value) && !value.members().any(|(_, one)| lists_names(keyword, one));
            if ![kind_keyword, "required"].contains(&keyword) && !is_below {
                declared.attributes.insert(keyword.to_owned(), value.to_text(KeyOrder::Kept));
            }
        }
        // A required name without a property has no other place.
        let properties = self.value.get("properties").into_iter().flat_map(Value::members);
        let properties: HashSet<_> = properties.map(|(name, _)| name).collect();
        let others: Vec<_> = required(self.value).filter(|name| !properties.contains(name)).collect();
        declared.with("requires", (!others.is_empty()).then(|| others.join(", ")))
    }
}
