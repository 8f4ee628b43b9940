//! Adds optional fields to an existing Avro schema, for the members of JSON samples or the columns of a SQL table that
//! it lacks.

use super::{Additions, added, misfit, missing, not_compared};
use crate::error::{CodecError, Result};
use crate::infer::avro::{Inference, PRIMITIVES, field, nullable};
use crate::infer::observed::{JsonKind, ObservedType, shown};
use crate::text::numbers;
use serde_json::Value;
use std::collections::HashMap;

pub(super) fn with_samples(schema: &mut Value, top: &ObservedType) -> Result<Vec<String>> {
    let root = Node { schema, pointer: String::new(), namespace: String::new() };
    let mut walk = SchemaExtender { named: HashMap::new(), additions: Additions::default(), notes: Vec::new() };
    walk.index(&root);
    walk.compare(&root, "", top)?;
    let SchemaExtender { named, additions, notes } = walk;
    let mut inference = Inference::default();
    inference.records = named.into_keys().map(|name| short(&name).to_owned()).collect();
    inference.notes = notes;
    for ((pointer, name), (path, observed)) in additions.0 {
        let Some(record) = schema.pointer_mut(&pointer) else { continue };
        inference.notes.push(added(&path));
        let record_name = format!("{}_{name}", short(record["name"].as_str().unwrap_or_default()));
        let new = field(&name, inference.type_of(&record_name, &path, &observed, true)?);
        if let Some(Value::Array(fields)) = record.get_mut("fields") {
            fields.push(new);
        }
    }
    Ok(inference.notes)
}

pub(super) fn with_columns(schema: &mut Value, table: &Value) -> Result<Vec<String>> {
    let Some(Value::Array(fields)) = schema.get_mut("fields") else {
        return Err(CodecError::new("a table can only extend an Avro record"));
    };
    let mut notes = Vec::new();
    for column in list(&table["fields"]) {
        let name = column["name"].as_str().unwrap_or_default();
        let [of_column, path] = [nullable(column["type"].clone()).to_string(), format!("/{name}")];
        match fields.iter().find(|field| field["name"] == name) {
            Some(old) if numbers::unquoted(&nullable(old["type"].clone()).to_string()) == of_column => {}
            Some(_) => notes.push(not_compared(&path, "types are not changed; its column has another one")),
            None => {
                fields.push(field(name, nullable(column["type"].clone())));
                notes.push(added(&path));
            }
        }
    }
    Ok(notes)
}

fn short(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or(name)
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// A type within an Avro schema, with its JSON pointer and its enclosing namespace.
#[derive(Clone)]
struct Node<'a> {
    schema: &'a Value,
    pointer: String,
    /// The enclosing Avro namespace, against which a name without a dot is resolved.
    namespace: String,
}

impl<'a> Node<'a> {
    /// Returns the type's keyword, such as `record` or `int`, or the name of the type that it refers to.
    fn kind(&self) -> &'a str {
        self.schema.as_str().or(self.schema["type"].as_str()).unwrap_or_default()
    }

    fn full_name(&self) -> Option<String> {
        let name = self.schema["name"].as_str()?;
        if !matches!(self.kind(), "record" | "error" | "enum" | "fixed") {
            return None;
        }
        Some(qualified(self.schema["namespace"].as_str().unwrap_or(&self.namespace), name))
    }

    fn child(&self, steps: &str) -> Option<Self> {
        let own = self.full_name().map(|name| name.rsplit_once('.').map_or("", |(namespace, _)| namespace).to_owned());
        let namespace = own.unwrap_or_else(|| self.namespace.clone());
        Some(Self { schema: self.schema.pointer(steps)?, pointer: format!("{}{steps}", self.pointer), namespace })
    }

    fn fields(&self) -> impl Iterator<Item = (&'a Value, Self)> {
        let fields = list(&self.schema["fields"]).iter().enumerate();
        fields.filter_map(|(index, field)| Some((field, self.child(&format!("/fields/{index}/type"))?)))
    }

    fn union(&self) -> impl Iterator<Item = Self> {
        (0..list(self.schema).len()).filter_map(|index| self.child(&format!("/{index}")))
    }

    /// Whether JSON values of this kind are taken to fit this Avro type when samples are compared with the schema. The
    /// encoder may still refuse a particular value.
    fn takes(&self, kind: JsonKind) -> bool {
        let logical = self.schema["logicalType"].as_str();
        let is_fraction =
            matches!(self.kind(), "float" | "double") || logical.is_some_and(|name| name.ends_with("decimal"));
        match kind {
            JsonKind::Null | JsonKind::Boolean | JsonKind::Array => self.kind() == kind.name(),
            JsonKind::String => logical.is_some() || matches!(self.kind(), "string" | "bytes" | "enum" | "fixed"),
            JsonKind::Integer => is_fraction || matches!(self.kind(), "int" | "long"),
            JsonKind::Number => is_fraction,
            JsonKind::Object => matches!(self.kind(), "record" | "error" | "map"),
        }
    }
}

fn qualified(namespace: &str, name: &str) -> String {
    if name.contains('.') || namespace.is_empty() {
        name.trim_start_matches('.').to_owned()
    } else {
        format!("{namespace}.{name}")
    }
}

struct SchemaExtender<'a> {
    named: HashMap<String, Node<'a>>,
    additions: Additions,
    notes: Vec<String>,
}

impl<'a> SchemaExtender<'a> {
    fn index(&mut self, node: &Node<'a>) {
        self.named.extend(node.full_name().map(|name| (name, node.clone())));
        let inner = ["/items", "/values"].into_iter().filter_map(|step| node.child(step));
        for child in inner.chain(node.union()).chain(node.fields().map(|(_, of)| of)) {
            self.index(&child);
        }
    }

    /// Returns the definition of the type that `node` names, or `node` itself if it is no reference to a named type.
    /// Returns `None` if this schema does not define the name, as for a type from another subject.
    fn defined(&self, node: Node<'a>) -> Option<Node<'a>> {
        let kind = node.kind();
        if PRIMITIVES.contains(&kind) || matches!(kind, "array" | "map") || node.full_name().is_some() {
            return Some(node);
        }
        self.named.get(&qualified(&node.namespace, kind)).or(self.named.get(kind)).cloned()
    }

    fn compare(&mut self, node: &Node<'a>, path: &str, observed: &ObservedType) -> Result<()> {
        let written: Vec<_> = if node.schema.is_array() { node.union().collect() } else { vec![node.clone()] };
        let branches: Vec<_> = written.iter().filter_map(|branch| self.defined(branch.clone())).collect();
        for kind in observed.kinds() {
            let fitting: Vec<_> = branches.iter().filter(|branch| branch.takes(kind)).collect();
            match (kind, fitting.as_slice()) {
                (JsonKind::Object | JsonKind::String, _) if branches.len() < written.len() => {
                    self.notes.push(not_compared(path, "another subject defines its type"));
                }
                (_, []) => return Err(misfit(path, kind)),
                (JsonKind::Integer, [one]) if observed.has_long && one.kind() == "int" => {
                    self.notes.push(format!("{} stays an int, although a sample needs a long", shown(path)));
                }
                (JsonKind::Array, [array, ..]) => {
                    self.compare_inner(array.child("/items"), path, observed.items.as_deref())?;
                }
                (JsonKind::Object, [one]) => self.compare_object(one, path, observed, written.len() > 1)?,
                (JsonKind::Object, _) => {
                    self.notes.push(not_compared(path, "its union has several types for an object"));
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn compare_inner(&mut self, node: Option<Node<'a>>, path: &str, observed: Option<&ObservedType>) -> Result<()> {
        node.zip(observed).map_or(Ok(()), |(node, observed)| self.compare(&node, &format!("{path}/*"), observed))
    }

    /// Compares the objects that the samples have at `path` with the record or map `node`. A member that the record
    /// lacks is recorded as an addition, and a required field that a sample lacks gets a note.
    fn compare_object(
        &mut self,
        node: &Node<'a>,
        path: &str,
        observed: &ObservedType,
        is_in_union: bool,
    ) -> Result<()> {
        if node.kind() == "map" {
            let mut values = observed.members.values().chain(observed.map.iter().map(|(_, values)| &**values));
            return values.try_for_each(|value| self.compare_inner(node.child("/values"), path, Some(value)));
        }

        let field_types: HashMap<_, _> =
            node.fields().filter_map(|(field, field_type)| Some((field["name"].as_str()?, field_type))).collect();

        // Two kinds of key cannot become a field: one that is no valid name, for which the samples were taken as a map,
        // and the record's own name, which wraps the value of a union.
        let is_wrapper =
            |name: &String| is_in_union && observed.members.contains_key(name) && !field_types.contains_key(&**name);
        let map_key = observed.map.as_ref().map(|(key, _)| key.clone());
        let wrapper_key = node.full_name().filter(is_wrapper);
        if let Some(key) = map_key.or(wrapper_key) {
            let place = shown(path);
            return Err(CodecError::new(format_args!(
                "{place} is a record, and {key:?} cannot be the name of a new field"
            )));
        }

        for (field, _) in node.fields().filter(|(field, _)| field.get("default").is_none()) {
            let name = field["name"].as_str().unwrap_or_default();
            if !observed.members.get(name).is_some_and(|member| observed.always_has(member)) {
                self.notes.push(missing(&format!("{path}/{name}")));
            }
        }

        for (name, member) in &observed.members {
            let path = format!("{path}/{name}");
            match field_types.get(name.as_str()) {
                Some(field_type) => self.compare(field_type, &path, member)?,
                None => self.additions.add(&node.pointer, name, path, member),
            }
        }
        Ok(())
    }
}
