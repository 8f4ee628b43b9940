//! Finds the type names that an Avro text defines, and those that it needs from its references. The text is read as
//! plain JSON, since the parser needs the references first.

use std::collections::HashSet;
use std::rc::Rc;

use super::name::{Name, qualify};
use super::primitive::Primitive;
use crate::SchemaError;
use crate::json_text::{Json, JsonSyntax, Value};
use crate::outline::Links;

/// Returns the full names of the types that an Avro text defines, and of those that it needs from its references.
pub(crate) fn of(text: &str) -> Result<Links, SchemaError> {
    let syntax = JsonSyntax { comments: true, non_finite: true };
    let (json, _) = Json::parse_prefix(text, syntax).map_err(|error| SchemaError::new(error.to_string()))?;

    let mut links = Links::default();
    let mut pending_types: Vec<(Value<'_>, Option<Rc<str>>)> = vec![(json.root(), None)];
    while let Some((value, mut namespace)) = pending_types.pop() {
        let member = |key| value.get(key).and_then(Value::as_str);
        let mut children = Vec::new();
        match value.as_str().or(member("type")) {
            Some("record" | "error" | "enum" | "fixed") => {
                let name = Name::new(member("name").unwrap_or_default(), member("namespace").or(namespace.as_deref()));
                links.defined.push(name.full().to_owned());
                namespace = name.space().map(Rc::from);
                let fields = value.get("fields").into_iter().flat_map(Value::items);
                children.extend(fields.filter_map(|field| field.get("type")));
            }
            Some("array") => children.extend(value.get("items")),
            Some("map") => children.extend(value.get("values")),
            Some(name) if Primitive::from_name(name).is_none() => {
                links.needed.push(qualify(name, namespace.as_deref()));
            }
            // A union has its branches as items, and a primitive type has none.
            _ => children.extend(value.items()),
        }
        pending_types.extend(children.into_iter().rev().map(|child| (child, namespace.clone())));
    }

    // Keep each needed name once, and only if the text does not define it.
    let mut seen_names: HashSet<_> = links.defined.iter().cloned().collect();
    links.needed.retain(|name| seen_names.insert(name.clone()));
    Ok(links)
}
