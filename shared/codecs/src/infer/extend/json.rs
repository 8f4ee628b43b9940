//! Adds properties to an existing JSON Schema, for the members of JSON samples that it lacks.

use super::{Additions, added, misfit, missing, not_compared};
use crate::error::Result;
use crate::infer::json::{described, note_nulls};
use crate::infer::observed::{JsonKind, ObservedType, shown};
use registrar_text::escape_pointer_step;
use serde_json::{Value, json};

pub(super) fn with_samples(schema: &mut Value, top: &ObservedType) -> Result<Vec<String>> {
    let mut walk = SchemaExtender { root: schema, additions: Additions::default(), notes: Vec::new() };
    walk.compare("", "", top)?;
    let SchemaExtender { additions, mut notes, .. } = walk;
    let mut types = 0;
    for ((pointer, name), (path, observed)) in additions.0 {
        let properties = schema.pointer_mut(&pointer).and_then(Value::as_object_mut);
        if let Some(Value::Object(properties)) =
            properties.map(|object| object.entry("properties").or_insert(json!({})))
        {
            properties.insert(name, described(json!({}), &observed, &mut types)?);
            notes.push(added(&path));
            note_nulls(&observed, &path, &mut notes);
        }
    }
    Ok(notes)
}

/// Returns the JSON pointer of the first of the `schemas` that matches.
fn find_pointer<'s>(schemas: &'s AppliedSchemas<'_>, is_match: impl Fn(&Value) -> bool) -> Option<&'s str> {
    let (pointer, _) = schemas.iter().find(|(_, schema)| is_match(schema))?;
    Some(pointer)
}

fn forbids_other_properties(schema: &Value) -> bool {
    schema["additionalProperties"] == false || schema["unevaluatedProperties"] == false
}

fn describes_other_properties(schema: &Value) -> bool {
    schema["additionalProperties"].as_object().is_some_and(|keywords| !keywords.is_empty())
}

struct SchemaExtender<'a> {
    root: &'a Value,
    additions: Additions,
    notes: Vec<String>,
}

/// The schemas that all apply to a value, each with its JSON pointer.
type AppliedSchemas<'a> = Vec<(String, &'a Value)>;

fn allows(schema: &Value, kind: JsonKind) -> bool {
    let is_named = |name: &Value| name == kind.name() || (kind == JsonKind::Integer && name == "number");
    match &schema["type"] {
        Value::Null => schema != false,
        Value::Array(names) => names.iter().any(is_named),
        name => is_named(name),
    }
}

impl<'a> SchemaExtender<'a> {
    /// Collects the subschemas that apply to a value of this kind at `pointer`. It follows `$ref`, `allOf`, and the one
    /// branch of `oneOf` or `anyOf` that allows the kind. The error says why they cannot be determined.
    fn parts(&self, pointer: &str, kind: JsonKind) -> std::result::Result<AppliedSchemas<'a>, &'static str> {
        let mut parts = AppliedSchemas::new();
        let mut waiting = vec![pointer.to_owned()];
        while let Some(pointer) = waiting.pop() {
            if parts.iter().any(|(known, _)| *known == pointer) {
                continue;
            }
            let schema = self.root.pointer(&pointer).ok_or("its $ref is not a JSON pointer into this schema")?;
            if let Some(target) = schema["$ref"].as_str() {
                waiting.push(target.strip_prefix('#').ok_or("another schema defines it")?.to_owned());
            }
            for keyword in ["allOf", "oneOf", "anyOf"] {
                let Some(branches) = schema[keyword].as_array() else { continue };
                let may_apply = |&index: &usize| keyword == "allOf" || allows(&branches[index], kind);
                let chosen: Vec<_> = (0..branches.len()).filter(may_apply).collect();
                if keyword != "allOf" && chosen.len() > 1 {
                    return Err("several of its alternatives may apply");
                }
                // If no alternative is for this kind, the first one refuses it.
                let chosen = if chosen.is_empty() { vec![0] } else { chosen };
                waiting.extend(chosen.into_iter().map(|index| format!("{pointer}/{keyword}/{index}")));
            }
            parts.push((pointer, schema));
        }
        Ok(parts)
    }

    fn compare(&mut self, pointer: &str, path: &str, observed: &ObservedType) -> Result<()> {
        for kind in observed.kinds() {
            match (self.parts(pointer, kind), kind) {
                (Ok(parts), _) if parts.iter().any(|(_, part)| !allows(part, kind)) => return Err(misfit(path, kind)),
                (Ok(parts), JsonKind::Object) => self.compare_object(&parts, path, observed)?,
                (Ok(parts), JsonKind::Array) => {
                    let array =
                        parts.iter().find(|(_, part)| part["items"].is_object() && part["prefixItems"].is_null());
                    if let Some(((pointer, _), items)) = array.zip(observed.items.as_deref()) {
                        self.compare(&format!("{pointer}/items"), &format!("{path}/*"), items)?;
                    }
                }
                (Err(why), JsonKind::Object | JsonKind::Array) => self.notes.push(not_compared(path, why)),
                _ => {}
            }
        }
        Ok(())
    }

    /// Compares the objects that the samples have at `path` with the `schemas` that apply there. A member that no
    /// schema describes is recorded as a property to add, if one of the schemas is for objects. If a schema has
    /// `patternProperties`, which might describe the member, the user only gets a note. A required property that a
    /// sample lacks gets a note too.
    fn compare_object(&mut self, schemas: &AppliedSchemas<'a>, path: &str, observed: &ObservedType) -> Result<()> {
        self.note_missing_properties(schemas, path, observed);

        // A new property goes into a closed schema if there is one, because that could otherwise refuse it.
        let closed_schema = find_pointer(schemas, forbids_other_properties);
        let with_properties = find_pointer(schemas, |schema| schema["properties"].is_object());
        let with_object_type = find_pointer(schemas, |schema| schema["type"] == "object");
        let schema_to_extend = closed_schema.or(with_properties).or(with_object_type);

        let has_patterns = schemas.iter().any(|(_, schema)| schema["patternProperties"].is_object());
        let with_additional_schema = find_pointer(schemas, describes_other_properties);

        for (name, member) in &observed.members {
            let member_path = format!("{path}/{name}");
            if let Some(pointer) = find_pointer(schemas, |schema| schema["properties"].get(name).is_some()) {
                let step = escape_pointer_step(name);
                self.compare(&format!("{pointer}/properties/{step}"), &member_path, member)?;
            } else if has_patterns {
                self.notes.push(not_compared(&member_path, "patternProperties may describe it"));
            } else if let Some(pointer) = with_additional_schema {
                self.compare(&format!("{pointer}/additionalProperties"), &member_path, member)?;
            } else if let Some(pointer) = schema_to_extend {
                if closed_schema.is_none() {
                    self.note_open_object(path);
                }
                self.additions.add(pointer, name, member_path, member);
            }
        }
        Ok(())
    }

    /// Adds a note for each property that one of the `schemas` requires, and that a sample lacks at `path`.
    fn note_missing_properties(&mut self, schemas: &AppliedSchemas<'a>, path: &str, observed: &ObservedType) {
        let required = schemas.iter().filter_map(|(_, schema)| schema["required"].as_array()).flatten();
        for name in required.filter_map(Value::as_str) {
            if !observed.members.get(name).is_some_and(|member| observed.always_has(member)) {
                self.notes.push(missing(&format!("{path}/{name}")));
            }
        }
    }

    /// Adds a note that the object at `path` allows any property, so that declaring a new one may be incompatible. The
    /// note is added once for each path.
    fn note_open_object(&mut self, path: &str) {
        let note = format!("{} allows any property, so the registry may call a new one incompatible", shown(path));
        if !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }
}
