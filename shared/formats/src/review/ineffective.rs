//! An Avro `default` or `logicalType` in a place where every library ignores it. The text is read as JSON, which needs
//! no references.

use super::lint_rule::{Lint, LintRule};
use crate::Strictness;
use crate::avro::AvroSchema;
use crate::avro::name::Name;
use crate::cause::brief;
use crate::json_text::{Json, JsonSyntax, KeyOrder, Value};
use std::rc::Rc;

/// A type, with the named type and the field that it stands in.
struct Part<'a> {
    value: Value<'a>,
    owner: Option<Rc<Name>>,
    field: Option<&'a str>,
}

impl Part<'_> {
    fn lint(&self, message: impl Into<String>) -> Lint {
        let owner = self.owner.as_deref().map_or("(schema)", Name::full);
        let path = self.field.map_or_else(|| owner.to_owned(), |field| format!("{owner}.{field}"));
        LintRule::IneffectiveAttribute.at(path, message.into())
    }
}

fn text_of<'a>(value: Value<'a>, key: &str) -> Option<&'a str> {
    value.get(key)?.as_str()
}

/// Returns the first `limit` such attributes of an Avro text. An invalid text has none.
pub fn ineffective_attributes(text: &str, limit: usize) -> Vec<Lint> {
    let Ok((json, _)) = Json::parse_prefix(text, JsonSyntax { comments: true, non_finite: true }) else {
        return Vec::new();
    };

    let mut found = Vec::new();
    let mut waiting = vec![(Part { value: json.root(), owner: None, field: None }, None)];
    while found.len() < limit
        && let Some((mut part, field)) = waiting.pop()
    {
        let value = part.value;
        let own_name = defined_name(&part);
        if part.owner.is_none() {
            part.owner.clone_from(&own_name);
        }
        found.extend(mistakes(value, field).into_iter().map(|message| part.lint(message)));

        let first_child = waiting.len();
        for inner in value.items().chain(value.get("items")).chain(value.get("values")) {
            waiting.push((Part { value: inner, owner: part.owner.clone(), ..part }, None));
        }
        for field in value.get("fields").into_iter().flat_map(Value::items) {
            if let Some(value) = field.get("type") {
                waiting.push((Part { value, owner: own_name.clone(), field: text_of(field, "name") }, Some(field)));
            }
        }
        waiting[first_child..].reverse();
    }

    found.truncate(limit);
    found
}

fn defined_name(part: &Part<'_>) -> Option<Rc<Name>> {
    let space = text_of(part.value, "namespace").or(part.owner.as_deref().and_then(Name::space));
    Some(Rc::new(Name::new(text_of(part.value, "name")?, space)))
}

/// `field` is the field whose whole type this is.
fn mistakes(of_type: Value<'_>, field: Option<Value<'_>>) -> Vec<String> {
    let mut all = Vec::new();
    if field.is_some_and(|field| field.get("logicalType").is_some()) {
        all.push("a logicalType beside the type of a field has no effect; move it into the type".to_owned());
    }
    if of_type.get("default").is_some() && text_of(of_type, "type") != Some("enum") {
        all.push("a default inside a type has no effect; move it to the field".to_owned());
    }
    if let Some(name) = text_of(of_type, "logicalType")
        && is_ignored(of_type, name)
    {
        all.push(format!(
            "the logicalType {} has no effect on this type; correct the type or its parameters",
            brief(name)
        ));
    }
    all
}

fn is_ignored(of_type: Value<'_>, name: &str) -> bool {
    let has_parts = matches!(text_of(of_type, "type"), Some("record" | "error" | "array" | "map"));
    if has_parts && matches!(name, "map" | "variant") {
        return false;
    }
    // A type with parts cannot be parsed alone. Like `null`, it takes none of the other logical types.
    let alone = if has_parts { "\"null\"".to_owned() } else { of_type.to_text(KeyOrder::Kept) };
    AvroSchema::parse(&alone, [].into(), Strictness::Existing).is_ok_and(|schema| schema.ignores_logical_type(name))
}
