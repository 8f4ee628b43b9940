//! Parses a JSON Schema object by the rules of drafts 4, 6 and 7, which also apply without a known `$schema`. Each kind
//! of constraint gives a node, and several nodes become an `allOf` (json-diff-rules.md §0, old model).

use super::loader::{Loader, NodePlace, check_pattern, in_hash_order};
use super::read::{Fields, sorted};
use crate::SchemaError;
use crate::fast_map::FastMap;
use crate::json::draft::Draft;
use crate::json::model::{
    Annotations, ArrayRules, Combinator, Conditional, DefaultValue, Node, NumberRules, ObjectRules, SchemaKind,
    StringRules,
};
use crate::json::number;
use crate::json_text::{JsonKind, Value};

const STRING_KEYWORDS: [&str; 4] = ["minLength", "maxLength", "pattern", "format"];
const NUMBER_KEYWORDS: [&str; 5] = ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"];
/// The keywords that restrict arrays. `contains` must stay first, because draft-04 lacks it and skips the first entry.
const ARRAY_KEYWORDS: [&str; 6] = ["contains", "items", "additionalItems", "minItems", "maxItems", "uniqueItems"];
/// The keywords that restrict objects. `propertyNames` must stay first, because draft-04 lacks it and skips that entry.
const OBJECT_KEYWORDS: [&str; 8] = [
    "propertyNames",
    "properties",
    "required",
    "minProperties",
    "maxProperties",
    "dependencies",
    "patternProperties",
    "additionalProperties",
];
const CONDITIONAL_KEYWORDS: [&str; 3] = ["if", "then", "else"];

/// Parses the schema object at `place` into a node of the model, by the rules of drafts 4 to 7.
pub(super) fn build(loader: &mut Loader<'_>, place: &NodePlace) -> Result<Node, SchemaError> {
    let fields = place.fields();
    if let Some(default) = fields.get("default") {
        place.check_ids_below(default)?;
    }
    let mut notes = read_notes(fields, place.draft)?;
    if let Some(reference) = fields.get("$ref") {
        // Keywords beside a reference are ignored, also a default.
        notes = Annotations::default();
        let kind = loader.reference(place, reference, false)?;
        return Ok(Node::noted(kind, notes));
    }
    let mut builder = Builder { loader, place, fields, is_read: [false; 4] };
    let mut parts = builder.parts()?;
    let kind = match parts.len() {
        0 => SchemaKind::Empty,
        1 => alone(parts.remove(0), fields),
        _ => {
            let branches = parts.into_iter().map(|part| builder.loader.push(part)).collect();
            SchemaKind::combined(Combinator::All, true, branches)
        }
    };
    Ok(Node::noted(kind, notes))
}

fn read_notes(fields: Fields<'_>, draft: Draft) -> Result<Annotations, SchemaError> {
    if draft == Draft::Draft7 {
        fields.boolean("readOnly")?;
        fields.boolean("writeOnly")?;
    }
    Ok(Annotations {
        id: fields.text(draft.id_keyword())?,
        title: fields.text("title")?,
        description: fields.text("description")?,
        default: fields.get("default").map(DefaultValue::read),
    })
}

/// Adds `minContains` and `maxContains` to a subschema whose only rules are those for arrays, even without a
/// `contains`. Other rules are returned unchanged. In drafts 4 to 7, the model has these two keywords only in that
/// case.
fn alone(mut kind: SchemaKind, fields: Fields<'_>) -> SchemaKind {
    if let SchemaKind::Array(rules) = &mut kind {
        let limit = |key| fields.get(key).and_then(Value::as_number).map(str::to_owned);
        rules.min_contains = limit("minContains");
        rules.max_contains = limit("maxContains");
    }
    kind
}

/// The JSON type that a group of keywords restricts, as `minLength` and `pattern` restrict strings.
#[derive(Clone, Copy)]
enum Group {
    String,
    Number,
    Array,
    Object,
}

struct Builder<'b, 'l> {
    loader: &'b mut Loader<'l>,
    place: &'b NodePlace,
    fields: Fields<'b>,
    /// Whether the keywords of each [`Group`] have been read already. This keeps them from being turned into rules a
    /// second time.
    is_read: [bool; 4],
}

impl Builder<'_, '_> {
    /// Reads the keywords of a schema object, and returns one part for each kind of rule in it. A value must satisfy
    /// all parts.
    fn parts(&mut self) -> Result<Vec<SchemaKind>, SchemaError> {
        let mut parts = Vec::new();
        if let Some(values) = self.fields.array("enum")? {
            values.iter().try_for_each(|value| self.place.check_id(*value))?;
            parts.push(SchemaKind::Enum(values.into_iter().map(sorted).collect()));
        }
        for criterion in [Combinator::All, Combinator::Any, Combinator::One] {
            if let Some(branches) = self.loader.schemas(self.place, criterion.word())? {
                parts.push(SchemaKind::combined(criterion, false, branches));
            }
        }
        parts.extend(self.loader.schema(self.place, "not")?.map(SchemaKind::Not));
        if self.place.draft != Draft::Draft4
            && let Some(value) = self.fields.get("const")
        {
            self.place.check_id(value)?;
            parts.push(SchemaKind::Const(sorted(value)));
        }

        // `type` uses up the keywords of its types. Those of other types, such as a lone `minLength`, make further
        // parts.
        parts.extend(self.typed()?);
        for group in [Group::Array, Group::Object, Group::Number, Group::String] {
            if !self.is_read[group as usize] && self.has_any(self.keywords(group)) {
                parts.push(self.untyped_rules(group)?);
            }
        }

        if self.place.draft == Draft::Draft7 && self.has_any(&CONDITIONAL_KEYWORDS) {
            parts.push(SchemaKind::Conditional(Conditional {
                condition: self.loader.schema(self.place, "if")?,
                then: self.loader.schema(self.place, "then")?,
                otherwise: self.loader.schema(self.place, "else")?,
            }));
        }
        Ok(parts)
    }

    /// Reads the keywords for one JSON type that the schema's `type` does not name, such as a `minLength` on its own.
    fn untyped_rules(&mut self, group: Group) -> Result<SchemaKind, SchemaError> {
        self.rules(group, false, false)
    }

    /// Reads `type`, together with the keywords that restrict the types it names. A list of types becomes an `anyOf`.
    fn typed(&mut self) -> Result<Option<SchemaKind>, SchemaError> {
        let reader = self.fields.reader;
        let Some(value) = self.fields.get("type") else {
            return Ok(None);
        };
        if let Some(name) = value.as_str() {
            return self.of_type(value, name).map(Some);
        }
        if value.kind() != JsonKind::Array {
            return Err(reader.expected(value, "a string or an array"));
        }
        // A repeated name shares its node. Otherwise each repetition would copy all rules of the schema.
        let mut branches = Vec::new();
        let mut nodes = FastMap::default();
        for item in value.items() {
            let name = reader.string(item)?;
            if !nodes.contains_key(name) {
                let kind = self.of_type(item, name)?;
                nodes.insert(name, self.loader.push(kind));
            }
            branches.push(nodes[name]);
        }
        Ok(Some(SchemaKind::combined(Combinator::Any, false, branches)))
    }

    fn of_type(&mut self, value: Value<'_>, name: &str) -> Result<SchemaKind, SchemaError> {
        match name {
            "string" => self.rules(Group::String, true, false),
            "integer" => self.rules(Group::Number, true, true),
            "number" => self.rules(Group::Number, true, false),
            "boolean" => Ok(SchemaKind::Boolean),
            "null" => Ok(SchemaKind::Null),
            "array" => self.rules(Group::Array, true, false),
            "object" => self.rules(Group::Object, true, false),
            _ => Err(self.fields.reader.error(value, &format!("unknown type: [{name}]"))),
        }
    }

    fn keywords(&self, group: Group) -> &'static [&'static str] {
        let newer = usize::from(self.place.draft == Draft::Draft4);
        match group {
            Group::String => &STRING_KEYWORDS,
            Group::Number => &NUMBER_KEYWORDS,
            Group::Array => &ARRAY_KEYWORDS[newer..],
            Group::Object => &OBJECT_KEYWORDS[newer..],
        }
    }

    fn has_any(&self, keywords: &[&str]) -> bool {
        keywords.iter().any(|key| self.fields.get(key).is_some())
    }

    fn rules(&mut self, group: Group, typed: bool, integer: bool) -> Result<SchemaKind, SchemaError> {
        self.is_read[group as usize] = true;
        match group {
            Group::String => self.string_rules(typed).map(|rules| SchemaKind::String(Box::new(rules))),
            Group::Number => self.number_rules(typed, integer).map(|rules| SchemaKind::Number(Box::new(rules))),
            Group::Array => self.array_rules(typed).map(|rules| SchemaKind::Array(Box::new(rules))),
            Group::Object => self.object_rules(typed).map(|rules| SchemaKind::Object(Box::new(rules))),
        }
    }

    fn string_rules(&self, typed: bool) -> Result<StringRules, SchemaError> {
        let pattern = self.fields.text("pattern")?;
        if let (Some(text), Some(value)) = (&pattern, self.fields.get("pattern")) {
            check_pattern(self.place, value, text)?;
        }
        Ok(StringRules {
            typed,
            min_length: self.fields.int("minLength")?,
            max_length: self.fields.int("maxLength")?,
            pattern,
            format: self.fields.text("format")?,
        })
    }

    fn number_rules(&self, typed: bool, integer: bool) -> Result<NumberRules, SchemaError> {
        let fields = self.fields;
        let multiple_of = fields.number("multipleOf")?;
        if let (Some(text), Some(value)) = (&multiple_of, fields.get("multipleOf"))
            && number::as_double(text) == 0.0
        {
            return Err(fields.reader.error(value, "multipleOf should not be 0"));
        }
        let minimum = fields.number("minimum")?;
        let maximum = fields.number("maximum")?;
        let mut rules = NumberRules { typed, integer, minimum, maximum, multiple_of, ..NumberRules::default() };
        if self.place.draft == Draft::Draft4 {
            // They are booleans, which only change the limits, and are not compared.
            fields.boolean("exclusiveMinimum")?;
            fields.boolean("exclusiveMaximum")?;
            return Ok(rules);
        }
        rules.exclusive_minimum = fields.number("exclusiveMinimum")?;
        rules.exclusive_maximum = fields.number("exclusiveMaximum")?;
        Ok(rules)
    }

    fn array_rules(&mut self, typed: bool) -> Result<ArrayRules, SchemaError> {
        let fields = self.fields;
        let mut rules = ArrayRules {
            typed,
            min_items: fields.int("minItems")?,
            max_items: fields.int("maxItems")?,
            unique: fields.boolean("uniqueItems")?.unwrap_or(false),
            additional: self.loader.rest(self.place, "additionalItems")?,
            ..ArrayRules::default()
        };
        let oldest = self.place.draft == Draft::Draft4;
        match fields.get("items") {
            Some(items) if items.kind() == JsonKind::Array => {
                rules.tuple = self.loader.schemas(self.place, "items")?.unwrap_or_default();
            }
            Some(items) if oldest && items.kind() == JsonKind::Bool => {
                return Err(fields.reader.expected(items, "an array or an object"));
            }
            _ => rules.items = self.loader.schema(self.place, "items")?,
        }
        if !oldest {
            rules.contains = self.loader.schema(self.place, "contains")?;
        }
        Ok(rules)
    }

    /// Reads the keywords that restrict objects. `typed` says whether the schema's `type` names `object`.
    fn object_rules(&mut self, typed: bool) -> Result<ObjectRules, SchemaError> {
        let fields = self.fields;
        let required = match fields.get("required") {
            Some(list) => fields.reader.strings(list)?,
            None => Vec::new(),
        };
        let mut rules = ObjectRules {
            typed,
            required: required.into_iter().map(str::to_owned).collect(),
            min_properties: fields.int("minProperties")?,
            max_properties: fields.int("maxProperties")?,
            additional: self.loader.rest(self.place, "additionalProperties")?,
            ..ObjectRules::default()
        };

        if let Some(properties) = fields.get("properties") {
            self.place.check_id(properties)?;
        }
        let id_keyword = self.place.draft.id_keyword();
        let properties = fields.members("properties")?;
        rules.properties.reserve(properties.len());
        for (name, value) in properties {
            // Confluent reads such a member as the id of the `properties` object, and not as a property.
            if name == id_keyword && value.kind() != JsonKind::Object {
                continue;
            }
            rules.properties.insert(name, self.loader.child(self.place, value)?);
        }

        let patterns = fields.members("patternProperties")?;
        for (name, value) in in_hash_order(patterns) {
            check_pattern(self.place, value, name)?;
            rules.patterns.push((name.to_owned(), self.loader.child(self.place, value)?));
        }

        self.read_dependencies(&mut rules)?;
        if self.place.draft != Draft::Draft4 {
            rules.property_names = self.loader.schema(self.place, "propertyNames")?;
        }
        Ok(rules)
    }

    /// Reads `dependencies`, in which each member is either a schema or a list of required names.
    fn read_dependencies(&mut self, rules: &mut ObjectRules) -> Result<(), SchemaError> {
        let fields = self.fields;
        for (name, value) in fields.members("dependencies")? {
            if self.place.draft == Draft::Draft4 && value.kind() == JsonKind::Bool && self.place.is_strict() {
                return Err(fields.reader.expected(value, "an array or an object"));
            }
            if value.kind() != JsonKind::Array {
                rules.needs_schema.insert(name, self.loader.child(self.place, value)?);
                continue;
            }
            let names = fields.reader.strings(value)?;
            if !names.is_empty() {
                rules.needs.insert(name.to_owned(), names.into_iter().map(str::to_owned).collect());
            }
        }
        Ok(())
    }
}
