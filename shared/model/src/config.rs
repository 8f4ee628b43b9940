//! The configuration of a subject, a context or the registry, such as its compatibility level, and how missing options
//! are inherited.

use crate::{Level, Metadata, Policy, RuleSet};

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
}

impl Config {
    /// Returns the subject for which the configured subject is an alias. An empty name counts as no alias.
    pub fn alias(&self) -> Option<&str> {
        self.alias.as_deref().filter(|alias| !alias.is_empty())
    }

    /// Fills some missing members of a subject's or context's configuration from the top-level one: `normalize`, the
    /// `validate` options, the policy and the compatibility group (rest-api.md §6.10).
    #[must_use]
    pub fn completed_by(self, top: &Self) -> Self {
        Self {
            normalize: self.normalize.or(top.normalize),
            validate_fields: self.validate_fields.or(top.validate_fields),
            validate_new_schemas: self.validate_new_schemas.or(top.validate_new_schemas),
            validate_rules: self.validate_rules.or(top.validate_rules),
            policy: self.policy.or(top.policy),
            compatibility_group: self.compatibility_group.or_else(|| top.compatibility_group.clone()),
            ..self
        }
    }

    /// Fills each missing member from `above`, the configuration of a wider scope. An alias is never inherited.
    #[must_use]
    pub fn inheriting(self, above: &Self) -> Self {
        Self {
            level: self.level.or(above.level),
            default_metadata: self.default_metadata.or_else(|| above.default_metadata.clone()),
            override_metadata: self.override_metadata.or_else(|| above.override_metadata.clone()),
            default_rule_set: self.default_rule_set.or_else(|| above.default_rule_set.clone()),
            override_rule_set: self.override_rule_set.or_else(|| above.override_rule_set.clone()),
            ..self
        }
        .completed_by(above)
    }

    /// Removes the members that [`Self::completed_by`] would fill with the same value from `top`.
    #[must_use]
    pub fn without_those_of(self, top: &Self) -> Self {
        fn unless_equal<T: PartialEq>(own: Option<T>, top: Option<&T>) -> Option<T> {
            own.filter(|own| Some(own) != top)
        }

        Self {
            normalize: unless_equal(self.normalize, top.normalize.as_ref()),
            validate_fields: unless_equal(self.validate_fields, top.validate_fields.as_ref()),
            validate_new_schemas: unless_equal(self.validate_new_schemas, top.validate_new_schemas.as_ref()),
            validate_rules: unless_equal(self.validate_rules, top.validate_rules.as_ref()),
            policy: unless_equal(self.policy, top.policy.as_ref()),
            compatibility_group: unless_equal(self.compatibility_group, top.compatibility_group.as_ref()),
            ..self
        }
    }

    /// The names of the members that this configuration has and another lacks, aliases aside.
    pub fn members_missing_in(&self, other: &Self) -> Vec<&'static str> {
        let set = |config: &Self| {
            [
                ("compatibilityLevel", config.level.is_some()),
                ("compatibilityPolicy", config.policy.is_some()),
                ("compatibilityGroup", config.compatibility_group.is_some()),
                ("normalize", config.normalize.is_some()),
                ("validateFields", config.validate_fields.is_some()),
                ("validateNewSchemas", config.validate_new_schemas.is_some()),
                ("validateRules", config.validate_rules.is_some()),
                ("defaultMetadata", config.default_metadata.is_some()),
                ("overrideMetadata", config.override_metadata.is_some()),
                ("defaultRuleSet", config.default_rule_set.is_some()),
                ("overrideRuleSet", config.override_rule_set.is_some()),
            ]
        };
        set(self).into_iter().zip(set(other)).filter(|(own, other)| own.1 && !other.1).map(|(own, _)| own.0).collect()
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
}

impl ConfigUpdate {
    /// Whether the update sets or clears every member, and so replaces a configuration as a whole, as a copy does.
    pub fn is_whole(&self) -> bool {
        let texts = [&self.alias, &self.alias_for_deks, &self.compatibility_group];
        let switches = [&self.normalize, &self.validate_fields, &self.validate_new_schemas, &self.validate_rules];

        !texts.contains(&&Update::Keep)
            && !switches.contains(&&Update::Keep)
            && self.level != Update::Keep
            && self.policy != Update::Keep
            && ![&self.default_metadata, &self.override_metadata].contains(&&Update::Keep)
            && ![&self.default_rule_set, &self.override_rule_set].contains(&&Update::Keep)
    }

    /// Returns the configuration `old` with this update applied. A blank alias or compatibility group becomes `None`
    /// (rest-api.md §3.9).
    pub fn apply(self, old: Config) -> Config {
        let is_text = |text: &String| !text.trim().is_empty();
        Config {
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
        }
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
