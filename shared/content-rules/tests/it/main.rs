//! Rules over schemas, without a registry. `tests/conformance/cases/content_rules.json` has each type in each language.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod hostile;
mod json_schema;
mod view;

use registrar_content_rules::{ReviewedChange, RuleInput, evaluate, verify};
use registrar_formats::{DEFAULT_STEPS, Strictness, parse};
use registrar_model::{ContentRule, ContentRuleName, ContentRuleType, SchemaContent, SchemaType, Subject};
use serde_json::{Value, json};

fn rule(rule_type: ContentRuleType, config: &Value) -> ContentRule {
    ContentRule::new(ContentRuleName::parse("r").unwrap(), rule_type, config.to_string())
}

fn cel(expression: &str) -> ContentRule {
    rule(ContentRuleType::Cel, &json!({ "expression": expression }))
}

/// Returns the violations of valid rules.
fn found_within(steps: u64, rules: &[ContentRule], schema_type: SchemaType, text: &str) -> Vec<String> {
    for rule in rules {
        assert_eq!(verify(rule), Ok(()), "{}", rule.config);
    }
    let schema = parse(schema_type, text, &[], Strictness::Existing).unwrap();
    let text = schema.text().to_owned();
    let content = SchemaContent { schema_type, text, references: Vec::new(), metadata: None, rule_set: None };
    let trial = RuleInput {
        owner: None,
        is_first_version: false,
        subject: &Subject::parse(":.c:s"),
        content: &content,
        schema: &schema,
        change: &ReviewedChange::default(),
        is_forced: false,
    };
    evaluate(rules, trial, steps).violations.iter().map(ToString::to_string).collect()
}

fn found(rule: ContentRule, schema_type: SchemaType, text: &str) -> Vec<String> {
    found_within(DEFAULT_STEPS, &[rule], schema_type, text)
}

#[test]
fn every_preset_is_a_valid_rule() {
    for preset in registrar_content_rules::PRESETS {
        assert_eq!(verify(&preset.rule().unwrap()), Ok(()), "{}", preset.name);
    }
}
