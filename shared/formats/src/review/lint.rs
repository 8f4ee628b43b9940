//! Mistakes that a compatibility check lets through.

use std::collections::{BTreeMap, HashSet};

use registrar_model::SchemaType;

use super::lint_rule::{Lint, LintRule};
use super::{pairing, resolved_outline};
use crate::declared_type::TypeCategory;
use crate::outline::{Declaration, Outline, TypeOutline};
use crate::{Schema, SchemaError};

/// Returns what `new` does wrong, alone or after `history`, whose oldest version is first.
pub fn lint(history: &[Outline], new: &Outline) -> Vec<Lint> {
    let mut found = Vec::new();
    // The paths of the fields of `new` that a later version than `old` lacks.
    let mut interrupted = HashSet::new();
    for (index, old) in history.iter().enumerate().rev().filter(|(_, old)| old.schema_type == new.schema_type) {
        let mut lints = Vec::new();
        let types = pairing::types(old, new);
        // An `extend` block cannot reserve numbers.
        for (before, after) in types.kept.into_iter().filter(|(_, after)| after.category() != TypeCategory::Extend) {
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
    found.extend(new.types.iter().filter(|one| one.category() == TypeCategory::Record).flat_map(missing_defaults));
    let mut seen = HashSet::new();
    found.retain(|lint| seen.insert((lint.path.clone(), lint.message.clone())));
    found
}

/// As [`lint`], without the findings against earlier versions that the latest version has too.
#[doc(hidden)]
pub fn introduced_lints(history: &[Outline], new: &Outline) -> Vec<Lint> {
    let mut lints = lint(history, new);
    let Some((latest, older)) = history.split_last() else { return lints };
    let is_against_older = |lint: &Lint| lint.earlier.is_some_and(|index| index < older.len());
    if lints.iter().any(is_against_older) {
        let known: HashSet<_> = lint(older, latest).into_iter().map(|lint| (lint.path, lint.message)).collect();
        lints.retain(|lint| !is_against_older(lint) || !known.contains(&(lint.path.clone(), lint.message.clone())));
    }
    lints
}

/// As [`lint`], for parsed schemas. A Protobuf type is also compared if it has moved into or out of an import. If there is an earlier
/// version, a record that it lacks needs no defaults.
#[doc(hidden)]
pub fn lint_schemas(earlier: &[Schema], new: &Schema) -> Result<Vec<Lint>, SchemaError> {
    let mut history = earlier.iter().map(resolved_outline).collect::<Result<Vec<_>, _>>()?;
    let mut outline = resolved_outline(new)?;
    if let Some(latest) = history.last() {
        add_moved_types(&mut outline, new, latest)?;
    }
    for (old_outline, old) in history.iter_mut().zip(earlier) {
        add_moved_types(old_outline, old, &outline)?;
    }
    let mut lints = lint(&history, &outline);
    if let Some(latest) = history.last() {
        let new_types = pairing::types(latest, &outline).added;
        let exempt: HashSet<_> = new_types.into_iter().flat_map(missing_defaults).map(|lint| lint.path).collect();
        lints.retain(|lint| lint.rule != LintRule::NoDefault || !exempt.contains(&lint.path));
    }
    Ok(lints)
}

/// Adds to the outline of `schema` the types that it imports, and that the `other` version defines itself.
fn add_moved_types(outline: &mut Outline, schema: &Schema, other: &Outline) -> Result<(), SchemaError> {
    let Schema::Protobuf(file) = schema else { return Ok(()) };
    let missing: HashSet<_> =
        pairing::types(other, outline).removed.iter().map(|missing| missing.head.name.clone()).collect();
    if missing.is_empty() {
        return Ok(());
    }
    let prefix = other.namespace.as_ref().map(|package| format!("{package}.")).unwrap_or_default();
    let full_names: Vec<_> = missing.iter().map(|name| format!("{prefix}{name}")).collect();
    for import in file.imports_defining(&full_names) {
        let imported = resolved_outline(&Schema::Protobuf(import))?;
        outline.types.extend(imported.types.into_iter().filter(|moved| missing.contains(&moved.head.name)));
    }
    Ok(())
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
        Some(_) if old.cardinality() == new.cardinality() && old.has_type_of(new, |_, _| false) => {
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
    all.into_iter().filter(|one| one.likeness != pairing::RenameScore::PartOfName).map(lint).collect()
}

fn missing_defaults(record: &TypeOutline) -> impl Iterator<Item = Lint> {
    const MESSAGE: &str = "without a default, removing the field later breaks its readers; add one";
    let fields = record.fields.iter().filter(|field| !field.attributes.contains_key("default"));
    fields.map(|field| LintRule::NoDefault.at(record.path_of(field), MESSAGE.to_owned()))
}
