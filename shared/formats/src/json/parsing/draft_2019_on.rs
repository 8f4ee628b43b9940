//! Parses a JSON Schema object of draft 2019-09 or 2020-12, both by the rules of the latter. Each keyword is read by
//! itself, and constraints of the same kind are then merged (json-diff-rules.md §0, new model).

use std::collections::HashSet;

use super::keyword_merge::{KeywordPart, MergedKeywords};
use super::loader::{Loader, NodePlace, check_pattern};
use super::read::{Fields, sorted};
use crate::SchemaError;
use crate::json::model::{
    AdditionalRule, Annotations, ArrayRules, Combinator, Conditional, DefaultValue, Node, NodeId, NumberRules,
    ObjectRules, SchemaKind, StringRules,
};
use crate::json::number;
use crate::json_text::{JsonKind, Value};

/// Parses the schema object at `place` into the node `id` of the model, by the rules of draft 2020-12.
pub(super) fn build(loader: &mut Loader<'_>, id: NodeId, place: &NodePlace) -> Result<Node, SchemaError> {
    let fields = place.fields();
    let mut notes = read_notes(fields)?;
    if place.is_root_of_schema() {
        notes.id = fields.get("$id").and_then(Value::as_str).map(str::to_owned);
    }
    if place.is_strict() {
        fields.text("$dynamicAnchor")?;
    }
    read_definitions(loader, id, place)?;
    let mut builder = Builder { loader, place, fields };
    let mut merged = MergedKeywords::Nothing;
    for (key, value) in fields.source.members() {
        merged = match builder.keyword(key, value)? {
            Some(part) => merged.with(part),
            None => merged,
        };
    }
    for part in builder.object_parts()? {
        merged = merged.with(part);
    }
    let kind = merged.into_kind(|kind| builder.loader.push(kind));
    // A node that is only a reference keeps no other note than its default.
    if matches!(kind, SchemaKind::Reference(_)) {
        notes = Annotations { default: notes.default, ..Annotations::default() };
    }
    Ok(Node::noted(kind, notes))
}

fn read_notes(fields: Fields<'_>) -> Result<Annotations, SchemaError> {
    for key in ["readOnly", "writeOnly", "deprecated"] {
        fields.boolean(key)?;
    }
    let default = fields.get("default").map(DefaultValue::read);
    Ok(Annotations { id: None, title: fields.text("title")?, description: fields.text("description")?, default })
}

/// Loads the `$defs` of a subschema, even unused ones. At the root of a document, it also loads the `definitions` whose
/// names are not in `$defs`.
fn read_definitions(loader: &mut Loader<'_>, id: NodeId, place: &NodePlace) -> Result<(), SchemaError> {
    let fields = place.fields();
    let definitions = fields.members("$defs")?;
    let is_root = fields.source.id() == fields.reader.json.root().id();
    let older = if is_root { fields.get("definitions") } else { None };
    let known: HashSet<&str> = definitions.iter().map(|(name, _)| *name).collect();
    let older: Vec<_> = older.into_iter().flat_map(Value::members).filter(|(name, _)| !known.contains(name)).collect();

    let mut nodes = Vec::with_capacity(definitions.len() + older.len());
    for (keyword, list) in [("$defs", definitions), ("definitions", older)] {
        for (name, value) in list {
            nodes.push((keyword, name.to_owned(), loader.child(place, value)?));
        }
    }
    if !nodes.is_empty() {
        loader.graph.definitions.insert(id, nodes);
    }
    Ok(())
}

struct Builder<'b, 'l> {
    loader: &'b mut Loader<'l>,
    place: &'b NodePlace,
    fields: Fields<'b>,
}

impl Builder<'_, '_> {
    /// Reads the rules that one keyword of a schema object gives. The caller merges them with those of the others.
    ///
    /// Returns `None` for a keyword that is unknown or is read elsewhere, as `properties` is by [`Self::object_parts`].
    fn keyword(&mut self, key: &str, value: Value<'_>) -> Result<Option<KeywordPart>, SchemaError> {
        let kind = match key {
            // The names of types are checked last, and only within the schema.
            "type" if !self.place.is_in_schema() && matches!(value.kind(), JsonKind::String | JsonKind::Array) => {
                return Ok(Some(KeywordPart::Nothing));
            }
            "type" => return self.typed(value).map(Some),
            "format" => {
                self.fields.text(key)?;
                return Ok(Some(KeywordPart::Nothing));
            }
            "readOnly" | "writeOnly" => return Ok(Some(KeywordPart::Nothing)),
            "$ref" => self.loader.reference(self.place, value, false)?,
            "$dynamicRef" => self.loader.reference(self.place, value, true)?,
            "enum" => SchemaKind::Enum(self.fields.array(key)?.unwrap_or_default().into_iter().map(sorted).collect()),
            "const" => SchemaKind::Const(sorted(value)),
            "allOf" => self.combined(Combinator::All)?,
            "anyOf" => self.combined(Combinator::Any)?,
            "oneOf" => self.combined(Combinator::One)?,
            "not" => SchemaKind::Not(self.loader.child(self.place, value)?),
            "if" => SchemaKind::Conditional(Conditional {
                condition: self.loader.schema(self.place, "if")?,
                then: self.loader.schema(self.place, "then")?,
                otherwise: self.loader.schema(self.place, "else")?,
            }),
            "minLength" | "maxLength" | "pattern" => SchemaKind::String(Box::new(self.string_rules(key, value)?)),
            "minimum" | "maximum" | "exclusiveMinimum" | "exclusiveMaximum" | "multipleOf" => {
                SchemaKind::Number(Box::new(self.number_rules(key)?))
            }
            "items" | "prefixItems" | "contains" | "minItems" | "maxItems" | "uniqueItems" => {
                SchemaKind::Array(Box::new(self.array_rules(key, value)?))
            }
            "additionalProperties"
            | "required"
            | "minProperties"
            | "maxProperties"
            | "propertyNames"
            | "dependentRequired"
            | "dependentSchemas" => SchemaKind::Object(Box::new(self.object_rules(key, value)?)),
            _ => return Ok(None),
        };
        Ok(Some(KeywordPart::Kind(kind)))
    }

    fn typed(&self, value: Value<'_>) -> Result<KeywordPart, SchemaError> {
        let reader = self.fields.reader;
        if let Some(name) = value.as_str() {
            return self.of_type(value, name).map(KeywordPart::Kind);
        }
        if value.kind() != JsonKind::Array {
            return Err(reader.expected(value, "a string or an array"));
        }
        let kinds: Result<Vec<SchemaKind>, SchemaError> =
            value.items().map(|item| self.of_type(item, reader.string(item)?)).collect();
        kinds.map(KeywordPart::Any)
    }

    fn of_type(&self, value: Value<'_>, name: &str) -> Result<SchemaKind, SchemaError> {
        let typed = true;
        match name {
            "string" => Ok(SchemaKind::String(Box::new(StringRules { typed, ..StringRules::default() }))),
            "integer" => {
                Ok(SchemaKind::Number(Box::new(NumberRules { typed, integer: true, ..NumberRules::default() })))
            }
            "number" => Ok(SchemaKind::Number(Box::new(NumberRules { typed, ..NumberRules::default() }))),
            "boolean" => Ok(SchemaKind::Boolean),
            "null" => Ok(SchemaKind::Null),
            "array" => Ok(SchemaKind::Array(Box::new(ArrayRules { typed, ..ArrayRules::default() }))),
            "object" => Ok(SchemaKind::Object(Box::new(ObjectRules { typed, ..ObjectRules::default() }))),
            _ => Err(self.fields.reader.error(value, &format!("unknown type: [{name}]"))),
        }
    }

    fn combined(&mut self, criterion: Combinator) -> Result<SchemaKind, SchemaError> {
        let branches = self.loader.schemas(self.place, criterion.word())?.unwrap_or_default();
        Ok(SchemaKind::combined(criterion, false, branches))
    }

    /// Reads an integer limit such as `minLength`. Any number is accepted, and is cut to 32 bits as in Java.
    fn int(&self, key: &str) -> Result<Option<i64>, SchemaError> {
        Ok(self.fields.number(key)?.map(|text| number::int_value(&text)))
    }

    fn string_rules(&self, key: &str, value: Value<'_>) -> Result<StringRules, SchemaError> {
        let mut rules = StringRules::default();
        match key {
            "minLength" => rules.min_length = self.int(key)?,
            "maxLength" => rules.max_length = self.int(key)?,
            _ => {
                let text = self.fields.reader.string(value)?;
                check_pattern(self.place, value, text)?;
                rules.pattern = Some(text.to_owned());
            }
        }
        Ok(rules)
    }

    fn number_rules(&self, key: &str) -> Result<NumberRules, SchemaError> {
        let mut rules = NumberRules::default();
        let limit = self.fields.number(key)?;
        match key {
            "minimum" => rules.minimum = limit,
            "maximum" => rules.maximum = limit,
            "exclusiveMinimum" => rules.exclusive_minimum = limit,
            "exclusiveMaximum" => rules.exclusive_maximum = limit,
            _ => rules.multiple_of = limit,
        }
        Ok(rules)
    }

    fn array_rules(&mut self, key: &str, value: Value<'_>) -> Result<ArrayRules, SchemaError> {
        let mut rules = ArrayRules::default();
        match key {
            "minItems" => rules.min_items = self.int(key)?,
            "maxItems" => rules.max_items = self.int(key)?,
            "uniqueItems" => rules.unique = self.fields.boolean(key)?.unwrap_or(false),
            "prefixItems" => rules.tuple = self.loader.schemas(self.place, key)?.unwrap_or_default(),
            "contains" => {
                rules.contains = Some(self.loader.child(self.place, value)?);
                let limit = |key| self.fields.get(key).and_then(Value::as_number).map(str::to_owned);
                rules.min_contains = limit("minContains").or_else(|| Some("1".to_owned()));
                rules.max_contains = limit("maxContains");
            }
            _ => {
                let follows_tuple = self.fields.array("prefixItems")?.is_some_and(|tuple| !tuple.is_empty());
                match self.loader.rest(self.place, key)? {
                    AdditionalRule::Schema(items) if !follows_tuple => rules.items = Some(items),
                    rest => rules.additional = rest,
                }
            }
        }
        Ok(rules)
    }

    fn object_rules(&mut self, key: &str, value: Value<'_>) -> Result<ObjectRules, SchemaError> {
        let mut rules = ObjectRules::default();
        let reader = self.fields.reader;
        match key {
            "minProperties" => rules.min_properties = self.int(key)?,
            "maxProperties" => rules.max_properties = self.int(key)?,
            "additionalProperties" => rules.additional = self.loader.rest(self.place, key)?,
            "propertyNames" => rules.property_names = Some(self.loader.child(self.place, value)?),
            "required" => rules.required = reader.strings(value)?.into_iter().map(str::to_owned).collect(),
            "dependentRequired" => {
                for (name, list) in self.fields.members(key)? {
                    let names = reader.strings(list)?;
                    if !names.is_empty() {
                        rules.needs.insert(name.to_owned(), names.into_iter().map(str::to_owned).collect());
                    }
                }
            }
            _ => {
                for (name, schema) in self.fields.members(key)? {
                    rules.needs_schema.insert(name, self.loader.child(self.place, schema)?);
                }
            }
        }
        Ok(rules)
    }

    /// Reads the keywords that are merged last: `properties`, `patternProperties` and the two `unevaluated` keywords.
    fn object_parts(&mut self) -> Result<Vec<KeywordPart>, SchemaError> {
        let mut parts = Vec::new();
        let mut rules = ObjectRules::default();
        let properties = self.fields.members("properties")?;
        rules.properties.reserve(properties.len());
        for (name, value) in properties {
            rules.properties.insert(name, self.loader.child(self.place, value)?);
        }
        for (name, value) in self.fields.members("patternProperties")? {
            check_pattern(self.place, value, name)?;
            rules.patterns.push((name.to_owned(), self.loader.child(self.place, value)?));
        }
        if rules.properties.len() + rules.patterns.len() > 0 {
            parts.push(KeywordPart::Kind(SchemaKind::Object(Box::new(rules))));
        }
        if let Some(items) = self.loader.schema(self.place, "unevaluatedItems")? {
            let rules = ArrayRules { unevaluated: Some(items), ..ArrayRules::default() };
            parts.push(KeywordPart::Kind(SchemaKind::Array(Box::new(rules))));
        }
        if let Some(members) = self.loader.schema(self.place, "unevaluatedProperties")? {
            let rules = ObjectRules { unevaluated: Some(members), ..ObjectRules::default() };
            parts.push(KeywordPart::Kind(SchemaKind::Object(Box::new(rules))));
        }
        Ok(parts)
    }
}
