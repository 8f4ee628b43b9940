//! Finds the fields that one version encrypts and the next one writes as plain text.

use super::contract::{has_type, rule_name, rule_tags};
use super::hazard::{Hazard, HazardKind};
use super::tagged_fields::{TaggedFields, simple_name};
use registrar_formats::field_graph::{FieldGraph, FieldNode};
use registrar_model::{Rule, RuleKind, RuleMode};
use std::collections::{HashMap, HashSet};

pub(super) fn check(old: &TaggedFields<'_>, new: &TaggedFields<'_>) -> Vec<Hazard> {
    let was_encrypted = encrypted_fields(old);
    if was_encrypted.is_empty() {
        return Vec::new();
    }
    let leaves_clients = old.contract.runs_in_clients() && !new.contract.runs_in_clients();
    let is_encrypted = if leaves_clients { HashMap::new() } else { encrypted_fields(new) };
    let mut hazards = Vec::new();
    for (before, after) in pair_fields(&old.graph, &new.graph) {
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
            if leaves_clients { "enable the rules in clients again".to_owned() } else { remedy(new, after, rule) }
        );
        hazards.push(Hazard::of_field(HazardKind::EncryptionEnds, after, message));
    }
    hazards
}

fn remedy(new: &TaggedFields<'_>, field: &FieldNode, old_rule: &Rule) -> String {
    let rule = new.contract.active_rules().find(|rule| rule.name == old_rule.name && encrypts(rule, "ENCRYPT"));
    let Some(rule) = rule else { return "keep that rule, enabled and in the mode WRITEREAD".to_owned() };
    match rule_tags(rule).next() {
        Some(tag) if !new.is_selected(field, rule) => format!("give the field the tag {tag}"),
        _ => "keep the type of the field".to_owned(),
    }
}

fn encrypts(rule: &Rule, rule_type: &str) -> bool {
    has_type(rule, rule_type)
        && rule.kind == RuleKind::Transform
        && matches!(rule.mode, RuleMode::Write | RuleMode::WriteRead)
}

/// Returns the rule that encrypts a field, by the field's full name.
fn encrypted_fields<'a>(fields: &'a TaggedFields<'_>) -> HashMap<&'a str, &'a Rule> {
    let rule_of = |field: &FieldNode| {
        fields.contract.active_rules().find(|rule| {
            encrypts(rule, "ENCRYPT_PAYLOAD")
                || (encrypts(rule, "ENCRYPT") && fields.graph.has_scalar(field) && fields.is_selected(field, rule))
        })
    };
    fields.graph.fields().filter_map(|field| Some((field.full_name.as_str(), rule_of(field)?))).collect()
}

/// What makes a new field the successor of an old one.
#[derive(PartialEq, Eq, Hash)]
enum FieldKey<'a> {
    Name(&'a str),
    Number(i32),
}

/// Returns each field that stays, old and new. Records are a pair if they have one name, or if a pair of fields leads to them.
fn pair_fields<'a>(old: &'a FieldGraph, new: &'a FieldGraph) -> Vec<(&'a FieldNode, &'a FieldNode)> {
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
