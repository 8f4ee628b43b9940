//! Collects the JSON Schema keywords that apply to one value, following `$ref` and `allOf`, so that an example value
//! can be generated.

use crate::error::{CodecError, Result};
use crate::example::Budget;
use crate::json::BASE;
use crate::limits::{BYTES_PER_VALUE, children};
use jsonschema::{Draft, Registry, Uri};
use serde_json::Value;
use std::sync::Arc;

/// The JSON Schema types in the order of preference for an example, each with the keywords that suggest the type if
/// a schema has no `type`.
const TYPES: [(&str, &[&str]); 7] = [
    ("object", &["properties", "required", "additionalProperties", "patternProperties", "minProperties"]),
    ("array", &["items", "prefixItems", "minItems", "contains"]),
    ("string", &["format", "pattern", "minLength", "maxLength"]),
    ("number", &["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"]),
    ("integer", &[]),
    ("boolean", &[]),
    ("null", &[]),
];

/// Returns how many items of an array must match the `contains` of the schema `json`: its `minContains`, or else 1. It
/// is 0 if the schema has no `contains`.
pub(super) fn least_contained(json: &Value) -> usize {
    let least = json["minContains"].as_u64().map_or(1, |least| least.try_into().unwrap_or(usize::MAX));
    json.get("contains").map_or(0, |_| least)
}

/// A part of a JSON Schema, with the base URI and the documents that are needed to resolve a `$ref` in it.
#[derive(Clone)]
pub(super) struct Subschema<'a> {
    pub(super) json: &'a Value,
    registry: &'a Registry<'a>,
    base: Arc<Uri<String>>,
    draft: Draft,
    /// Whether `base` already takes the `$id` of `json` into account.
    is_entered: bool,
}

impl<'a> Subschema<'a> {
    pub(super) fn root(registry: &'a Registry<'a>) -> Result<Self> {
        let base = jsonschema::uri::from_str(BASE).map_err(CodecError::of_schema)?.into();
        Self { json: &Value::Null, registry, base, draft: Draft::Draft7, is_entered: true }.target("#")
    }

    pub(super) fn part(&self, json: &'a Value) -> Self {
        Self { json, is_entered: false, ..self.clone() }
    }

    fn target(&self, reference: &str) -> Result<Self> {
        let found = self.registry.resolver((*self.base).clone()).lookup(reference).map_err(CodecError::of_schema)?;
        let (json, resolver, draft) = found.into_inner();
        Ok(Self { json, registry: self.registry, base: resolver.base_uri(), draft, is_entered: true })
    }

    fn enter(&mut self, budget: &mut Budget) -> Result<()> {
        if !self.is_entered
            && let Some(id) = self.draft.create_resource_ref(self.json).id()
        {
            budget.steps((self.base.as_str().len() + id.len()) / BYTES_PER_VALUE)?;
            self.base = self.registry.resolve_uri(&self.base.borrow(), id).map_err(CodecError::of_schema)?;
        }
        self.is_entered = true;
        Ok(())
    }
}

/// The subschemas that one JSON value must fit all at once, gathered through `$ref` and `allOf`.
#[derive(Clone, Default)]
pub(super) struct Keywords<'a> {
    pub(super) parts: Vec<Subschema<'a>>,
    /// Each `oneOf` and `anyOf` whose branch is not chosen yet, as the array of its branches.
    pub(super) choices: Vec<Subschema<'a>>,
    /// Each subschema with an `if` for which the example has not yet chosen between `then` and `else`.
    pub(super) conditions: Vec<Subschema<'a>>,
}

impl<'a> Keywords<'a> {
    /// Adds the subschemas `unseen` to those that a value must fit, with all that they include by reference or `allOf`.
    pub(super) fn with(mut self, mut unseen: Vec<Subschema<'a>>, budget: &mut Budget) -> Result<Self> {
        unseen.reverse();
        while let Some(mut next) = unseen.pop() {
            budget.steps(1 + self.parts.len() / 16)?;
            if *next.json == false {
                return Err(CodecError::new("the schema allows no value"));
            }
            if self.parts.iter().any(|known| std::ptr::eq(known.json, next.json)) {
                continue;
            }
            next.enter(budget)?;
            let reference = ["$ref", "$dynamicRef", "$recursiveRef"].iter().find_map(|key| next.json[key].as_str());
            if let Some(reference) = reference {
                budget.steps(1 + (next.base.as_str().len() + reference.len()) / BYTES_PER_VALUE)?;
                unseen.push(next.target(reference)?);
            }
            let included = next.json["allOf"].as_array().map_or(&[][..], Vec::as_slice);
            budget.steps(included.len())?;
            unseen.extend(included.iter().rev().map(|json| next.part(json)));
            let choices = ["anyOf", "oneOf"].into_iter().filter_map(|key| next.json.get(key));
            self.choices.extend(choices.map(|branches| next.part(branches)));
            self.conditions.extend(next.json.get("if").map(|_| next.clone()));
            self.parts.push(next);
        }
        Ok(self)
    }

    /// Returns the value of a keyword in each of the collected subschemas that has it.
    pub(super) fn all(&self, keyword: &'static str) -> impl Iterator<Item = &'a Value> {
        self.parts.iter().filter_map(move |part| part.json.get(keyword))
    }

    /// Returns the highest value of the keyword `least` and the lowest of the keyword `most` among the subschemas, as
    /// for `minItems` and `maxItems`. The defaults are 0 and `usize::MAX`.
    pub(super) fn counts(&self, least: &'static str, most: &'static str) -> (usize, usize) {
        #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the cast saturates")]
        let counts = |keyword| self.all(keyword).filter_map(Value::as_f64).map(|count| count as usize);
        (counts(least).max().unwrap_or(0), counts(most).min().unwrap_or(usize::MAX))
    }

    /// Returns the types that a value may have, in the order of preference for an example.
    pub(super) fn types(&self) -> Vec<&'static str> {
        let allows = |given: &Value, name: &str| {
            let is_named = |one: &Value| one == name || (one == "number" && name == "integer");
            is_named(given) || children(given).take(TYPES.len()).any(is_named)
        };
        let mut types: Vec<_> =
            TYPES.into_iter().filter(|(name, _)| self.all("type").all(|given| allows(given, name))).collect();
        if self.all("type").next().is_none() {
            let is_suggested = |hints: &[&'static str]| hints.iter().any(|hint| self.all(hint).next().is_some());
            types.sort_by_key(|(name, hints)| (!is_suggested(hints), *name != "string"));
        }
        types.into_iter().map(|(name, _)| name).collect()
    }

    /// Returns the subschemas that `properties` or `additionalProperties` give an object's member `name`. Patterns are
    /// not matched, so `additionalProperties` is ignored in a schema that has `patternProperties`.
    pub(super) fn of_member(&self, name: &str) -> Vec<Subschema<'a>> {
        let own = |part: &Subschema<'a>| {
            // The validator decides whether a pattern matches the name.
            let has_patterns = part.json.get("patternProperties").is_some();
            let other = if has_patterns { None } else { part.json.get("additionalProperties") };
            Some(part.part(part.json["properties"].get(name).or(other)?))
        };
        self.parts.iter().filter_map(own).collect()
    }

    /// Returns the subschemas that the array item at `index` must fit. The schema of `contains` is applied to the first
    /// items, as many as must match it.
    pub(super) fn of_item(&self, index: usize) -> Vec<Subschema<'a>> {
        let mut found = Vec::new();
        for part in &self.parts {
            let own = match part.json.get("items") {
                Some(Value::Array(tuple)) => tuple.get(index).or(part.json.get("additionalItems")),
                items => part.json["prefixItems"].get(index).or(items),
            };
            let contained = match part.json.get("contains") {
                Some(schema) if index < least_contained(part.json) => Some(schema),
                _ => None,
            };
            found.extend(own.into_iter().chain(contained).map(|json| part.part(json)));
        }
        found
    }
}
