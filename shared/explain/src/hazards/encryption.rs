//! Finds the fields that one version encrypts and the next one writes as plain text.

use super::contract::{Contract, rule_name, rule_tags};
use super::coverage::{can_encrypt, encrypts, selects};
use super::hazard::{Hazard, HazardKind};
use super::tagged_fields::{TaggedFields, simple_name};
use registrar_formats::SchemaError;
use registrar_formats::field_graph::{FieldGraph, FieldNode};
use registrar_model::{Rule, SchemaType};
use std::collections::{BTreeMap, HashMap, HashSet};

/// The rule that encrypts a field, by the field's full name.
type EncryptedFields<'a> = BTreeMap<&'a str, &'a Rule>;

pub(super) fn check(old: &TaggedFields<'_>, new: &TaggedFields<'_>) -> Vec<Hazard> {
    let was_encrypted = encrypted_fields(old);
    if was_encrypted.is_empty() {
        return Vec::new();
    }

    let stops_in_clients = old.contract.runs_in_clients() && !new.contract.runs_in_clients();
    let is_encrypted = if stops_in_clients { EncryptedFields::new() } else { encrypted_fields(new) };
    let mut hazards = Vec::new();
    let pairs = pair_fields(&old.graph, &new.graph);
    for &(before, after) in &pairs {
        let Some(rule) = was_encrypted.get(before.full_name.as_str()) else { continue };
        if is_encrypted.contains_key(after.full_name.as_str()) {
            continue;
        }

        let formerly =
            if before.full_name == after.full_name { String::new() } else { format!(" as {}", before.full_name) };
        let message = format!(
            "{} was encrypted{formerly} by the rule {}, and producers would now write it as plain text; {}.",
            after.full_name,
            rule_name(rule),
            if stops_in_clients { "enable the rules in clients again".to_owned() } else { remedy(new, after, rule) }
        );
        hazards.push(Hazard::of_field(HazardKind::EncryptionEnds, after, message));
    }

    if !new.contract.active_rules().any(|rule| encrypts(rule, "ENCRYPT_PAYLOAD")) {
        hazards.extend(check_undeclared(&old.graph, &new.graph, &was_encrypted));
        hazards.extend(check_removed_numbers(&old.graph, &pairs, &was_encrypted));
    }

    let unions = pairs.iter().map(|(before, after)| (&before.types, &after.types));
    // The roots of Protobuf are no union, since a producer names its message.
    let is_avro = new.contract.schema.schema_type() == SchemaType::Avro;
    for (before, after) in unions.chain(is_avro.then_some((&old.graph.roots, &new.graph.roots))) {
        let already_shadowing = shadowing_fields(&old.graph, before, &was_encrypted);
        for (name, (plain, hidden)) in shadowing_fields(&new.graph, after, &is_encrypted) {
            if !already_shadowing.contains_key(name)
                && !was_encrypted.contains_key(name)
                && was_encrypted.contains_key(hidden)
            {
                let message = format!(
                    "{name} comes before the encrypted {hidden} in a union, so producers that choose a branch by its fields, as \
                     Python's does, can write the value as plain text; tag it too, or put its record last."
                );
                hazards.push(Hazard::of_field(HazardKind::EncryptionAtRisk, plain, message));
            }
        }
    }

    hazards
}

/// Returns the full names of the fields that `new` encrypts and `old` does not.
pub(super) fn newly_encrypted(old: Option<Contract<'_>>, new: Contract<'_>) -> Result<Vec<String>, SchemaError> {
    let new = TaggedFields::build(new)?;
    let mut fields = encryptable_fields(&new);
    if let Some(old) = old.filter(|old| old.runs_in_clients()) {
        let old = TaggedFields::build(old)?;
        let was_encrypted = encryptable_fields(&old);
        for (before, after) in pair_fields(&old.graph, &new.graph) {
            if was_encrypted.contains_key(before.full_name.as_str()) {
                fields.remove(after.full_name.as_str());
            }
        }
    }
    Ok(fields.into_keys().map(str::to_owned).collect())
}

/// Returns, by full name, each plain field of a union's record that has an encrypted namesake in a later one, with that
/// namesake.
fn shadowing_fields<'a>(
    graph: &'a FieldGraph,
    branches: &[String],
    encrypted: &EncryptedFields<'_>,
) -> BTreeMap<&'a str, (&'a FieldNode, &'a str)> {
    let mut shadowing = BTreeMap::new();
    if branches.len() < 2 {
        return shadowing;
    }
    let mut later = HashMap::new();
    for field in branches.iter().rev().filter_map(|name| graph.records.get(name)).flat_map(|record| &record.fields) {
        if encrypted.contains_key(field.full_name.as_str()) {
            later.insert(&field.name, field.full_name.as_str());
        } else if let Some(&hidden) = later.get(&field.name) {
            shadowing.insert(field.full_name.as_str(), (field, hidden));
        }
    }
    shadowing
}

/// A JSON property that leaves `properties` is no longer encrypted, although records may still have it. That holds
/// for a closed object too, because the clients for Go and Node do not validate by default.
fn check_undeclared(old: &FieldGraph, new: &FieldGraph, was_encrypted: &EncryptedFields<'_>) -> Vec<Hazard> {
    let mut hazards = Vec::new();
    for (path, before) in &old.objects {
        let Some(after) = new.objects.get(path) else { continue };
        for name in before.declared.difference(&after.declared) {
            let property = format!("{path}.{name}");
            let inner = format!("{property}.");
            let within = was_encrypted.range(inner.as_str()..).take_while(|(field, _)| field.starts_with(&inner));
            for (&field, rule) in was_encrypted.get_key_value(property.as_str()).into_iter().chain(within) {
                let is_described = after.describes(name);
                let (kind, producers) = if after.required.contains(name) || (is_described && !before.describes(name)) {
                    (HazardKind::EncryptionEnds, "producers")
                } else {
                    (HazardKind::EncryptionAtRisk, "producers that still send it")
                };
                let message = format!(
                    "{field} was encrypted by the rule {}, and {producers} would now write it as plain text; keep {name} under \
                     \"properties\".",
                    rule_name(rule)
                );
                hazards.push(Hazard { name: field.to_owned(), ..Hazard::of_schema(kind, message) });
            }
        }
    }
    hazards
}

/// A Protobuf producer writes all fields of its own class, and encrypts only those whose numbers the latest version
/// has.
fn check_removed_numbers(
    old: &FieldGraph,
    pairs: &[(&FieldNode, &FieldNode)],
    was_encrypted: &EncryptedFields<'_>,
) -> Vec<Hazard> {
    let with_same_number = pairs.iter().filter(|(before, after)| before.number == after.number);
    let kept: HashSet<_> = with_same_number.map(|(before, _)| &before.full_name).collect();

    let mut hazards = Vec::new();
    let mut seen = HashSet::new();
    for removed in old.fields().filter(|field| field.number.is_some() && !kept.contains(&field.full_name)) {
        // The fields of a message go with the field that holds it.
        let mut unread = vec![removed];
        while let Some(field) = unread.pop() {
            if !seen.insert(&field.full_name) {
                continue;
            }
            unread.extend(field.types.iter().filter_map(|name| old.records.get(name)).flat_map(|held| &held.fields));

            let Some(rule) = was_encrypted.get(field.full_name.as_str()) else { continue };
            let message = format!(
                "{} was encrypted by the rule {}, and producers that still send it would now write it as plain text; keep \
                 {} until no producer sets it.",
                field.full_name,
                rule_name(rule),
                removed.full_name
            );
            let name = field.full_name.clone();
            hazards.push(Hazard { name, ..Hazard::of_schema(HazardKind::EncryptionAtRisk, message) });
        }
    }
    hazards
}

pub(super) fn check_returned(
    older: &[Contract<'_>],
    latest: Contract<'_>,
    new: Contract<'_>,
) -> Result<Vec<Hazard>, SchemaError> {
    let latest = TaggedFields::build(latest)?;
    let new = TaggedFields::build(new)?;
    let mut settled: HashSet<_> = encrypted_fields(&new).into_keys().map(str::to_owned).collect();
    settled.extend(pair_fields(&latest.graph, &new.graph).into_iter().map(|(_, after)| after.full_name.clone()));
    let mut hazards = Vec::new();
    // Only the last version that had a field counts.
    for &old in older.iter().rev() {
        let old = TaggedFields::build(old)?;
        let was_encrypted = encrypted_fields(&old);
        for (before, after) in pair_fields(&old.graph, &new.graph) {
            if settled.insert(after.full_name.clone())
                && let Some(rule) = was_encrypted.get(before.full_name.as_str())
            {
                let message = format!(
                    "{} was tagged for the rule {} before it was removed, and returns as plain text; {}.",
                    after.full_name,
                    rule_name(rule),
                    remedy(&new, after, rule)
                );
                hazards.push(Hazard::of_field(HazardKind::EncryptionAtRisk, after, message));
            }
        }
    }
    Ok(hazards)
}

fn remedy(new: &TaggedFields<'_>, field: &FieldNode, old_rule: &Rule) -> String {
    let rule = new.contract.active_rules().find(|rule| rule.name == old_rule.name && encrypts(rule, "ENCRYPT"));
    let Some(rule) = rule else { return "keep that rule, enabled and in the mode WRITEREAD".to_owned() };
    match rule_tags(rule).next() {
        Some(tag) if !new.is_selected(field, rule) => format!("give the field the tag {tag}"),
        _ => "keep the type of the field".to_owned(),
    }
}

fn encrypted_fields<'a>(fields: &'a TaggedFields<'_>) -> EncryptedFields<'a> {
    fields_with_rule(fields, |field, rule| selects(fields, field, rule))
}

/// Leaves out the fields that a rule selects in vain, because of their type.
fn encryptable_fields<'a>(fields: &'a TaggedFields<'_>) -> EncryptedFields<'a> {
    fields_with_rule(fields, |field, rule| selects(fields, field, rule) && can_encrypt(field, rule))
}

fn fields_with_rule<'a>(fields: &'a TaggedFields<'_>, fits: impl Fn(&FieldNode, &Rule) -> bool) -> EncryptedFields<'a> {
    let rule_of = |field| fields.contract.active_rules().find(|rule| fits(field, rule));
    fields.graph.fields().filter_map(|field| Some((field.full_name.as_str(), rule_of(field)?))).collect()
}

/// What makes a new field the successor of an old one.
#[derive(PartialEq, Eq, Hash)]
enum FieldKey<'a> {
    Name(&'a str),
    Number(i32),
}

/// Returns each field that stays, old and new. Records are a pair if they have one name, or if a pair of fields leads
/// to them.
pub(super) fn pair_fields<'a>(old: &'a FieldGraph, new: &'a FieldGraph) -> Vec<(&'a FieldNode, &'a FieldNode)> {
    let mut records: Vec<_> = old.records.keys().rev().map(|name| (name, name)).collect();
    records.extend(pair_types(&old.roots, &new.roots, new));

    let mut seen = HashSet::new();
    let mut pairs = Vec::new();
    while let Some((old_name, new_name)) = records.pop() {
        let (Some(old_record), Some(new_record)) = (old.records.get(old_name), new.records.get(new_name)) else {
            continue;
        };
        if !seen.insert((old_name, new_name)) {
            continue;
        }

        let mut old_fields = HashMap::new();
        for field in &old_record.fields {
            old_fields.insert(FieldKey::Name(&field.name), field);
            old_fields.extend(field.number.map(|number| (FieldKey::Number(number), field)));
        }

        for after in &new_record.fields {
            let names = std::iter::once(&after.name).chain(&after.aliases).map(|name| FieldKey::Name(name));
            for before in names.chain(after.number.map(FieldKey::Number)).filter_map(|key| old_fields.get(&key)) {
                pairs.push((*before, after));
                records.extend(pair_types(&before.types, &after.types, new));
            }
        }
    }
    pairs
}

/// Pairs the types that have changed their names. Avro ignores a namespace, so only the last part counts.
fn pair_types<'a>(old: &'a [String], new: &'a [String], new_graph: &FieldGraph) -> Vec<(&'a String, &'a String)> {
    let removed: Vec<_> = old.iter().filter(|name| !new.contains(name)).collect();
    let added: Vec<_> = new.iter().filter(|name| !old.contains(name)).collect();
    if let ([before], [after]) = (&removed[..], &added[..]) {
        return vec![(*before, *after)];
    }
    let continues = |before: &str, after: &String| {
        let aliases = new_graph.records.get(after).into_iter().flat_map(|record| &record.aliases);
        aliases.chain([after]).any(|name| simple_name(name) == simple_name(before))
    };
    removed
        .into_iter()
        .filter_map(|before| Some((before, *added.iter().find(|after| continues(before, after))?)))
        .collect()
}
