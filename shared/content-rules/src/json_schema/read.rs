//! Checks the JSON Schema of a content rule, and compiles its patterns. An unsupported keyword is refused rather than
//! ignored, since the rule would otherwise pass too much.

use crate::pattern::Pattern;
use crate::violation::{Undecided, shortened};
use registrar_formats::Budget;
use registrar_text::escape_pointer_step;
use serde_json::Value;
use std::collections::{HashMap, HashSet};

const TYPES: [&str; 7] = ["null", "boolean", "integer", "number", "string", "array", "object"];

/// Checks that a rule's JSON Schema has only supported keywords with valid values, and that each `$ref` leads to one of
/// its subschemas. Returns its compiled regular expressions, by their texts.
pub(super) fn patterns_of(root: &Value, budget: &mut Budget) -> Result<HashMap<String, Pattern>, Undecided> {
    let mut reader = Reader { budget, patterns: HashMap::new(), places: HashSet::new(), targets: Vec::new() };
    reader.schema(root, "#".to_owned())?;
    match reader.targets.iter().find(|target| !reader.places.contains(**target)) {
        Some(target) => Err(format!(
            "the $ref '{}' is not a subschema of config.schema; only pointers such as #/$defs/name are followed",
            shortened(target)
        )
        .into()),
        None => Ok(reader.patterns),
    }
}

struct Reader<'a, 's> {
    budget: &'a mut Budget,
    patterns: HashMap<String, Pattern>,
    /// The JSON pointers of the subschemas read so far, such as `#/$defs/name`. A `$ref` must lead to one of them.
    places: HashSet<String>,
    targets: Vec<&'s str>,
}

impl<'s> Reader<'_, 's> {
    /// Checks all keywords of the subschema at the pointer `at`. It recurses at most 128 levels, as `serde_json` does.
    fn schema(&mut self, schema: &'s Value, at: String) -> Result<(), Undecided> {
        if !schema.is_object() && !schema.is_boolean() {
            return Err(format!("{} of config.schema must be an object, true or false", shortened(&at)).into());
        }
        for (keyword, value) in schema.as_object().into_iter().flatten() {
            self.budget.spend(1 + at.len() / 8)?;
            let place = format!("{at}/{}", escape_pointer_step(keyword));
            if !self.keyword(keyword, value, &place)? {
                return Err(format!("{} of config.schema has an invalid value", shortened(&place)).into());
            }
        }
        self.places.insert(at);
        Ok(())
    }

    /// Reads one keyword of a rule's schema, with its subschemas, and collects patterns and `$ref` targets.
    ///
    /// Returns false if the keyword's value is invalid, and an error if the keyword is not supported.
    fn keyword(&mut self, keyword: &str, value: &'s Value, pointer: &str) -> Result<bool, Undecided> {
        let is_type = |value: &Value| value.as_str().is_some_and(|name| TYPES.contains(&name));
        let are_names = |value: &Value| value.as_array().is_some_and(|names| names.iter().all(Value::is_string));

        match (keyword, value) {
            ("allOf" | "anyOf" | "oneOf" | "prefixItems" | "items", Value::Array(schemas)) => {
                for (index, schema) in schemas.iter().enumerate() {
                    self.child_schema(schema, pointer, &index.to_string())?;
                }
                return Ok(!schemas.is_empty());
            }
            (
                "not"
                | "if"
                | "then"
                | "else"
                | "items"
                | "additionalItems"
                | "contains"
                | "additionalProperties"
                | "propertyNames",
                _,
            ) => self.schema(value, pointer.to_owned())?,
            (
                "properties" | "patternProperties" | "$defs" | "definitions" | "dependentSchemas" | "dependencies",
                Value::Object(members),
            ) => {
                for (name, member) in members {
                    if keyword == "dependencies" && are_names(member) {
                        continue;
                    }
                    if keyword == "patternProperties" {
                        self.pattern(name)?;
                    }
                    self.child_schema(member, pointer, name)?;
                }
            }
            ("pattern", Value::String(text)) => self.pattern(text)?,
            ("$ref", Value::String(target)) => self.targets.push(target),
            ("dependentRequired", Value::Object(members)) => return Ok(members.values().all(are_names)),
            ("required", _) => return Ok(are_names(value)),
            ("type", _) => return Ok(is_type(value) || value.as_array().is_some_and(|names| names.iter().all(is_type))),
            ("minimum" | "maximum" | "exclusiveMinimum" | "exclusiveMaximum", _) => return Ok(value.is_number()),
            ("multipleOf", _) => return Ok(value.as_f64().is_some_and(|number| number > 0.0)),
            (
                "minLength" | "maxLength" | "minItems" | "maxItems" | "minContains" | "maxContains" | "minProperties"
                | "maxProperties",
                _,
            ) => return Ok(value.is_u64()),
            ("enum", _) => return Ok(value.is_array()),
            ("uniqueItems", _) => return Ok(value.is_boolean()),
            // Below the top, `$id` would change what a `$ref` means.
            ("$id", _) if pointer == "#/$id" => {}
            (
                "const" | "$schema" | "$comment" | "title" | "description" | "default" | "examples" | "deprecated"
                | "readOnly" | "writeOnly",
                _,
            ) => {}
            // With a value of the right JSON type, these keywords have matched above.
            (
                "allOf" | "anyOf" | "oneOf" | "prefixItems" | "properties" | "patternProperties" | "$defs"
                | "definitions" | "dependentSchemas" | "dependencies" | "dependentRequired" | "pattern" | "$ref",
                _,
            ) => return Ok(false),
            _ => {
                let message = format!("{} of config.schema is a keyword that is not supported", shortened(pointer));
                return Err(message.into());
            }
        }
        Ok(true)
    }

    fn child_schema(&mut self, schema: &'s Value, at: &str, name: &str) -> Result<(), Undecided> {
        self.budget.spend(1 + at.len() / 8)?;
        self.schema(schema, format!("{at}/{}", escape_pointer_step(name)))
    }

    fn pattern(&mut self, text: &str) -> Result<(), Undecided> {
        let pattern = Pattern::new(text, self.budget)?;
        // All patterns are held at once, so they pay for their memory.
        self.budget.spend(pattern.bytes() / 8)?;
        self.patterns.insert(text.to_owned(), pattern);
        Ok(())
    }
}
