//! Refuses a configuration that would put a rule for encryption out of force.

use super::FolderApply;
use crate::config;
use crate::finding::{Finding, FindingKind};
use crate::inventory::shown;
use registrar_client::calls::{self, Setting};
use registrar_client::{Error, carry_inherited};
use registrar_model::Subject;
use registrar_text::Command;
use serde_json::{Map, Value};

const RULE_SETS: [&str; 2] = ["defaultRuleSet", "overrideRuleSet"];

/// Returns the names of the rules that are enabled, and that encrypt fields or whole records.
fn encrypting_rules(rule_set: &Value) -> Vec<&str> {
    if rule_set["enableAt"] == "NONE" {
        return Vec::new();
    }
    let encrypts = |rule: &&Value| {
        let rule_type = rule["type"].as_str().unwrap_or_default();
        rule_type.to_uppercase().starts_with("ENCRYPT") && rule["disabled"] != true && rule["mode"] != "READ"
    };
    let rules = ["domainRules", "encodingRules"].into_iter().filter_map(|list| rule_set[list].as_array()).flatten();
    rules.filter(encrypts).filter_map(|rule| rule["name"].as_str()).collect()
}

/// Returns the names of the rules of a configuration that make producers encrypt.
pub fn encrypting_rule_names(config: &Value) -> Vec<&str> {
    RULE_SETS.iter().flat_map(|option| encrypting_rules(&config[option])).collect()
}

impl FolderApply<'_> {
    /// `own` is the configuration that the scope has, and `wanted` replaces it.
    pub(super) async fn find_ended_encryption(
        &self,
        scope: &Subject,
        own: &Value,
        wanted: &Value,
    ) -> Result<Option<Finding>, Error> {
        let in_force = self.api.find(calls::setting(Setting::Config, scope).flag("defaultToGlobal", true)).await?;
        let in_force = config::tidy(in_force.as_ref().unwrap_or(own));
        let kept = encrypting_rule_names(wanted);

        let mut ended = Vec::new();
        let mut command = Command::new("config", &[&shown(scope)]);
        for option in RULE_SETS {
            let mut lacking = encrypting_rules(&in_force[option]);
            lacking.retain(|name| !kept.contains(name));
            let is_replaced = !own[option].is_null() || !wanted[option].is_null();
            if !lacking.is_empty() && (is_replaced || self.stops_inheriting(scope, option).await?) {
                ended.push(format!("{} of {option}", lacking.join(", ")));
                command = command.flag("--set", &format!("{option}={{}}"));
            }
        }
        if ended.is_empty() {
            return Ok(None);
        }

        let message = format!(
            "the folder's configuration would remove the ENCRYPT rule {}; add the rule to the folder, or first empty that \
             rule set on purpose with `{}`",
            ended.join(" and "),
            command.flags(&self.registry_flags)
        );
        Ok(Some(Finding::new(FindingKind::Encryption, scope, message)))
    }

    async fn stops_inheriting(&self, scope: &Subject, option: &str) -> Result<bool, Error> {
        let mut ending = Map::new();
        carry_inherited(self.api, &scope.to_string(), &mut ending).await?;
        Ok(ending.contains_key(option))
    }
}
