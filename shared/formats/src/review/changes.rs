//! What differs between two outlines, field by field, whether it is compatible or not.

use std::collections::{BTreeSet, HashSet};

use registrar_model::SchemaType;

use super::pairing;
use crate::outline::{Declaration, Outline, TypeOutline};

/// One change of a type or a field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The type or field, by its new name if it has one.
    pub path: String,
    /// What changed, such as `type` or `default`. `None` if the whole type or field is added or removed.
    pub aspect: Option<String>,
    /// `None` if it is added.
    pub old: Option<String>,
    /// `None` if it is removed.
    pub new: Option<String>,
}

/// The first changes between two outlines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FirstChanges {
    /// In the order of [`changes`].
    pub changes: Vec<Change>,
    /// The number of all changes, these included.
    pub count: usize,
}

/// Returns the changes from `old` to `new`. Each repeats its path, so together they can be far longer than both
/// schemas.
pub fn changes(old: &Outline, new: &Outline) -> Vec<Change> {
    first_changes(old, new, usize::MAX).changes
}

/// As [`changes`], until they take `bytes` of memory. The others are only counted.
pub fn first_changes(old: &Outline, new: &Outline, bytes: usize) -> FirstChanges {
    let types = pairing::types(old, new);
    let mut found = ChangeCollector { first: FirstChanges { changes: Vec::new(), count: 0 }, left: bytes };

    for (before, after) in types.kept {
        let name = || after.head.name.clone();
        found.aspects(&name, &before.head, &after.head);

        let fields = pairing::fields(before, after);
        for (old, new) in fields.kept {
            found.aspects(&|| after.path_of(new), old, new);
        }
        for field in fields.removed {
            found.add(|| whole(after.path_of(field), Some(field), None));
        }
        for field in fields.added {
            found.add(|| whole(after.path_of(field), None, Some(field)));
        }

        // Only Avro writes by position.
        if new.schema_type == SchemaType::Avro {
            found.aspect(&name, "order", Some(order(before, after)), Some(order(after, before)));
        }
    }

    for one in types.removed {
        found.add(|| whole(one.head.name.clone(), Some(&one.head), None));
    }
    for one in types.added {
        found.add(|| whole(one.head.name.clone(), None, Some(&one.head)));
        for field in &one.fields {
            found.add(|| whole(one.path_of(field), None, Some(field)));
        }
    }
    found.first
}

struct ChangeCollector {
    first: FirstChanges,
    left: usize,
}

impl ChangeCollector {
    fn add(&mut self, change: impl FnOnce() -> Change) {
        self.first.count += 1;
        if self.left > 0 {
            let change = change();
            let texts: usize = [&change.aspect, &change.old, &change.new].into_iter().flatten().map(String::len).sum();
            self.left = self.left.saturating_sub(size_of::<Change>() + change.path.len() + texts);
            self.first.changes.push(change);
        }
    }

    fn aspects(&mut self, path: &dyn Fn() -> String, old: &Declaration, new: &Declaration) {
        let mut compare =
            |name, value: &dyn Fn(&Declaration) -> Option<String>| self.aspect(path, name, value(old), value(new));
        compare("name", &|one| Some(one.name.clone()));
        compare("number", &|one| one.number.map(|number| number.to_string()));
        compare("type", &|one| Some(one.kind.clone()));
        compare("aliases", &|one| (!one.aliases.is_empty()).then(|| one.aliases.join(", ")));
        for name in old.attributes.keys().chain(new.attributes.keys()).collect::<BTreeSet<_>>() {
            compare(name, &|one| one.attributes.get(name).cloned());
        }
    }

    fn aspect(&mut self, path: &dyn Fn() -> String, name: &str, old: Option<String>, new: Option<String>) {
        if old != new {
            self.add(|| Change { path: path(), aspect: Some(name.to_owned()), old, new });
        }
    }
}

fn whole(path: String, old: Option<&Declaration>, new: Option<&Declaration>) -> Change {
    let summary = |one: &Declaration| {
        let number = one.number.map(|number| format!(" = {number}"));
        let attributes = one.attributes.iter().map(|(name, value)| format!(", {name} {value}"));
        std::iter::once(one.kind.clone()).chain(number).chain(attributes).collect()
    };
    Change { path, aspect: None, old: old.map(summary), new: new.map(summary) }
}

/// Lists the fields of `one` that `other` has, too.
fn order(one: &TypeOutline, other: &TypeOutline) -> String {
    let shared: HashSet<_> = other.fields.iter().map(|field| field.name.as_str()).collect();
    let names = one.fields.iter().map(|field| field.name.as_str()).filter(|name| shared.contains(name));
    names.collect::<Vec<_>>().join(", ")
}
