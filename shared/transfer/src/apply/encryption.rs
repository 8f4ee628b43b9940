//! Compares the encryption rules of a configuration before and after `registrar apply`, and refuses a change that ends
//! one.

use super::FolderApply;
use crate::finding::{Finding, FindingKind};
use crate::inventory::shown;
use registrar_client::view::{self, ConfigChange, ConfigRules, ScopeConfig};
use registrar_client::{Failure, carry_inherited};
use registrar_model::Subject;
use registrar_text::Command;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

impl FolderApply<'_> {
    /// Returns, by subject or context, how the configurations that `apply` plans to write change metadata and rules.
    /// Call it once, after `plan`.
    pub fn take_config_changes(&self) -> BTreeMap<Subject, ConfigChange> {
        self.config_changes.take()
    }

    /// Compares the rules that are in force at a scope before and after its `current_config` is replaced with
    /// `new_config`. Returns a refusal if that ends an encryption rule, and otherwise records the change.
    pub(super) async fn review_encryption(
        &self,
        scope: &Subject,
        current_config: &Value,
        new_config: &Value,
    ) -> Result<Option<Finding>, Failure> {
        let in_force = self.api.find(view::config_in_force(scope)).await?;
        let before = in_force.unwrap_or_else(|| ScopeConfig::of(current_config));
        let after = self.predict_in_force(scope, &before, current_config, new_config).await?;
        let change =
            ConfigChange::new(&before, after).map_err(|why| why.kind.because(format!("{}: {why}", shown(scope))))?;

        let mut removals = Vec::new();
        let mut remedy_command = Command::new("config", &[&shown(scope)]);
        for (option, rule_names) in change.ended_by_option() {
            removals.push(format!("{} of {option}", rule_names.join(", ")));
            remedy_command = remedy_command.flag("--set", &format!("{option}={{}}"));
        }
        if removals.is_empty() {
            self.config_changes.borrow_mut().insert(scope.clone(), change);
            return Ok(None);
        }

        let idle_rules = change.new_idle_rules();
        let reason = idle_rules.first().map(|(_, obstacle)| format!(", because {obstacle}")).unwrap_or_default();
        let message = format!(
            "the folder's configuration would remove the ENCRYPT rule {}{reason}; add the rule to the folder, or first \
             empty that rule set on purpose with `{}`",
            removals.join(" and "),
            remedy_command.flags(&self.registry_flags)
        );
        Ok(Some(Finding::new(FindingKind::Encryption, scope, message)))
    }

    /// Returns the configuration that is in force at a scope once it has `new_config`. That is the new one, with the
    /// metadata and rules of `before` that the scope goes on inheriting.
    async fn predict_in_force(
        &self,
        scope: &Subject,
        before: &ScopeConfig,
        current_config: &Value,
        new_config: &Value,
    ) -> Result<ScopeConfig, Failure> {
        let mut inherited_options = ConfigRules::OPTIONS.to_vec();
        inherited_options.retain(|&option| {
            before.has_rule_option(option) && current_config[option].is_null() && new_config[option].is_null()
        });

        let mut lost_options = Map::new();
        if !inherited_options.is_empty() {
            carry_inherited(self.api, &scope.to_string(), &mut lost_options).await?;
        }

        let mut after = ScopeConfig::of(new_config);
        for option in inherited_options.into_iter().filter(|&option| !lost_options.contains_key(option)) {
            after.copy_rule_option(option, before);
        }
        Ok(after)
    }
}
