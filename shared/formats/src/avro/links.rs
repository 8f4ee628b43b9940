//! The names that an Avro text defines and uses. It is read as JSON, since the parser needs the references first.

use std::collections::HashSet;
use std::rc::Rc;

use super::name::{Name, qualify};
use super::primitive::Primitive;
use crate::SchemaError;
use crate::json_text::{Json, JsonSyntax, Value};
use crate::outline::Links;

pub(crate) fn of(text: &str) -> Result<Links, SchemaError> {
    let syntax = JsonSyntax { comments: true, non_finite: true };
    let (json, _) = Json::parse_prefix(text, syntax).map_err(|error| SchemaError::new(error.to_string()))?;

    let mut links = Links::default();
    let mut waiting: Vec<(Value<'_>, Option<Rc<str>>)> = vec![(json.root(), None)];
    while let Some((value, mut space)) = waiting.pop() {
        let member = |key| value.get(key).and_then(Value::as_str);
        let mut children = Vec::new();
        match value.as_str().or(member("type")) {
            Some("record" | "error" | "enum" | "fixed") => {
                let name = Name::new(member("name").unwrap_or_default(), member("namespace").or(space.as_deref()));
                links.defined.push(name.full().to_owned());
                space = name.space().map(Rc::from);
                let fields = value.get("fields").into_iter().flat_map(Value::items);
                children.extend(fields.filter_map(|field| field.get("type")));
            }
            Some("array") => children.extend(value.get("items")),
            Some("map") => children.extend(value.get("values")),
            Some(name) if Primitive::from_name(name).is_none() => links.needed.push(qualify(name, space.as_deref())),
            _ => children.extend(value.items()),
        }
        waiting.extend(children.into_iter().rev().map(|child| (child, space.clone())));
    }

    // Keep each needed name once, and only if the text does not define it.
    let mut known: HashSet<_> = links.defined.iter().cloned().collect();
    links.needed.retain(|name| known.insert(name.clone()));
    Ok(links)
}
