//! Normalizes Protobuf schemas so that a file can be compared with a stored version, and finds the defaults that
//! normalizing changes.

use super::{Outline, outline, pairing};
use crate::declared_type::TypeCategory;
use crate::outline::{Cardinality, Declaration};
use crate::{Schema, SchemaError};
use std::collections::HashMap;

fn normalized(schema: &Schema) -> Option<Schema> {
    if matches!(schema, Schema::Protobuf(_)) { schema.normalized().ok() } else { None }
}

/// Returns `old` and `new` in a form that is fit for comparing. If one is a normalized Protobuf file, the other is
/// normalized too, if it can be. Otherwise both stay as they are.
pub fn comparable(old: &Schema, new: &Schema) -> [Schema; 2] {
    match normalized(old).zip(normalized(new)) {
        Some((one, other)) if one.text() == old.text() || other.text() == new.text() => [one, other],
        _ => [old.clone(), new.clone()],
    }
}

/// Returns the types and fields of a schema. Unlike [`outline`], it gives Protobuf's fields and calls the full names of
/// their types, and adds to each enum field the constants of its enum. A file that cannot be normalized gets neither.
pub fn resolved_outline(schema: &Schema) -> Result<Outline, SchemaError> {
    let mut written = outline(schema)?;
    let Schema::Protobuf(file) = schema else { return Ok(written) };
    let Ok(normal) = file.normalized().map(|normal| normal.outline()) else { return Ok(written) };
    let constants_of = file.constants();
    let fields = normal
        .types
        .iter()
        .flat_map(|one| one.fields.iter().map(|field| ((one.head.name.clone(), field.name.clone()), &field.kind)));
    let kinds: HashMap<_, _> = fields.collect();
    for one in &mut written.types {
        for field in &mut one.fields {
            if let Some(kind) = kinds.get(&(one.head.name.clone(), field.name.clone())) {
                field.kind.clone_from(kind);
                let constants = field.type_names().next_back().and_then(|name| constants_of(name.strip_prefix('.')?));
                field.enum_constants = constants.map(|constants| constants.into_iter().collect());
            }
        }
    }
    Ok(written)
}

/// Returns the names of the proto2 enums whose default changes by normalizing, because sorting puts another value
/// first.
pub fn enums_with_moved_default(schema: &Schema) -> Vec<String> {
    let Schema::Protobuf(file) = schema else { return Vec::new() };
    if !file.is_proto2() {
        return Vec::new();
    }
    let Ok(normal) = file.normalized() else { return Vec::new() };
    let [written, normal] = [file, &normal].map(crate::protobuf::ProtobufSchema::outline);
    let mut pairs = pairing::types(&written, &normal).kept;
    pairs.retain(|(one, other)| {
        one.category() == TypeCategory::Enum
            && one.fields.first().map(|first| first.number) != other.fields.first().map(|first| first.number)
    });
    pairs.into_iter().map(|(one, _)| one.head.name.clone()).collect()
}

/// Returns the path of each field of `user` that reads as another constant when it is not set, once `schema` is
/// normalized. `user` is that schema itself, or one that imports it.
pub fn fields_with_moved_default(schema: &Schema, user: &Schema) -> Vec<String> {
    let (Ok(defining), Ok(using)) = (outline(schema), resolved_outline(user)) else { return Vec::new() };
    let package = defining.namespace.map(|package| format!(".{package}")).unwrap_or_default();
    let moved: Vec<_> = enums_with_moved_default(schema).iter().map(|name| format!("{package}.{name}")).collect();
    let takes_first_constant = |field: &&Declaration| {
        field.cardinality == Cardinality::Single
            && !field.attributes.contains_key("default")
            && field.type_names().any(|name| moved.iter().any(|one| one == name))
    };

    let mut paths = Vec::new();
    for owner in &using.types {
        let fields = owner.fields.iter().filter(takes_first_constant);
        paths.extend(fields.map(|field| format!("{}.{}", owner.head.name, field.name)));
    }
    paths
}

/// Returns the path of each Protobuf `float` or `double` field whose default is rounded by normalizing, with the
/// rounded value.
pub fn rounded_defaults(schema: &Schema) -> Vec<(String, String)> {
    let (Ok(written), Some(Ok(normal))) = (outline(schema), normalized(schema).as_ref().map(outline)) else {
        return Vec::new();
    };
    let value = |field: &Declaration| {
        let text = field.attributes.get("default")?;
        match &*field.facts.plain_type {
            "float" => text.parse::<f32>().ok().map(f64::from),
            "double" => text.parse().ok(),
            _ => None,
        }
    };
    let mut rounded = Vec::new();
    for (owner, other) in pairing::types(&written, &normal).kept {
        for (before, after) in pairing::fields(owner, other).kept {
            if value(before).zip(value(after)).is_some_and(|(one, other)| one.total_cmp(&other).is_ne()) {
                rounded.push((format!("{}.{}", owner.head.name, before.name), after.attributes["default"].clone()));
            }
        }
    }
    rounded
}
