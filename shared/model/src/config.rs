//! The configuration of a subject, a context or the registry, such as its compatibility level, and its updates.

use crate::{ConfigOption, ConfigOptions, Inheritance, Level, Metadata, Policy, RuleSet};

/// The stored configuration of a subject, a context or the registry (rest-api.md §3.9). Every member is optional, and
/// §6.10 says what applies in place of a missing one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Config {
    /// The subject to which requests for the configured subject are redirected.
    pub alias: Option<String>,
    /// The subject whose data encryption keys (DEKs) are used in place of this subject's.
    pub alias_for_deks: Option<String>,
    /// Whether schemas are normalized before registration and lookup.
    pub normalize: Option<bool>,
    /// Whether new schemas get stricter checks of their fields, such as that no field has a name that the metadata
    /// reserve.
    pub validate_fields: Option<bool>,
    /// Whether new schemas must follow the strict rules of their language.
    pub validate_new_schemas: Option<bool>,
    /// The option `validateRules`, which is only stored for clients. The server does not act on it.
    pub validate_rules: Option<bool>,
    /// The compatibility level, which says how a new version must relate to earlier ones.
    pub level: Option<Level>,
    /// The compatibility policy, which says how strictly compatibility is judged.
    pub policy: Option<Policy>,
    /// Metadata property whose value separates versions into groups checked on their own.
    pub compatibility_group: Option<String>,
    /// Metadata that are merged into each new schema. The schema's own metadata take precedence.
    pub default_metadata: Option<Metadata>,
    /// Metadata that are merged into each new schema, and take precedence over its own.
    pub override_metadata: Option<Metadata>,
    /// Rules that are merged into each new schema. The schema's own rules of the same name take precedence.
    pub default_rule_set: Option<RuleSet>,
    /// Rules that are merged into each new schema, and replace its own rules of the same name.
    pub override_rule_set: Option<RuleSet>,
    /// Whether a new version may read old values as other ones, because all consumers use the writer's schema.
    pub allow_misread_values: Option<bool>,
    /// The team or person that is responsible. Unlike a metadata property, it is no part of any version or id.
    pub owner: Option<String>,
    /// Which of the missing members come from the wider scopes.
    pub inheritance: Inheritance,
}

impl Config {
    /// The most bytes that the name of an owner may have.
    pub const MAX_OWNER_BYTES: usize = 200;

    /// Whether `name` may be the option `owner`. Lists and audit events show that on one line.
    pub fn is_owner(name: &str) -> bool {
        name.len() <= Self::MAX_OWNER_BYTES && !name.contains(char::is_control)
    }

    /// Returns the subject for which the configured subject is an alias. An empty name counts as no alias.
    pub fn alias(&self) -> Option<&str> {
        self.alias.as_deref().filter(|alias| !alias.is_empty())
    }
}

/// An update of one member, which the request leaves out, sets to null or gives a value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Update<T> {
    /// The member stays as it is.
    #[default]
    Keep,
    /// The member is removed.
    Clear,
    /// The member gets this value.
    Set(T),
}

impl<T> Update<T> {
    /// Returns the value that a member has after this update, if it was `old` before.
    pub fn apply(self, old: Option<T>) -> Option<T> {
        match self {
            Self::Keep => old,
            Self::Clear => None,
            Self::Set(value) => Some(value),
        }
    }
}

/// An update of a configuration, which keeps, clears or sets each member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "each member updates the member of `Config` of the same name")]
pub struct ConfigUpdate {
    pub alias: Update<String>,
    pub alias_for_deks: Update<String>,
    pub normalize: Update<bool>,
    pub validate_fields: Update<bool>,
    pub validate_new_schemas: Update<bool>,
    pub validate_rules: Update<bool>,
    pub level: Update<Level>,
    pub policy: Update<Policy>,
    pub compatibility_group: Update<String>,
    pub default_metadata: Update<Metadata>,
    pub override_metadata: Update<Metadata>,
    pub default_rule_set: Update<RuleSet>,
    pub override_rule_set: Update<RuleSet>,
    pub allow_misread_values: Update<bool>,
    pub owner: Update<String>,
    /// The options that are not inherited.
    pub opt_outs: Update<ConfigOptions>,
}

impl ConfigUpdate {
    /// Whether the update sets or clears `option`.
    fn names(&self, option: ConfigOption) -> bool {
        match option {
            ConfigOption::Normalize => self.normalize != Update::Keep,
            ConfigOption::ValidateFields => self.validate_fields != Update::Keep,
            ConfigOption::ValidateNewSchemas => self.validate_new_schemas != Update::Keep,
            ConfigOption::ValidateRules => self.validate_rules != Update::Keep,
            ConfigOption::Level => self.level != Update::Keep,
            ConfigOption::Policy => self.policy != Update::Keep,
            ConfigOption::CompatibilityGroup => self.compatibility_group != Update::Keep,
            ConfigOption::DefaultMetadata => self.default_metadata != Update::Keep,
            ConfigOption::OverrideMetadata => self.override_metadata != Update::Keep,
            ConfigOption::DefaultRuleSet => self.default_rule_set != Update::Keep,
            ConfigOption::OverrideRuleSet => self.override_rule_set != Update::Keep,
            ConfigOption::AllowMisreadValues => self.allow_misread_values != Update::Keep,
            ConfigOption::Owner => self.owner != Update::Keep,
        }
    }

    /// Returns the options that are not inherited after this update, if those were `old`.
    ///
    /// A cleared option is inherited again. An update that names every option is an exception, because it comes from a
    /// tool that sends null for whatever it does not set, and not from somebody who wants other metadata.
    fn opt_outs_after(&self, old: ConfigOptions) -> ConfigOptions {
        let names_all = ConfigOption::ALL.iter().all(|&option| option.is_extension() || self.names(option));
        match self.opt_outs {
            Update::Set(options) => options,
            Update::Clear => ConfigOptions::default(),
            Update::Keep if names_all => old,
            Update::Keep => old.iter().filter(|&option| !self.names(option)).collect(),
        }
    }

    /// Returns the configuration `old` with this update applied. A blank alias, compatibility group or owner becomes `None`
    /// (rest-api.md §3.9).
    pub fn apply(self, old: Config) -> Config {
        let is_text = |text: &String| !text.trim().is_empty();
        let opt_outs = self.opt_outs_after(old.opt_outs());
        let new = Config {
            alias: self.alias.apply(old.alias).filter(is_text),
            alias_for_deks: self.alias_for_deks.apply(old.alias_for_deks).filter(is_text),
            normalize: self.normalize.apply(old.normalize),
            validate_fields: self.validate_fields.apply(old.validate_fields),
            validate_new_schemas: self.validate_new_schemas.apply(old.validate_new_schemas),
            validate_rules: self.validate_rules.apply(old.validate_rules),
            level: self.level.apply(old.level),
            policy: self.policy.apply(old.policy),
            compatibility_group: self.compatibility_group.apply(old.compatibility_group).filter(is_text),
            default_metadata: self.default_metadata.apply(old.default_metadata),
            override_metadata: self.override_metadata.apply(old.override_metadata),
            default_rule_set: self.default_rule_set.apply(old.default_rule_set),
            override_rule_set: self.override_rule_set.apply(old.override_rule_set),
            allow_misread_values: self.allow_misread_values.apply(old.allow_misread_values),
            owner: self.owner.apply(old.owner).filter(is_text),
            inheritance: Inheritance::default(),
        };
        Config { inheritance: Inheritance::AllBut(opt_outs.iter().filter(|&option| !new.has(option)).collect()), ..new }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_update_keeps_clears_and_sets() {
        let old = Config { normalize: Some(true), level: Some(Level::Full), ..Config::default() };
        let update =
            ConfigUpdate { normalize: Update::Clear, policy: Update::Set(Policy::Lenient), ..ConfigUpdate::default() };
        let expected = Config { level: Some(Level::Full), policy: Some(Policy::Lenient), ..Config::default() };
        assert_eq!(update.apply(old), expected);
    }

    #[test]
    fn an_opt_out_ends_when_its_option_is_set_or_cleared() {
        let all_but = |options: &[ConfigOption]| Inheritance::AllBut(options.iter().copied().collect());
        let inheritance = all_but(&[ConfigOption::Normalize, ConfigOption::Level, ConfigOption::DefaultMetadata]);
        let update =
            ConfigUpdate { normalize: Update::Clear, level: Update::Set(Level::Full), ..ConfigUpdate::default() };
        let new = update.apply(Config { inheritance, ..Config::default() });
        assert_eq!(new.inheritance, all_but(&[ConfigOption::DefaultMetadata]));
    }

    #[test]
    fn blank_texts_are_stored_as_none() {
        let old = Config { alias: Some("t".into()), compatibility_group: Some(String::new()), ..Config::default() };
        let update = ConfigUpdate {
            alias: Update::Set(String::new()),
            alias_for_deks: Update::Set(" ".into()),
            ..ConfigUpdate::default()
        };
        assert_eq!(update.apply(old), Config::default());
    }
}
