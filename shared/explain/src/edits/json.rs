//! Edits of JSON Schema. A declaration is named by its pointer.

use super::file::{File, Splice};
use crate::declarations::unescaped_step;
use serde_json::json;

/// Returns the pointer of the object that has a property, and the name of the property.
fn property(pointer: &str) -> Option<(&str, String)> {
    let (around, name) = pointer.rsplit_once('/')?;
    Some((around.strip_suffix("/properties")?, unescaped_step(name)))
}

impl File<'_> {
    fn at(&self, pointer: &str) -> Option<usize> {
        self.parts.way(pointer).get(pointer.matches('/').count()).copied()
    }

    /// Returns the list `required`, and the item in it that names a property.
    fn requirement(&self, pointer: &str) -> Option<(usize, usize)> {
        let (object, name) = property(pointer)?;
        let list = self.parts.member(self.at(object)?, "required")?;
        Some((list, self.parts.items(list).find(|&at| self.parts.tokens[at].unescaped() == name)?))
    }

    fn without_member(&self, value: usize) -> Option<Vec<Splice>> {
        Some(self.without(self.parts.key_of(value)?, self.parts.ends[value]))
    }

    pub(super) fn not_required(&self, pointer: &str) -> Option<Vec<Splice>> {
        let (list, name) = self.requirement(pointer)?;
        // Draft 4 allows no empty list.
        if self.parts.items(list).nth(1).is_none() { self.without_member(list) } else { Some(self.without(name, name)) }
    }

    fn required(&self, pointer: &str) -> Option<Vec<Splice>> {
        let (object, name) = property(pointer)?;
        let object = self.at(object)?;
        Some(vec![match self.parts.member(object, "required") {
            Some(list) => self.appended(list, &json!(name).to_string()),
            None => self.with_sole_member(object, "required", &json!([name]).to_string()),
        }])
    }

    /// Adds a member that other edits may add too. As a replacement, it makes them wait for the next pass.
    fn with_sole_member(&self, object: usize, key: &str, value: &str) -> Splice {
        let (bytes, text) = self.new_member(object, key, value);
        let end = self.bytes(self.parts.ends[object]).end;
        (bytes.start..end, text + &self.text[bytes.end..end])
    }

    pub(super) fn widened_json(&self, pointer: &str, old: &File<'_>) -> Option<Vec<Splice>> {
        pointer.strip_suffix("/type")?;
        let own = self.at(pointer)?;
        let names: Vec<_> = self.branches(own).into_iter().map(|at| self.value(at)).collect();
        let lacking =
            old.branches(old.at(pointer)?).into_iter().map(|at| old.value(at)).filter(|name| !names.contains(name));
        self.with_branches(own, &lacking.collect::<Vec<_>>())
    }

    pub(super) fn restored_json(&self, pointer: &str, old: &File<'_>) -> Option<Vec<Splice>> {
        let (around, key) = pointer.rsplit_once('/')?;
        let mut splices = match (self.requirement(pointer), old.requirement(pointer)) {
            (Some(_), None) => self.not_required(pointer)?,
            (None, Some(_)) => self.required(pointer)?,
            _ => Vec::new(),
        };
        match (self.at(pointer), old.at(pointer)) {
            (Some(own), Some(before)) if splices.is_empty() => splices.push(self.replaced(own, old.value(before))),
            (Some(own), None) => splices.extend(self.without_member(own)?),
            (None, Some(before)) => {
                splices.push(self.new_member(self.at(around)?, &unescaped_step(key), old.value(before)));
            }
            _ => {}
        }
        Some(splices)
    }
}
