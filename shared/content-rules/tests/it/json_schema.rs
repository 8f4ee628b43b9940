//! Our checker of JSON Schema against the library of the codecs: every schema below with every value below.

use crate::{found, rule};
use jsonschema::Draft;
use registrar_model::{ContentRuleType, SchemaType};
use serde_json::{Value, json};

const VALUES: &str = r#"[null, true, 0, 1, 1.0, 2.5, -3, 12, "", "a", "äö", "abc", [], [1], [1, 1.0], [1, "a"], ["a", 1, 2],
    [[1], [1]], [{"a": 1}, {"b": 1}], {}, {"a": 1}, {"a": "x"}, {"b": 2}, {"a": 1, "b": 2}, {"ab": null}, {"a": {"a": {}}},
    {"a": {"a": 1}}]"#;

const OF_2020: &str = r##"[{"type": "integer"}, {"type": ["string", "null"]}, {"type": "number"}, {"type": "boolean"},
    {"type": "array"}, {"const": 1}, {"const": {"a": 1.0}}, {"enum": [[1], "a", null]}, {"minimum": 1}, {"maximum": 1},
    {"exclusiveMinimum": 1}, {"exclusiveMaximum": 1}, {"multipleOf": 3}, {"multipleOf": 1.25}, {"minLength": 2},
    {"maxLength": 2}, {"pattern": "^a.*c$"}, {"minItems": 2}, {"maxItems": 1}, {"uniqueItems": true},
    {"items": {"type": "integer"}}, {"prefixItems": [{"type": "string"}], "items": {"type": "integer"}},
    {"prefixItems": [true], "items": false}, {"contains": {"type": "string"}},
    {"contains": {"type": "integer"}, "minContains": 2}, {"contains": {"const": 1}, "minContains": 0, "maxContains": 1},
    {"required": ["a", "b"]}, {"minProperties": 1}, {"maxProperties": 1}, {"properties": {"a": {"type": "integer"}}},
    {"patternProperties": {"^a": {"type": "integer"}}}, {"propertyNames": {"maxLength": 1}},
    {"properties": {"b": true}, "patternProperties": {"^ab": true}, "additionalProperties": false},
    {"dependentRequired": {"a": ["b"]}}, {"dependentSchemas": {"b": {"required": ["a"]}}},
    {"allOf": [{"minimum": 0}, {"type": "integer"}]}, {"anyOf": [{"type": "string"}, {"minItems": 3, "type": "array"}]},
    {"oneOf": [{"type": "integer"}, {"minimum": 1}]}, {"not": {"type": "object"}},
    {"if": {"type": "string"}, "then": {"minLength": 1}, "else": {"type": "array"}},
    {"type": "object", "additionalProperties": {"$ref": "#/properties/x"}},
    {"$defs": {"a/b": {"type": "number"}}, "$ref": "#/properties/x/$defs/a~1b", "minimum": 1}]"##;

const OF_DRAFT_7: &str = r#"[{"items": [{"type": "string"}]}, {"items": [true], "additionalItems": {"type": "string"}},
    {"items": {"minimum": 2}, "additionalItems": false}, {"dependencies": {"a": ["b"], "b": {"maxProperties": 1}}}]"#;

#[test]
fn verdicts_are_those_of_the_library() {
    let list = |text| serde_json::from_str::<Vec<Value>>(text).unwrap();
    for (draft, schemas) in [(Draft::Draft202012, OF_2020), (Draft::Draft7, OF_DRAFT_7)] {
        for schema in list(schemas) {
            let schema = json!({ "properties": { "x": schema } });
            let library = jsonschema::options().with_draft(draft).build(&schema).unwrap();
            let ours = rule(ContentRuleType::JsonSchema, &json!({ "schema": schema }));
            let mut verdicts = Vec::new();
            for document in list(VALUES).into_iter().map(|value| json!({ "x": value })) {
                let fits = found(ours.clone(), SchemaType::Json, &document.to_string()).is_empty();
                assert_eq!(fits, library.is_valid(&document), "{schema} with {document}");
                verdicts.push(fits);
            }
            assert!(verdicts.contains(&true) && verdicts.contains(&false), "{schema} decides nothing");
        }
    }
}
