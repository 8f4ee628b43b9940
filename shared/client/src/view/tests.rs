//! Table-driven tests of how the responses of different registries are interpreted, and of which encryption rules
//! clients run.

use super::{Absence, ConfigChange, EncryptionChange, Obstacle, Rules, ScopeConfig, find_in_force};
use crate::Transport;
use crate::calls::{self, Setting};
use crate::fake_registry_test::{DENIED, NO_ROUTE, NOT_FOUND, fake_registry};
use registrar_model::{EnableAt, Level, Subject};
use serde_json::{Value, json};

/// Returns an ENCRYPT rule named `pii` for the tag PII, with the members of `changes` in place of its own.
fn rule(changes: &Value) -> Value {
    let mut rule = json!({"name": "pii", "type": "ENCRYPT", "tags": ["PII"]});
    for (name, value) in changes.as_object().unwrap() {
        rule[name] = value.clone();
    }
    rule
}

fn with_rule(changes: &Value) -> Value {
    json!({"domainRules": [rule(changes)]})
}

fn rules(rule_set: &Value) -> Rules {
    Rules::from_json(&json!({"ruleSet": rule_set})).unwrap()
}

#[tokio::test]
async fn an_error_and_its_response_stand_for_the_same_absence() {
    let cases = [
        (NOT_FOUND, Some(Absence::NotFound)),
        (NO_ROUTE, Some(Absence::NoRoute)),
        ((405, "Method Not Allowed"), Some(Absence::NoRoute)),
        (DENIED, Some(Absence::Denied)),
        ((401, "Unauthorized"), Some(Absence::Denied)),
        ((503, "Service Unavailable"), None),
    ];
    for (response, expected) in cases {
        let registry = fake_registry(&[("/config/s", response)]);
        let call = calls::setting(Setting::Config, "s");
        assert_eq!(Absence::of_response(&registry.respond(&call).await.unwrap()), expected, "{response:?}");
        assert_eq!(Absence::of_error(&registry.call(call).await.unwrap_err()), expected, "{response:?}");
    }
}

#[tokio::test]
async fn the_top_level_stands_in_only_for_a_configuration_that_is_not_found() {
    let cases = [
        ((200, r#"{"compatibilityLevel": "NONE"}"#), Some(Level::None), Some(true)),
        (NOT_FOUND, Some(Level::Full), Some(false)),
        (NO_ROUTE, None, Some(false)),
        (DENIED, None, None),
    ];
    for (response, level, is_shown) in cases {
        let top_level = (200, r#"{"compatibility": "FULL"}"#);
        let registry = fake_registry(&[("/config/s?defaultToGlobal=true", response), ("/config", top_level)]);

        let config = ScopeConfig::read(&registry, "s").await;
        assert_eq!(config.ok().and_then(|config| config.checks().level), level, "{response:?}");
        let found = find_in_force(&registry, Setting::Config, &Subject::parse("s")).await;
        assert_eq!(found.ok().map(|found| found.is_some()), is_shown, "{response:?}");
    }
}

#[test]
fn each_obstacle_keeps_clients_from_running_a_rule() {
    let plain_rule = rule(&json!({}));
    let former = |changes: Value| json!({"domainRules": [rule(&changes), plain_rule]});
    let cases = [
        (with_rule(&json!({"type": "encrypt", "mode": "WRITE", "disabled": "false"})), None),
        (json!({"domainRules": [plain_rule], "enableAt": "CLIENT"}), None),
        (json!({"encodingRules": [rule(&json!({"type": "ENCRYPT_PAYLOAD"}))]}), None),
        (former(json!({"name": "old"})), None),
        (former(json!({"name": "old", "disabled": true, "tags": ["OTHER"]})), None),
        (former(json!({"name": "old", "disabled": true})), Some(Obstacle::AfterDisabled("old"))),
        (with_rule(&json!({"disabled": "true"})), Some(Obstacle::Disabled)),
        (with_rule(&json!({"mode": "READ"})), Some(Obstacle::NotOnWrite)),
        (with_rule(&json!({"kind": "CONDITION"})), Some(Obstacle::Condition)),
        (with_rule(&json!({"type": "ENCRYPTION"})), Some(Obstacle::UnknownType)),
        (with_rule(&json!({"type": "ENCRYPT_PAYLOAD"})), Some(Obstacle::WrongList("encodingRules"))),
        (json!({"encodingRules": [plain_rule]}), Some(Obstacle::WrongList("domainRules"))),
        (json!({"domainRules": [plain_rule], "enableAt": "GATEWAY"}), Some(Obstacle::EnabledAt(EnableAt::Gateway))),
    ];
    for (rule_set, expected) in cases {
        assert_eq!(rules(&rule_set).encryption_rules().last().unwrap().obstacle, expected, "{rule_set}");
    }
}

#[test]
fn a_change_of_rules_ends_narrows_or_widens_encryption() {
    let pii = with_rule(&json!({}));
    let both = with_rule(&json!({"tags": ["HEALTH", "PII"]}));
    let untagged = with_rule(&json!({"tags": []}));
    let at_gateway = json!({"domainRules": [rule(&json!({}))], "enableAt": "GATEWAY"});
    let split = json!({"domainRules": [rule(&json!({})), rule(&json!({"name": "health", "tags": ["HEALTH"]}))]});
    let disabled = with_rule(&json!({"disabled": true}));
    let cases = [
        (&pii, &pii, "", "", false),
        (&pii, &both, "", "", true),
        (&pii, &untagged, "", "", true),
        (&both, &split, "", "", false),
        (&both, &pii, "", "the tag HEALTH", false),
        (&untagged, &pii, "", "fields without tags", false),
        (&pii, &at_gateway, "pii", "", false),
        (&at_gateway, &at_gateway, "", "", false),
        (&at_gateway, &Value::Null, "pii", "", false),
        (&disabled, &Value::Null, "", "", false),
    ];
    for (before, after, ended, lost, is_wider) in cases {
        let change = EncryptionChange::between(&rules(before), &rules(after));
        let found = (change.ended_rules.concat(), change.lost_selections.concat(), change.is_wider);
        assert_eq!(found, (ended.to_owned(), lost.to_owned(), is_wider), "{before} to {after}");
    }
}

#[test]
fn only_a_subject_with_another_form_of_an_edited_default_keeps_the_old_rule() {
    let old_rules = with_rule(&json!({}));
    let new_rules = with_rule(&json!({"tags": ["HEALTH", "PII"]}));
    let latest = [("old", &old_rules), ("new", &new_rules), ("other", &with_rule(&json!({"name": "other"})))]
        .map(|(name, rule_set)| (Subject::parse(name), rules(rule_set)));
    let old_config = ScopeConfig::of(&json!({"defaultRuleSet": old_rules}));
    let change_to = |json: Value| ConfigChange::new(&old_config, json.into()).unwrap();

    let edit = change_to(json!({"defaultRuleSet": new_rules}));
    let kept = edit.kept_rules(&latest).unwrap();
    assert_eq!(kept.subjects, [&latest[0].0]);
    assert_eq!(kept.curing_override, new_rules);

    assert!(change_to(json!({"defaultRuleSet": old_rules})).kept_rules(&latest).is_none());
    assert!(
        change_to(json!({"defaultRuleSet": new_rules, "overrideRuleSet": new_rules})).kept_rules(&latest).is_none()
    );
}

#[test]
fn a_first_default_rule_names_only_the_subjects_whose_own_rule_encrypts_less() {
    let latest = [
        ("narrower", json!({"tags": ["HEALTH"]})),
        ("wider", json!({"tags": ["HEALTH", "PII"]})),
        ("own-kek", json!({"params": {"encrypt.kek.name": "own"}})),
    ]
    .map(|(name, changes)| (Subject::parse(name), rules(&with_rule(&changes))));
    let new_config = ScopeConfig::of(&json!({"defaultRuleSet": with_rule(&json!({}))}));
    let change = ConfigChange::new(&ScopeConfig::default(), new_config).unwrap();

    assert_eq!(change.kept_rules(&latest).unwrap().subjects, [&latest[0].0]);
}
