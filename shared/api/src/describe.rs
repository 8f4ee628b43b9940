//! Generates the JSON Schemas of the API's types for the OpenAPI document.

use crate::{Entries, ErrorBody, catalog, or_null};
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::{Map, Value, json};
use std::borrow::Cow;
use std::collections::BTreeMap;

pub use crate::error_reference::error_reference;

/// Returns the JSON Schema of every API type, by name. The schemas refer to each other below `#/components/schemas`.
pub fn schemas() -> Map<String, Value> {
    let settings = SchemaSettings::draft2020_12().for_serialize();
    let mut generator =
        settings.with(|settings| settings.definitions_path = "/components/schemas".into()).into_generator();
    generator.subschema_for::<ErrorBody>();
    catalog::add_to(&mut generator);
    let mut schemas = generator.take_definitions(true);
    schemas.values_mut().filter_map(Value::as_object_mut).for_each(object);
    schemas
}

/// Rewrites the generated JSON Schema of a struct into the form that the OpenAPI document has.
///
/// An `Option` field becomes a member that may be left out. It may be `null` only in a type that is marked `nullable`.
fn object(schema: &mut Map<String, Value>) {
    let is_nullable = schema.remove("nullable").is_some();
    schema.retain(|keyword, value| keyword != "required" || *value != json!([]));
    unwrap_lines(schema);
    let members = schema.entry("properties").or_insert_with(|| json!({}));
    for member in members.as_object_mut().into_iter().flat_map(Map::values_mut) {
        plain(member);
        if is_nullable {
            or_null(member);
        }
    }
}

/// Removes from a member's JSON Schema what describes the Rust type and not the JSON: `null` for `Option`, serde's
/// default values, and unsigned integer formats.
fn plain(value: &mut Value) {
    if *value == true {
        *value = json!({});
    }
    let Some(schema) = value.as_object_mut() else { return };
    schema.remove("default");
    unwrap_lines(schema);
    if let Some(Value::Object(first)) = schema.remove("anyOf").as_mut().and_then(|choices| choices.get_mut(0)) {
        schema.append(first);
    }
    if let Some(first) = schema.get("type").and_then(|types| types.get(0)).cloned() {
        schema.insert("type".to_owned(), first);
    }
    if let Some(format) = schema.get_mut("format") {
        // Generators of clients know only Java's two sizes.
        let is_long = format == "uint64";
        *format = if is_long { "int64" } else { "int32" }.into();
        if !is_long && schema.contains_key("minimum") {
            schema.insert("maximum".to_owned(), i32::MAX.into());
        }
    }
    schema
        .iter_mut()
        .filter(|(keyword, _)| ["items", "additionalProperties"].contains(&keyword.as_str()))
        .for_each(|(_, inner)| plain(inner));
}

fn unwrap_lines(schema: &mut Map<String, Value>) {
    if let Some(Value::String(description)) = schema.get_mut("description") {
        *description = description.replace('\n', " ");
    }
}

/// Returns a schemars transform that removes the members `names` from a JSON Schema. It is for a type that flattens
/// another one but never has these members of it.
pub(crate) fn without(names: &'static [&'static str]) -> impl FnMut(&mut Schema) {
    |schema| {
        if let Some(Value::Object(members)) = schema.get_mut("properties") {
            members.retain(|name, _| !names.contains(&name.as_str()));
        }
    }
}

impl<V: JsonSchema> JsonSchema for Entries<'_, V> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        BTreeMap::<String, V>::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        BTreeMap::<String, V>::json_schema(generator)
    }
}

/// Marker types for `schemars(with)`. Each describes a string as one of the names of an enum of `registrar-model`.
pub(crate) mod choice {
    use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
    use std::borrow::Cow;

    macro_rules! choices {
        ($($name:ident),*) => {$(
            pub(crate) enum $name {}

            impl JsonSchema for $name {
                fn inline_schema() -> bool {
                    true
                }

                fn schema_name() -> Cow<'static, str> {
                    stringify!($name).into()
                }

                fn json_schema(_: &mut SchemaGenerator) -> Schema {
                    let names: Vec<_> = registrar_model::$name::ALL.iter().map(|one| one.name()).collect();
                    json_schema!({ "type": "string", "enum": names })
                }
            }
        )*};
    }

    choices!(AssociationType, ContentRuleType, DekAlgorithm, EnableAt, Level, Lifecycle, Mode, Policy);
    choices!(RuleKind, RuleMode, SchemaType, Severity, VersionState);
}
