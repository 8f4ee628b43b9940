//! Checks values against the schemas of the OpenAPI document with the crate `jsonschema`, and tells which members they
//! show. One rule is stricter than the document: an object may only have members that its type names.

use crate::Result;
use jsonschema::Validator;
use serde_json::{Value, json};
use std::collections::hash_map::Entry;
use std::collections::{BTreeSet, HashMap};

/// The compiled schemas by their JSON. Many operations share one.
#[derive(Default)]
pub(crate) struct Validators(HashMap<String, Validator>);

/// The schemas of a document.
pub(crate) struct Schemas<'a>(&'a Value);

impl<'a> Schemas<'a> {
    pub(crate) fn new(document: &'a Value) -> Self {
        Self(document)
    }

    /// Resolves a reference; returns any other schema unchanged.
    pub(crate) fn resolved(&self, value: &'a Value) -> &'a Value {
        let target = value.get("$ref").and_then(Value::as_str).and_then(|target| target.strip_prefix('#'));
        target.map_or(value, |target| self.0.pointer(target).unwrap_or(&Value::Null))
    }

    /// Returns the members that a value shows, as `Type.member`. The error says what does not match.
    pub(crate) fn check(
        &self,
        validators: &mut Validators,
        schema: &'a Value,
        value: &Value,
    ) -> Result<BTreeSet<String>> {
        let validator = match validators.0.entry(schema.to_string()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(place) => place.insert(self.closed(schema)?),
        };
        validator.validate(value).map_err(|error| format!("body{}: {error}", error.instance_path()))?;
        let mut shown = BTreeSet::new();
        self.members(schema, value, &mut shown);
        Ok(shown)
    }

    /// Compiles a schema with the types of the document, each closed to other members.
    fn closed(&self, schema: &Value) -> Result<Validator> {
        let mut types = self.0["components"]["schemas"].clone();
        for named in types.as_object_mut().into_iter().flat_map(|types| types.values_mut()) {
            named["additionalProperties"] = false.into();
        }
        let whole = json!({ "allOf": [schema], "components": { "schemas": types } });
        jsonschema::draft202012::new(&whole).map_err(|error| format!("the schema does not compile: {error}"))
    }

    fn members(&self, schema: &'a Value, value: &Value, shown: &mut BTreeSet<String>) {
        let name = schema["$ref"].as_str().and_then(|target| target.rsplit('/').next());
        let schema = self.resolved(schema);
        for part in ["allOf", "anyOf"].iter().filter_map(|keyword| schema[keyword].as_array()).flatten() {
            self.members(part, value, shown);
        }
        for (key, value) in value.as_object().into_iter().flatten() {
            let known = schema["properties"].get(key);
            shown.extend(known.and(name).map(|name| format!("{name}.{key}")));
            self.members(known.unwrap_or(&schema["additionalProperties"]), value, shown);
        }
        for item in value.as_array().into_iter().flatten() {
            self.members(&schema["items"], item, shown);
        }
    }

    /// All members of the types that answers may have, as `Type.member`.
    pub(crate) fn answered(&self) -> BTreeSet<String> {
        let mut types = BTreeSet::new();
        let methods = self.0["paths"].as_object().into_iter().flatten().filter_map(|(_, path)| path.as_object());
        for operation in methods.flatten().map(|(_, operation)| operation) {
            self.types(&operation["responses"], &mut types);
        }
        let members = |name: &String| {
            let properties = self.0["components"]["schemas"][name]["properties"].as_object();
            properties.into_iter().flatten().map(|(member, _)| format!("{name}.{member}")).collect::<Vec<_>>()
        };
        types.iter().flat_map(members).collect()
    }

    fn types(&self, value: &'a Value, types: &mut BTreeSet<String>) {
        match value {
            Value::Object(members) => {
                let target = value["$ref"].as_str();
                let name = target.and_then(|target| target.strip_prefix("#/components/schemas/"));
                if target.is_some() && name.is_none_or(|name| types.insert(name.to_owned())) {
                    self.types(self.resolved(value), types);
                }
                members.values().for_each(|member| self.types(member, types));
            }
            Value::Array(items) => items.iter().for_each(|item| self.types(item, types)),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_fit_or_not() {
        let document = json!({"components": {"schemas": {"T": {
            "type": "object",
            "required": ["a"],
            "properties": {
                "a": {"type": "integer", "minimum": 1, "maximum": 9},
                "b": {"type": ["string", "null"], "enum": ["x", null]},
                "c": {"type": "array", "items": {"$ref": "#/components/schemas/T"}},
                "d": {"type": "object", "additionalProperties": {"type": "boolean"}},
                "e": {"anyOf": [{"$ref": "#/components/schemas/T"}, {"type": "null"}]},
            },
        }}}});
        let schema = json!({"allOf": [{"$ref": "#/components/schemas/T"}, {"properties": {"a": {"enum": [1, 2]}}}]});
        let check = |value: Value| Schemas::new(&document).check(&mut Validators::default(), &schema, &value);
        let shown = check(json!({"a": 1, "b": null, "c": [{"a": 9}], "d": {"k": true}, "e": null})).unwrap();
        assert_eq!(shown.into_iter().collect::<Vec<_>>(), ["T.a", "T.b", "T.c", "T.d", "T.e"]);
        for (value, expected) in [
            (json!([]), "body: [] is not of type"),
            (json!({}), "body: \"a\" is a required"),
            (json!({"a": 3}), "body/a: 3 is not one of"),
            (json!({"a": 1, "b": "y"}), "body/b: \"y\" is not one of"),
            (json!({"a": 1, "c": [{"a": 10}]}), "body/c/0/a: 10 is greater"),
            (json!({"a": 1, "c": [{"a": "1"}]}), "body/c/0/a: \"1\" is not of type"),
            (json!({"a": 1, "d": {"k": 1}}), "body/d/k: 1 is not of type"),
            (json!({"a": 1, "e": 1}), "body/e: 1 is not valid"),
            (json!({"a": 1, "f": 1}), "body: Additional properties are not allowed ('f'"),
        ] {
            let what = check(value).unwrap_err();
            assert!(what.starts_with(expected), "{what}");
        }
    }
}
