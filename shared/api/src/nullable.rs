//! Marks a member as nullable in the OpenAPI document.

use serde_json::{Value, json};

/// Makes the JSON Schema of a member allow `null`.
pub fn or_null(schema: &mut Value) {
    if let Some(Value::String(name)) = schema.get("type") {
        schema["type"] = json!([name, "null"]);
        if let Some(Value::Array(choices)) = schema.get_mut("enum") {
            choices.push(Value::Null);
        }
        return;
    }
    let description = schema.as_object_mut().and_then(|keywords| keywords.remove("description"));
    *schema = json!({ "anyOf": [schema, { "type": "null" }] });
    if let Some(description) = description {
        schema["description"] = description;
    }
}
