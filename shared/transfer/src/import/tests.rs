//! Tests of planning an import: the names on the target, the writes and the conflicts.

use super::journal::Journal;
use super::mapping::Mapping;
use super::preflight::{ExistingSubjects, ImportPlan, Preflight};
use crate::inventory::{Inventory, LEVEL, SettingKind};
use crate::soundness;
use crate::version::VersionKey;
use registrar_model::{ContextName, Subject};
use serde_json::json;

/// Reads entries such as `a 1 #7 int >b deleted`: subject, version, id, text, and then references and marks.
/// `a mode IMPORT` and `a level FULL` are settings.
fn inventory(entries: &str) -> Inventory {
    let mut inventory = Inventory::default();
    for entry in entries.split_terminator("; ") {
        let words: Vec<_> = entry.split(' ').collect();
        let subject = Subject::parse(words[0]);
        match words[1] {
            "mode" => inventory.set(SettingKind::Mode, subject, json!(words[2])).unwrap(),
            "level" => inventory.set(SettingKind::Config, subject, json!({ LEVEL: words[2] })).unwrap(),
            "alias" => inventory.set(SettingKind::Config, subject, json!({ "alias": words[2] })).unwrap(),
            number => {
                let targets = words.iter().filter_map(|word| word.strip_prefix('>'));
                let version = json!({
                    "id": words[2][1..].parse::<u32>().unwrap(),
                    "schema": json!(words[3]).to_string(),
                    "references": targets.map(|name| json!({"name": "R", "subject": name, "version": 1})).collect::<Vec<_>>(),
                    "deleted": words.contains(&"deleted"),
                    "state": if words.contains(&"disabled") { "DISABLED" } else { "ENABLED" },
                });
                inventory.insert(
                    VersionKey::new(&subject, number.parse().unwrap()),
                    serde_json::from_value(version).unwrap(),
                );
            }
        }
    }
    inventory
}

fn plan(source: &str, target: &str) -> ImportPlan {
    let source = &inventory(source);
    let preflight = Preflight {
        evidence: &super::evidence::DeleteEvidence::default(),
        source,
        target: &inventory(target),
        mapping: &Mapping::default(),
        journal: &mut Journal::default(),
        copies_permanent_deletes: false,
        existing: ExistingSubjects::Extend,
        can_undelete: true,
    };
    preflight.plan(&soundness::check(source))
}

fn summary(plan: &ImportPlan) -> String {
    let mut steps = Vec::new();
    for (verb, keys) in [("write", &plan.writes), ("state", &plan.states), ("delete", &plan.soft_deletes)] {
        steps.extend(keys.iter().map(|key| format!("{verb} {} {}", key.subject, key.number)));
    }
    steps.extend(plan.settings.iter().map(|(_, scope)| format!("configure {scope}")));
    steps.extend(plan.conflicts.iter().map(|conflict| format!("{} conflict in {}", conflict.kind, conflict.subject)));
    steps.join("; ")
}

#[test]
fn the_plan_writes_what_is_missing_and_nothing_that_is_in_conflict() {
    for (source, target, expected, is_blocked) in [
        ("a 1 #1 int", "", "write a 1", false),
        ("a 1 #1 int", "a 1 #1 int; b 1 #2 long", "", false),
        ("a 1 #1 int", ":.c:b 1 #1 long", "write a 1", false),
        ("a 1 #1 int deleted; a 2 #2 long disabled", "", "write a 1; write a 2; state a 2; delete a 1", false),
        ("a 1 #1 int; a level FULL", "", "write a 1; configure a", false),
        ("a 1 #1 int; a 2 #2 long", "a 1 #1 int; a mode IMPORT", "write a 2", false),
        ("a 1 #1 int; a 2 #2 long", "a 1 #1 int", "write a 2", false),
        ("a 1 #1 int; a 2 #2 long deleted", "a 1 #1 int", "write a 2; delete a 2", false),
        ("a 1 #1 int; a 2 #2 long", "a 2 #2 long", "mode conflict in a", true),
        ("a 1 #1 int deleted; a 2 #2 long", "a 1 #1 int", "mode conflict in a", true),
        ("a 1 #1 int deleted; a 2 #1 int", "a 1 #1 int deleted", "mode conflict in a", true),
        ("a 1 #1 int", "a 1 #1 int disabled", "mode conflict in a", true),
        ("a 1 #1 int", "a 1 #2 int", "version conflict in a", true),
        ("a 1 #1 int", "a 1 #1 int deleted", "version conflict in a", true),
        ("a 1 #1 int", "a 1 #1 int; a 2 #2 long", "version conflict in a", true),
        ("a 1 #1 int; a level FULL", "a 1 #1 int; a level NONE", "config conflict in a", true),
        ("a 1 #1 int; b 1 #2 R >a", "c 1 #1 long", "id conflict in a; reference conflict in b", true),
        ("a 1 #1 int; b 1 #1 long", "", "write a 1; id conflict in b", true),
        (":.c: 1 #1 int", "", "name conflict in :.c:", true),
        ("a 1 #1 R >gone; b 1 #2 int", "", "write b 1; reference conflict in a", false),
        ("a 1 #1 R >b; b 1 #2 R >a", "", "reference conflict in a; reference conflict in b", false),
    ] {
        let plan = plan(source, target);
        assert_eq!((summary(&plan).as_str(), plan.is_blocked()), (expected, is_blocked), "{source} into {target}");
    }
}

/// Builds a mapping from rules that are separated by spaces: `-skipped`, `old=new` and `.old=.new`.
fn mapping(rules: &str) -> Mapping {
    let mut mapping = Mapping::default();
    let pattern = |text| Mapping::pattern(text).unwrap();
    let context = |text| ContextName::parse(text).unwrap();
    for rule in rules.split(' ') {
        match rule.split_once('=') {
            None => mapping.skip.push(pattern(&rule[1..])),
            Some((old, new)) if old.starts_with('.') => mapping.map_context.push((context(old), context(new))),
            Some((old, new)) => mapping.rename.push((pattern(old), pattern(new))),
        }
    }
    mapping
}

#[test]
fn references_aliases_and_settings_follow_the_new_names() {
    for (rules, source, expected) in [
        ("a=b", "a 1 #1 int; ab 1 #2 R >a", "b 1 #1 int; ab 1 #2 R >b"),
        ("a*=x* ab=y", "ab 1 #1 int; ab level FULL", "xb 1 #1 int; xb level FULL"),
        ("*=new-*", "a 1 #1 int; :.c:a 1 #1 int", "new-a 1 #1 int; :.c:a 1 #1 int"),
        ("a=b .=.in", "a 1 #1 int; n alias a", ":.in:b 1 #1 int; :.in:n alias b"),
        (".=.in", "a 1 #1 int; b 1 #2 R >a", ":.in:a 1 #1 int; :.in:b 1 #2 R >a"),
        ("a=:.x:a", "a 1 #1 int; b 1 #2 R >a", ":.x:a 1 #1 int; b 1 #2 R >:.x:a"),
        ("-a*", "ab 1 #1 int; ab level FULL; b 1 #2 long", "b 1 #2 long"),
    ] {
        let mapped = mapping(rules).apply(inventory(source)).unwrap();
        let expected = inventory(expected);
        assert_eq!((mapped.versions, mapped.settings), (expected.versions, expected.settings), "{rules}");
    }
}

#[test]
fn a_mapping_that_would_lose_something_is_refused() {
    for (rules, expected) in [
        ("-a", "which is skipped"),
        ("b=a", "would both be named a"),
        ("b=:.x:b", "default context"),
        ("c=a", "from two scopes"),
    ] {
        let error = mapping(rules).apply(inventory("a 1 #1 int; b 1 #2 R >a; a level FULL; c level NONE")).unwrap_err();
        assert!(error.contains(expected), "{rules}: {error}");
    }
}
