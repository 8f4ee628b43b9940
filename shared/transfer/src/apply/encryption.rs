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
    /// Returns a refusal if replacing the scope's `current_config` with `new_config` would remove an ENCRYPT rule that
    /// is in force there, whether the scope has that rule itself or inherits it.
    pub(super) async fn find_ended_encryption(
        &self,
        scope: &Subject,
        current_config: &Value,
        new_config: &Value,
    ) -> Result<Option<Finding>, Error> {
        let in_force = self.api.find(calls::setting(Setting::Config, scope).flag("defaultToGlobal", true)).await?;
        let in_force = config::tidy(in_force.as_ref().unwrap_or(current_config));
        let new_rule_names = encrypting_rule_names(new_config);

        let mut removals = Vec::new();
        let mut remedy_command = Command::new("config", &[&shown(scope)]);
        for option in RULE_SETS {
            let mut missing_rule_names = encrypting_rules(&in_force[option]);
            missing_rule_names.retain(|name| !new_rule_names.contains(name));
            let is_replaced = !current_config[option].is_null() || !new_config[option].is_null();
            if !missing_rule_names.is_empty() && (is_replaced || self.stops_inheriting(scope, option).await?) {
                removals.push(format!("{} of {option}", missing_rule_names.join(", ")));
                remedy_command = remedy_command.flag("--set", &format!("{option}={{}}"));
            }
        }
        if removals.is_empty() {
            return Ok(None);
        }

        let message = format!(
            "the folder's configuration would remove the ENCRYPT rule {}; add the rule to the folder, or first empty that \
             rule set on purpose with `{}`",
            removals.join(" and "),
            remedy_command.flags(&self.registry_flags)
        );
        Ok(Some(Finding::new(FindingKind::Encryption, scope, message)))
    }

    async fn stops_inheriting(&self, scope: &Subject, option: &str) -> Result<bool, Error> {
        let mut ending = Map::new();
        carry_inherited(self.api, &scope.to_string(), &mut ending).await?;
        Ok(ending.contains_key(option))
    }
}
