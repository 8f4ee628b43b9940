//! Works out how a change of configuration affects field encryption in new and in existing subjects.

use super::{ConfigRules, EncryptionChange, Obstacle, Rules, ScopeConfig, is_encryption, rule_name};
use crate::Failure;
use registrar_model::{Rule, Subject};
use serde_json::{Value, json};

/// The metadata and rules that are in force at a scope before and after a change of its configuration.
pub struct ConfigChange {
    before: ConfigRules,
    after: ConfigRules,
    new_config: ScopeConfig,
    /// The metadata and rules that a new subject inherited from the configuration before the change.
    old_inherited: Rules,
    /// The metadata and rules that a new subject inherits from the changed configuration.
    new_inherited: Rules,
}

/// The subjects that go on using the old form of an edited rule of `defaultRuleSet`. A new version inherits the latest
/// version's rule of that name, which wins over the default.
#[derive(Debug)]
pub struct KeptRules<'a> {
    /// The names of the edited encryption rules of `defaultRuleSet` that some subject goes on using in another form.
    pub rule_names: Vec<&'a str>,
    /// The subjects whose latest version has another form of an edited default rule, which new versions will inherit.
    pub subjects: Vec<&'a Subject>,
    /// An `overrideRuleSet` to suggest to the user: the present one, plus the edited default rules. Once it is set, the
    /// next version of each subject gets the edited rules.
    pub curing_override: Value,
}

impl ConfigChange {
    /// Compares two configurations that are in force at one scope. It fails if their rules cannot be read.
    pub fn new(old_config: &ScopeConfig, new_config: ScopeConfig) -> Result<Self, Failure> {
        let before = old_config.rules()?;
        let after = new_config.rules()?;
        let old_inherited = before.inherited_after(None);
        let new_inherited = after.inherited_after(None);
        Ok(Self { before, after, new_config, old_inherited, new_inherited })
    }

    /// Returns how the changed configuration alters encryption for a new subject whose schemas have no rules of their
    /// own.
    pub fn for_new_subjects(&self) -> EncryptionChange {
        EncryptionChange::between(&self.old_inherited, &self.new_inherited)
    }

    /// Returns whether a new subject gets all the encryption that it got before, whatever the rules are called.
    pub fn keeps_encryption(&self) -> bool {
        EncryptionChange::keeps_everything(&self.old_inherited, &self.new_inherited)
    }

    /// Returns the encryption rules of the new configuration that clients do not run, each with the reason. A rule that
    /// was in that state before is left out.
    pub fn new_idle_rules(&self) -> Vec<(&Rule, Obstacle<'_>)> {
        let old_rules = self.old_inherited.encryption_rules();
        let mut idle_rules = Vec::new();
        for found in self.new_inherited.encryption_rules() {
            let is_unchanged = old_rules.iter().any(|old| old.rule == found.rule && old.obstacle == found.obstacle);
            if let Some(obstacle) = found.obstacle
                && !is_unchanged
            {
                idle_rules.push((found.rule, obstacle));
            }
        }
        idle_rules
    }

    /// Returns whether the configuration's metadata or rules change, and some are left afterwards. Existing subjects,
    /// which also inherit from their latest version, may then be affected differently than new ones.
    pub fn may_miss_subjects(&self) -> bool {
        let has_rules = self.new_inherited.rule_set.is_some() || self.new_inherited.metadata.is_some();
        has_rules && self.before != self.after
    }

    /// Returns the subjects whose next version encrypts less because of the change, given the rules of their `latest`
    /// versions. It assumes that the configuration is in force for them.
    pub fn narrowed_subjects<'a>(&self, latest: &'a [(Subject, Rules)]) -> Vec<&'a Subject> {
        let is_narrowed = |rules: &Rules| {
            let next_rules = self.after.inherited_after(Some(rules));
            let loses_against = |earlier: &Rules| EncryptionChange::between(earlier, &next_rules).is_narrower();
            loses_against(rules) && loses_against(&self.before.inherited_after(Some(rules)))
        };
        latest.iter().filter(|(_, rules)| is_narrowed(rules)).map(|(subject, _)| subject).collect()
    }

    /// Returns the subjects whose `latest` version has another form of an encryption rule that the change has edited in
    /// `defaultRuleSet`, or `None` if there are none. A rule that the configuration did not have has no old form, so a
    /// subject's own rule of that name counts only if the subject encrypts less than a new one.
    pub fn kept_rules<'a>(&'a self, latest: &'a [(Subject, Rules)]) -> Option<KeptRules<'a>> {
        let keeps = |rules: &Rules, edited: &Rule| {
            rules.namesake(edited).is_some_and(|own| own != edited)
                && (self.old_inherited.namesake(edited).is_some() || self.encrypts_less_than_new_subject(rules))
        };
        let mut edited_rules: Vec<_> = self.after.defaults.all().filter(|rule| self.is_edited_default(rule)).collect();
        edited_rules.retain(|edited| latest.iter().any(|(_, rules)| keeps(rules, edited)));
        if edited_rules.is_empty() {
            return None;
        }

        let keeping = latest.iter().filter(|(_, rules)| edited_rules.iter().any(|edited| keeps(rules, edited)));
        let subjects = keeping.map(|(subject, _)| subject).collect();
        let rule_names: Vec<_> = edited_rules.into_iter().map(rule_name).collect();
        Some(KeptRules { curing_override: self.override_with(&rule_names), rule_names, subjects })
    }

    fn encrypts_less_than_new_subject(&self, latest: &Rules) -> bool {
        EncryptionChange::between(&self.new_inherited, &self.after.inherited_after(Some(latest))).is_narrower()
    }

    fn is_edited_default(&self, rule: &Rule) -> bool {
        is_encryption(rule) && self.after.overrides.namesake(rule).is_none() && !self.old_inherited.contains(rule)
    }

    /// Returns the JSON of the new `overrideRuleSet`, with the named rules of `defaultRuleSet` added to it.
    fn override_with(&self, rule_names: &[&str]) -> Value {
        let overrides = self.new_config.sent_rule_option("overrideRuleSet");
        let default_rules = self.new_config.sent_rule_option("defaultRuleSet");
        let mut rule_set = overrides.as_object().cloned().unwrap_or_default();
        for list in ["domainRules", "encodingRules"] {
            let mut rules = overrides[list].as_array().cloned().unwrap_or_default();
            let defaults = default_rules[list].as_array().into_iter().flatten();
            rules.extend(defaults.filter(|rule| rule_names.iter().any(|name| rule["name"] == *name)).cloned());
            if !rules.is_empty() {
                rule_set.insert(list.to_owned(), rules.into());
            }
        }
        json!(rule_set)
    }
}
