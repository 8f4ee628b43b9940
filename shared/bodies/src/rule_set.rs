//! Reads the `ruleSet` of a request body (rest-api.md §3.6).

use crate::read::{BodyError, Members, boolean, constant, list, map, set, string};
use registrar_api as api;
use registrar_formats::json_text::{JsonKind, Value};
use registrar_model::{EnableAt, Rule, RuleKind, RuleMode, RuleSet};

/// Reads a rule set from a request body. A list of rules that is absent or `null` is empty.
pub fn read(value: Value<'_>) -> Result<Option<RuleSet>, BodyError> {
    let members = Members::like::<api::RuleSet<'_>>(value)?;
    let rules = |name| Ok(members.get(name, |value| list(value, rule))?.unwrap_or_default());
    Ok(Some(RuleSet {
        migration_rules: rules("migrationRules")?,
        domain_rules: rules("domainRules")?,
        encoding_rules: rules("encodingRules")?,
        enable_at: members.get("enableAt", |value| constant(value, "EnableAt", EnableAt::ALL, EnableAt::name))?,
    }))
}

fn rule(value: Value<'_>) -> Result<Option<Rule>, BodyError> {
    if value.kind() == JsonKind::Null {
        return Ok(None);
    }
    let members = Members::like::<api::Rule<'_>>(value)?;
    Ok(Some(Rule {
        name: members.get("name", string)?,
        doc: members.get("doc", string)?,
        kind: members
            .get("kind", |value| constant(value, "RuleKind", RuleKind::ALL, RuleKind::name))?
            .unwrap_or_default(),
        mode: members
            .get("mode", |value| constant(value, "RuleMode", RuleMode::ALL, RuleMode::name))?
            .unwrap_or_default(),
        rule_type: members.get("type", string)?,
        tags: members.get("tags", set)?,
        params: members.get("params", |value| map(value, string))?,
        expr: members.get("expr", string)?,
        on_success: members.get("onSuccess", string)?,
        on_failure: members.get("onFailure", string)?,
        disabled: members.get("disabled", boolean)?.unwrap_or_default(),
    }))
}
