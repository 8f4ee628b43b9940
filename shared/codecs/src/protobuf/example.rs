//! An example of a Protobuf message, in the JSON mapping.

use crate::error::{CodecError, Result};
use crate::example::{Budget, endless, words};
use prost_reflect::{Cardinality, FieldDescriptor, Kind, MessageDescriptor};
use serde_json::{Map, Value, json};
use std::collections::HashSet;

/// The word "example" in base64.
const BYTES: &str = "ZXhhbXBsZQ==";

pub(super) fn of(message: &MessageDescriptor, budget: &mut Budget) -> Result<Value> {
    Walk { budget, open: Vec::new() }.message(message, "", 0)
}

struct Walk<'a> {
    budget: &'a mut Budget,
    /// The messages around the current value.
    open: Vec<MessageDescriptor>,
}

impl Walk<'_> {
    fn message(&mut self, message: &MessageDescriptor, name: &str, depth: usize) -> Result<Value> {
        if let Some(known) = well_known(message, name) {
            return known;
        }
        if self.open.contains(message) {
            return Err(endless());
        }
        self.open.push(message.clone());
        let members = self.members(message, depth + 1);
        self.open.pop();
        members.map(Value::Object)
    }

    fn members(&mut self, message: &MessageDescriptor, depth: usize) -> Result<Map<String, Value>> {
        let (mut members, mut chosen) = (Map::new(), HashSet::new());
        for field in message.fields() {
            self.budget.steps(1)?;
            let oneof = field.field_descriptor_proto().oneof_index;
            let is_required = field.cardinality() == Cardinality::Required;
            if !is_required && (!self.budget.fills(depth) || oneof.is_some_and(|oneof| chosen.contains(&oneof))) {
                continue;
            }
            let made = self.field(&field, depth).map_err(|error| error.within(field.name()));
            if let Some(value) = if is_required { Some(made?) } else { self.budget.optional(made)? } {
                chosen.extend(oneof);
                members.insert(field.name().to_owned(), value);
            }
        }
        Ok(members)
    }

    fn field(&mut self, field: &FieldDescriptor, depth: usize) -> Result<Value> {
        match field.kind() {
            Kind::Message(entry) if field.is_map() => {
                let key = match entry.map_entry_key_field().kind() {
                    Kind::String => words::KEY,
                    Kind::Bool => "true",
                    _ => "1",
                };
                self.budget.value(0, depth)?;
                Ok(json!({ key: self.single(&entry.map_entry_value_field(), field.name(), depth + 1)? }))
            }
            _ if field.is_list() => {
                self.budget.value(0, depth)?;
                Ok(json!([self.single(field, field.name(), depth + 1)?]))
            }
            _ => self.single(field, field.name(), depth),
        }
    }

    fn single(&mut self, field: &FieldDescriptor, name: &str, depth: usize) -> Result<Value> {
        self.budget.value(name.len(), depth)?;
        let value = match field.kind() {
            Kind::Message(message) => self.message(&message, name, depth)?,
            kind => default(field).unwrap_or_else(|| scalar(&kind, name)),
        };
        self.budget.text(value.as_str().map_or(0, str::len))?;
        Ok(value)
    }
}

/// Returns the default of a proto2 field; `None` if it has none, or is empty, bytes or not finite.
fn default(field: &FieldDescriptor) -> Option<Value> {
    let text = field.field_descriptor_proto().default_value.as_deref().filter(|text| !text.is_empty())?;
    match field.kind() {
        Kind::Bytes => None,
        Kind::String | Kind::Enum(_) => Some(text.into()),
        kind if has_64_bits(&kind) => text.parse::<i128>().ok().map(|whole| whole.to_string().into()),
        _ => text.parse().ok(),
    }
}

fn has_64_bits(kind: &Kind) -> bool {
    matches!(kind, Kind::Int64 | Kind::Uint64 | Kind::Sint64 | Kind::Fixed64 | Kind::Sfixed64)
}

fn scalar(kind: &Kind, name: &str) -> Value {
    match kind {
        Kind::Bool => true.into(),
        Kind::Float | Kind::Double => words::FRACTION.into(),
        Kind::String => words::text(name).into(),
        Kind::Bytes => BYTES.into(),
        // The first value usually means "not specified".
        Kind::Enum(known) => known.get_value(1).unwrap_or_else(|| known.default_value()).name().into(),
        _ if has_64_bits(kind) => words::integer(name).to_string().into(),
        _ => words::integer(name).into(),
    }
}

/// Returns the example of a type that has a JSON form or a meaning of its own; `None` for any other type.
fn well_known(message: &MessageDescriptor, name: &str) -> Option<Result<Value>> {
    if message.full_name() == "confluent.type.Decimal" {
        // 1250, so the number is 12.50.
        return Some(Ok(json!({"value": "BOI=", "precision": 4, "scale": 2})));
    }
    Some(Ok(match message.full_name().strip_prefix("google.protobuf.")? {
        "Any" => return Some(Err(CodecError::new("the schema does not say what an Any holds"))),
        "Timestamp" => words::DATE_TIME.into(),
        "Duration" => "90s".into(),
        "FieldMask" => "name".into(),
        "Struct" => json!({ words::KEY: words::text(name) }),
        "ListValue" => json!([words::text(name)]),
        "Value" => words::text(name).into(),
        "BoolValue" | "BytesValue" | "DoubleValue" | "FloatValue" | "Int32Value" | "Int64Value" | "StringValue"
        | "UInt32Value" | "UInt64Value" => scalar(&message.get_field(1)?.kind(), name),
        _ => return None,
    }))
}
