//! Applies suggested fixes to the text of a JSON Schema, such as making a property optional or widening its type. A
//! declaration is named by its JSON pointer.

use super::file::{File, Splice};
use crate::declarations::unescaped;
use registrar_text::unescape_pointer_step;

/// Splits the JSON pointer of a property into the pointer of its object's schema and its name. For example,
/// `#/properties/id` gives `#` and `id`. Returns `None` if the pointer names no property.
fn property(pointer: &str) -> Option<(&str, String)> {
    let (around, name) = pointer.rsplit_once('/')?;
    Some((around.strip_suffix("/properties")?, unescape_pointer_step(name)))
}

impl File<'_> {
    fn at(&self, pointer: &str) -> Option<usize> {
        self.parts.tokens_along_pointer(pointer).get(pointer.matches('/').count()).copied()
    }

    /// Returns the token indices of the list `required` that has the property at `pointer`, and of its name in that
    /// list. Returns `None` if the property is not listed there.
    fn requirement(&self, pointer: &str) -> Option<(usize, usize)> {
        let (object, name) = property(pointer)?;
        let list = self.parts.member(self.at(object)?, "required")?;
        Some((list, self.parts.items(list).find(|&at| unescaped(&self.parts.tokens[at]) == name)?))
    }

    fn without_member(&self, value: usize) -> Option<Vec<Splice>> {
        Some(self.without(self.parts.key_of(value)?, self.parts.ends[value]))
    }

    pub(super) fn not_required(&self, pointer: &str) -> Option<Vec<Splice>> {
        let (list, name) = self.requirement(pointer)?;
        // Draft 4 allows no empty list.
        if self.parts.items(list).nth(1).is_none() { self.without_member(list) } else { Some(self.without(name, name)) }
    }

    pub(super) fn widen_json(&self, pointer: &str, old: &File<'_>) -> Option<Vec<Splice>> {
        pointer.strip_suffix("/type")?;
        let own = self.at(pointer)?;
        let names: Vec<_> = self.branches(own).into_iter().map(|at| self.value(at)).collect();
        let lacking =
            old.branches(old.at(pointer)?).into_iter().map(|at| old.value(at)).filter(|name| !names.contains(name));
        self.with_branches(own, &lacking.collect::<Vec<_>>())
    }
}
