//! Generates an example message for a Protobuf type, in Protobuf's JSON mapping.

use super::plan::{CompiledSchema, Field, FieldCardinality, FieldKind, Message, MessageId};
use crate::error::{CodecError, Result};
use crate::example::{Budget, endless, words};
use serde_json::{Map, Value, json};
use std::collections::HashSet;

/// The word "example" in base64.
const BYTES: &str = "ZXhhbXBsZQ==";

pub(super) fn of(plan: &CompiledSchema, message: MessageId, budget: &mut Budget) -> Result<Value> {
    ExampleBuilder { plan, budget, open: Vec::new() }.message(message, "", 0)
}

/// Returns an example value for one field. If that would be an empty message, the message's first field is filled in,
/// so that there is content for a reader to misread.
pub(super) fn of_field(plan: &CompiledSchema, field: &Field, budget: &mut Budget) -> Result<Value> {
    let mut walk = ExampleBuilder { plan, budget, open: Vec::new() };
    let mut value = walk.field(field, 1)?;
    let inner = if value.is_array() { &mut value[0] } else { &mut value };
    if let (FieldKind::Message(id), Some(members)) =
        (field.kind, inner.as_object_mut().filter(|members| members.is_empty()))
        && let Some(first) = plan.messages[id].fields.first()
        && let Ok(made) = walk.field(first, 2)
    {
        members.insert(first.name.clone(), made);
    }
    Ok(value)
}

struct ExampleBuilder<'a> {
    plan: &'a CompiledSchema,
    budget: &'a mut Budget,
    /// The message types that enclose the value being built, to detect a type that contains itself.
    open: Vec<MessageId>,
}

impl ExampleBuilder<'_> {
    fn message(&mut self, id: MessageId, name: &str, depth: usize) -> Result<Value> {
        let message = &self.plan.messages[id];
        if let Some(known) = well_known(self.plan, message, name) {
            return known;
        }
        if self.open.contains(&id) {
            return Err(endless());
        }
        self.open.push(id);
        let members = self.members(message, depth + 1);
        self.open.pop();
        members.map(Value::Object)
    }

    fn members(&mut self, message: &Message, depth: usize) -> Result<Map<String, Value>> {
        let mut members = Map::new();
        let mut chosen = HashSet::new();
        for field in message.fields.iter().filter(|field| !field.name.starts_with('[')) {
            self.budget.steps(1)?;
            let oneof = field.oneof;
            let is_required = field.count == FieldCardinality::Required;
            if !is_required && (!self.budget.fills(depth) || oneof.is_some_and(|oneof| chosen.contains(&oneof))) {
                continue;
            }
            let made = self.field(field, depth).map_err(|error| error.within(&field.name));
            if let Some(value) = if is_required { Some(made?) } else { self.budget.optional(made)? } {
                chosen.extend(oneof);
                members.insert(field.name.clone(), value);
            }
        }
        Ok(members)
    }

    fn field(&mut self, field: &Field, depth: usize) -> Result<Value> {
        match field.count {
            FieldCardinality::Map(entry) => {
                let entry = &self.plan.messages[entry];
                let key = match entry.fields[0].kind {
                    FieldKind::String => words::KEY,
                    FieldKind::Bool => "true",
                    _ => "1",
                };
                self.budget.value(0, depth)?;
                Ok(json!({ key: self.single(&entry.fields[1], &field.name, depth + 1)? }))
            }
            FieldCardinality::List | FieldCardinality::PackedList => {
                self.budget.value(0, depth)?;
                Ok(json!([self.single(field, &field.name, depth + 1)?]))
            }
            _ => self.single(field, &field.name, depth),
        }
    }

    fn single(&mut self, field: &Field, name: &str, depth: usize) -> Result<Value> {
        self.budget.value(name.len(), depth)?;
        let value = match field.kind {
            FieldKind::Message(message) => self.message(message, name, depth)?,
            kind => default(field).unwrap_or_else(|| scalar(self.plan, kind, name)),
        };
        self.budget.text(value.as_str().map_or(0, str::len))?;
        Ok(value)
    }
}

/// Returns the declared default of a Protobuf field as JSON, for use in an example. Returns `None` if there is no
/// default, or if the default is empty, of the type `bytes`, or not a finite number.
fn default(field: &Field) -> Option<Value> {
    let text = field.default.as_deref().filter(|text| !text.is_empty())?;
    match field.kind {
        FieldKind::Bytes => None,
        FieldKind::String | FieldKind::Enum(_) => Some(text.into()),
        FieldKind::Integer(of) if of.has_64_bits => integer(text).map(|whole| whole.to_string().into()),
        FieldKind::Integer(_) => i64::try_from(integer(text)?).ok().map(Value::from),
        _ => text.parse().ok(),
    }
}

/// Parses an integer as a `.proto` file writes it: decimal, octal (`017`) or hexadecimal (`0x1f`).
fn integer(text: &str) -> Option<i128> {
    let (sign, digits) = text.strip_prefix('-').map_or((1, text), |digits| (-1, digits));
    let hexadecimal = digits.strip_prefix("0x").or_else(|| digits.strip_prefix("0X"));
    let (digits, radix) =
        hexadecimal.map_or((digits, if digits.starts_with('0') { 8 } else { 10 }), |digits| (digits, 16));
    u64::from_str_radix(digits, radix).ok().map(|whole| sign * i128::from(whole))
}

fn scalar(plan: &CompiledSchema, kind: FieldKind, name: &str) -> Value {
    match kind {
        FieldKind::Bool => true.into(),
        FieldKind::Float | FieldKind::Double => words::FRACTION.into(),
        FieldKind::String => words::text(name).into(),
        FieldKind::Bytes => BYTES.into(),
        // The first value usually means "not specified".
        FieldKind::Enum(known) => plan.enums[known].names.get(&1).unwrap_or(&plan.enums[known].first).as_str().into(),
        FieldKind::Integer(of) if of.has_64_bits => words::integer(name).to_string().into(),
        _ => words::integer(name).into(),
    }
}

/// Returns the example for a special message type, such as `google.protobuf.Timestamp` or `confluent.type.Decimal`, and
/// `None` for an ordinary one. `Any` gives an error, since the schema does not say what it holds.
fn well_known(plan: &CompiledSchema, message: &Message, name: &str) -> Option<Result<Value>> {
    if message.name == "confluent.type.Decimal" {
        // 1250, so the number is 12.50.
        return Some(Ok(json!({"value": "BOI=", "precision": 4, "scale": 2})));
    }
    Some(Ok(match message.name.strip_prefix("google.protobuf.")? {
        "Any" => return Some(Err(CodecError::new("the schema does not say what an Any holds"))),
        "Timestamp" => words::DATE_TIME.into(),
        "Duration" => "90s".into(),
        "FieldMask" => "name".into(),
        "Struct" => json!({ words::KEY: words::text(name) }),
        "ListValue" => json!([words::text(name)]),
        "Value" => words::text(name).into(),
        "BoolValue" | "BytesValue" | "DoubleValue" | "FloatValue" | "Int32Value" | "Int64Value" | "StringValue"
        | "UInt32Value" | "UInt64Value" => scalar(plan, message.fields.first()?.kind, name),
        _ => return None,
    }))
}
