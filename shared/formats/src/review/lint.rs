//! Mistakes that a compatibility check lets through.

use std::collections::{BTreeMap, HashSet};

use registrar_model::SchemaType;

use super::lint_rule::{Lint, LintRule};
use super::pairing;
use crate::outline::{Declaration, Outline, TypeOutline};

/// Returns what `new` does wrong, alone or after `history`, whose oldest version is first.
pub fn lint(history: &[Outline], new: &Outline) -> Vec<Lint> {
    let mut found = Vec::new();
    // The paths of the fields of `new` that a later version than `old` lacks.
    let mut interrupted = HashSet::new();
    for (index, old) in history.iter().enumerate().rev().filter(|(_, old)| old.schema_type == new.schema_type) {
        let mut lints = Vec::new();
        let types = pairing::types(old, new);
        // An `extend` block cannot reserve numbers.
        for (before, after) in types.kept.into_iter().filter(|(_, after)| after.head.kind != "extend") {
            let fields = pairing::fields(before, after);
            lints.extend(numbers(before, after).into_iter().chain(reservations(before, after)));
            lints.extend(
                fields.kept.iter().filter_map(|(old, new)| reused_name(after.path_of(new), old, new, &interrupted)),
            );
            interrupted.extend(fields.added.iter().map(|field| after.path_of(field)));
        }
        interrupted.extend(types.added.iter().flat_map(|one| one.fields.iter().map(|field| one.path_of(field))));
        if new.schema_type == SchemaType::Avro && index + 1 == history.len() {
            lints.extend(renames(old, new));
        }
        if new.schema_type == SchemaType::Protobuf && index + 1 == history.len() {
            lints.extend(super::wire_lint::changes(old, new));
        }
        found.extend(lints.into_iter().map(|lint| Lint { earlier: Some(index), ..lint }));
    }
    found.extend(new.types.iter().filter(|one| one.head.kind == "record").flat_map(missing_defaults));
    let mut seen = HashSet::new();
    found.retain(|lint| seen.insert((lint.path.clone(), lint.message.clone())));
    found
}

fn numbers(old: &TypeOutline, new: &TypeOutline) -> Vec<Lint> {
    let current = by_number(new);
    let judge = |(number, before): (i32, Vec<&Declaration>)| match current.get(&number) {
        None if !new.reserves(number) => {
            let message = format!("number {number} is no longer used; add `reserved {number};`");
            Some(LintRule::NumberNotReserved.at(new.path_of(before[0]), message))
        }
        Some(after) if !after.iter().any(|one| before.iter().any(|other| one.name == other.name)) => {
            let message = format!("number {number} was {}; take a new number, unless this is a rename", before[0].name);
            Some(LintRule::NumberReused.at(new.path_of(after[0]), message))
        }
        _ => None,
    };
    by_number(old).into_iter().filter_map(judge).collect()
}

/// Groups fields by number. An enum with `allow_alias` has several names for one.
fn by_number(one: &TypeOutline) -> BTreeMap<i32, Vec<&Declaration>> {
    let mut fields = BTreeMap::<_, Vec<_>>::new();
    for (number, field) in one.fields.iter().filter_map(|field| Some((field.number?, field))) {
        fields.entry(number).or_default().push(field);
    }
    fields
}

fn reservations(old: &TypeOutline, new: &TypeOutline) -> Vec<Lint> {
    let mut found = Vec::new();
    for field in &new.fields {
        if let Some(number) = field.number.filter(|&number| old.reserves(number)) {
            let message = format!("number {number} was reserved; take a new number");
            found.push(LintRule::NumberReused.at(new.path_of(field), message));
        }
        if old.reserved_names.contains(&field.name) {
            found
                .push(LintRule::NameReused.at(new.path_of(field), "the name was reserved; take a new name".to_owned()));
        }
    }
    found
}

fn reused_name(path: String, old: &Declaration, new: &Declaration, interrupted: &HashSet<String>) -> Option<Lint> {
    let message = match old.number {
        _ if old.name != new.name => return None,
        Some(number) if old.number != new.number => format!("the name had number {number}; take a new name"),
        // An early version of a Protobuf file is read without its imports, so its names are as they were written.
        Some(_) if old.kind == new.kind || super::wire_lint::is_same_type(&old.kind, &new.kind, |_, _| false) => {
            return None;
        }
        _ if old.kind != new.kind && interrupted.contains(&path) => {
            format!("a removed field of this name had the type {}; take a new name", old.kind)
        }
        _ => return None,
    };
    Some(LintRule::NameReused.at(path, message))
}

fn renames(old: &Outline, new: &Outline) -> Vec<Lint> {
    let lint = |one: pairing::Rename<'_>| {
        let path = one.field.map_or_else(|| one.owner.head.name.clone(), |field| one.owner.path_of(field));
        let name = one.old_name;
        LintRule::RenameWithoutAlias.at(path, format!("it seems to replace {name}; add \"aliases\": [\"{name}\"]"))
    };
    let all = pairing::renames(old, new, |field| &field.kind);
    all.into_iter().filter(|one| one.likeness != pairing::Likeness::PartOfName).map(lint).collect()
}

fn missing_defaults(record: &TypeOutline) -> impl Iterator<Item = Lint> {
    const MESSAGE: &str = "without a default, removing the field later breaks its readers; add one";
    let fields = record.fields.iter().filter(|field| !field.attributes.contains_key("default"));
    fields.map(|field| LintRule::NoDefault.at(record.path_of(field), MESSAGE.to_owned()))
}
