//! Converts the descriptions of request bodies and parameters into JSON Schemas for the OpenAPI document.

use crate::protocol::shape::{Member, Presence, Shape, Type};
use serde_json::{Map, Value, json};

/// The JSON Schemas in the OpenAPI document's `components.schemas`, by the names of their types.
pub(super) struct Schemas(pub(super) Map<String, Value>);

impl Schemas {
    /// Returns the JSON Schema of a shape. It also adds the request types that the shape refers to, if the OpenAPI
    /// document lacks them.
    pub(super) fn of(&mut self, shape: &Shape) -> Value {
        self.add_types_of(shape);
        schema(shape)
    }

    /// Adds a request type and the request types of its members to the OpenAPI document's schemas, unless it is there
    /// already.
    fn add(&mut self, of: &Type) {
        if self.0.contains_key(of.name) {
            return;
        }
        self.0.insert(of.name.to_owned(), object(of));
        for member in of.members {
            self.add_types_of(&member.shape);
        }
    }

    fn add_types_of(&mut self, shape: &Shape) {
        match shape {
            Shape::Object(of) => self.add(of),
            Shape::List(item) | Shape::Map(item) => self.add_types_of(item),
            _ => {}
        }
    }

    pub(super) fn into_json(self) -> Value {
        Value::Object(self.0)
    }
}

/// Returns the JSON Schema of a shape, with a `$ref` for each named type.
pub(super) fn schema(shape: &Shape) -> Value {
    match shape {
        Shape::Text => json!({ "type": "string" }),
        Shape::Choice(names) => json!({ "type": "string", "enum": names() }),
        Shape::Integer(i32::MIN) => json!({ "type": "integer", "format": "int32" }),
        Shape::Integer(least) => json!({ "type": "integer", "format": "int32", "minimum": least, "maximum": i32::MAX }),
        Shape::Time => json!({ "type": "integer", "format": "int64", "minimum": 0 }),
        Shape::Flag => json!({ "type": "boolean" }),
        Shape::List(item) => json!({ "type": "array", "items": schema(item) }),
        Shape::Map(value) => json!({ "type": "object", "additionalProperties": schema(value) }),
        Shape::Any => json!({}),
        Shape::Object(Type { name, .. }) | Shape::Named(name) => {
            json!({ "$ref": format!("#/components/schemas/{name}") })
        }
    }
}

fn object(of: &Type) -> Value {
    let properties: Map<String, Value> =
        of.members.iter().map(|member| (member.name.to_owned(), property(member))).collect();
    let required: Vec<&str> =
        of.members.iter().filter(|member| member.presence == Presence::Always).map(|member| member.name).collect();
    let mut object = json!({ "type": "object", "description": of.meaning, "properties": properties });
    if !required.is_empty() {
        object["required"] = required.into();
    }
    object
}

fn property(member: &Member) -> Value {
    let mut property = schema(&member.shape);
    if member.presence == Presence::Nullable {
        registrar_api::or_null(&mut property);
    }
    property["description"] = member.meaning.into();
    property
}
