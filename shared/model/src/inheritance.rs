//! How a subject or context inherits the options that it does not set (rest-api.md §6.10).
//!
//! Releases up to 0.13.0 inherited by other rules. Their configurations stay stored as they are, and are translated
//! whenever they are read, so that an upgrade changes no value that is in force. The first change of such a
//! configuration stores its translation.

use crate::{Config, ConfigOption, ConfigOptions};

/// Which of the options that a configuration does not set come from the wider scopes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Inheritance {
    /// All of them do, except these, which have the server's default.
    AllBut(ConfigOptions),
    /// A release up to 0.13.0 has stored the configuration, so the registry's [`EarlierRule`] decides.
    Earlier,
}

impl Default for Inheritance {
    fn default() -> Self {
        Self::AllBut(ConfigOptions::default())
    }
}

/// The rule by which a registry inherited options up to release 0.13.0. Under both rules, a configured subject of any
/// context took [some options](ConfigOption::came_from_top_level) from the top level if it had no other value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum EarlierRule {
    /// The nearest configuration hid the wider ones.
    #[default]
    Nearest,
    /// Each option came from the nearest scope that set it, as with `REGISTRAR_INHERIT_CONFIG=true`.
    Each,
}

/// The stored configurations that can apply to a subject or context.
#[derive(Clone, Copy, Debug)]
pub struct ConfigChain<'a> {
    /// The configuration of `:.__GLOBAL:`.
    pub global: Option<&'a Config>,
    /// The configuration of the context. For the default context, it is that of the top level.
    pub context: Option<&'a Config>,
    /// The configuration of the subject.
    pub subject: Option<&'a Config>,
    /// The configuration of the top level, from which only a subject's earlier configuration takes options.
    pub top_level: Option<&'a Config>,
    /// The rule for the configurations that an earlier release has stored.
    pub earlier_rule: EarlierRule,
}

impl ConfigChain<'_> {
    /// Returns the options in force, each from the nearest scope that sets it. The aliases are those of the nearest
    /// configuration.
    pub fn in_force(self) -> Config {
        let Some(own) = self.nearest() else { return Config::default() };
        own.inheriting(&self.above_nearest())
    }

    /// Returns the nearest configuration, translated if an earlier release has stored it.
    pub fn nearest(self) -> Option<Config> {
        let stored = self.subject.or(self.context).or(self.global)?;
        if stored.inheritance != Inheritance::Earlier {
            return Some(stored.clone());
        }
        let top_level = self.subject.and(self.top_level);
        Some(translated(stored, self.earlier_rule, &self.above_nearest(), top_level))
    }

    /// Returns the options in force in the scope above the nearest configuration.
    fn above_nearest(self) -> Config {
        let wider = match (self.subject, self.context) {
            (Some(_), _) => Self { subject: None, ..self },
            (None, Some(_)) => Self { context: None, ..self },
            (None, None) => return Config::default(),
        };
        wider.in_force()
    }
}

/// Returns the configuration that, below `above`, puts in force what `stored` did under `rule`. It sets or opts out of
/// as few options as possible.
fn translated(stored: &Config, rule: EarlierRule, above: &Config, top_level: Option<&Config>) -> Config {
    let mut config = stored.clone();
    let mut opt_outs = Vec::new();
    for &option in ConfigOption::ALL {
        if stored.has(option) || option.is_extension() || (rule == EarlierRule::Each && above.has(option)) {
            continue;
        }

        match top_level.filter(|top_level| option.came_from_top_level() && top_level.has(option)) {
            Some(top_level) if !top_level.agrees_on(option, above) => config.copy(option, top_level),
            None if above.has(option) => opt_outs.push(option),
            _ => {}
        }
    }
    Config { inheritance: Inheritance::AllBut(opt_outs.into_iter().collect()), ..config }
}

impl Config {
    /// Returns the options that this configuration neither sets nor inherits.
    pub fn opt_outs(&self) -> ConfigOptions {
        match self.inheritance {
            Inheritance::AllBut(options) => options,
            Inheritance::Earlier => ConfigOptions::default(),
        }
    }

    /// Whether the configuration sets `option`.
    pub fn has(&self, option: ConfigOption) -> bool {
        !self.agrees_on(option, &Self::default())
    }

    /// Whether two configurations have the same value for `option`, or both lack it.
    pub fn agrees_on(&self, option: ConfigOption, other: &Self) -> bool {
        match option {
            ConfigOption::Normalize => self.normalize == other.normalize,
            ConfigOption::ValidateFields => self.validate_fields == other.validate_fields,
            ConfigOption::ValidateNewSchemas => self.validate_new_schemas == other.validate_new_schemas,
            ConfigOption::ValidateRules => self.validate_rules == other.validate_rules,
            ConfigOption::Level => self.level == other.level,
            ConfigOption::Policy => self.policy == other.policy,
            ConfigOption::CompatibilityGroup => self.compatibility_group == other.compatibility_group,
            ConfigOption::DefaultMetadata => self.default_metadata == other.default_metadata,
            ConfigOption::OverrideMetadata => self.override_metadata == other.override_metadata,
            ConfigOption::DefaultRuleSet => self.default_rule_set == other.default_rule_set,
            ConfigOption::OverrideRuleSet => self.override_rule_set == other.override_rule_set,
            ConfigOption::AllowMisreadValues => self.allow_misread_values == other.allow_misread_values,
            ConfigOption::Owner => self.owner == other.owner,
        }
    }

    fn copy(&mut self, option: ConfigOption, from: &Self) {
        match option {
            ConfigOption::Normalize => self.normalize = from.normalize,
            ConfigOption::ValidateFields => self.validate_fields = from.validate_fields,
            ConfigOption::ValidateNewSchemas => self.validate_new_schemas = from.validate_new_schemas,
            ConfigOption::ValidateRules => self.validate_rules = from.validate_rules,
            ConfigOption::Level => self.level = from.level,
            ConfigOption::Policy => self.policy = from.policy,
            ConfigOption::CompatibilityGroup => self.compatibility_group.clone_from(&from.compatibility_group),
            ConfigOption::DefaultMetadata => self.default_metadata.clone_from(&from.default_metadata),
            ConfigOption::OverrideMetadata => self.override_metadata.clone_from(&from.override_metadata),
            ConfigOption::DefaultRuleSet => self.default_rule_set.clone_from(&from.default_rule_set),
            ConfigOption::OverrideRuleSet => self.override_rule_set.clone_from(&from.override_rule_set),
            ConfigOption::AllowMisreadValues => self.allow_misread_values = from.allow_misread_values,
            ConfigOption::Owner => self.owner.clone_from(&from.owner),
        }
    }

    /// Returns the options in force for a scope with this configuration, below one in which `above` is in force.
    fn inheriting(mut self, above: &Self) -> Self {
        for &option in ConfigOption::ALL {
            if above.has(option) && !self.has(option) && !self.opt_outs().contains(option) {
                self.copy(option, above);
            }
        }
        Self { inheritance: Inheritance::default(), ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ConfigUpdate, Level, Metadata, Policy, RuleSet, Update};

    /// Draws configurations of earlier releases from a seeded sequence.
    struct Draws(u64);

    impl Draws {
        fn below(&mut self, bound: usize) -> usize {
            self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            usize::try_from(self.0 >> 40).unwrap() % bound
        }

        fn maybe<T: Clone>(&mut self, values: &[T]) -> Option<T> {
            values.get(self.below(2 * values.len())).cloned()
        }

        fn config(&mut self) -> Option<Config> {
            let metadata = [Metadata::default(), Metadata::default().with_version(1)];
            let config = Config {
                normalize: self.maybe(&[false, true]),
                validate_fields: self.maybe(&[false, true]),
                validate_new_schemas: self.maybe(&[false, true]),
                validate_rules: self.maybe(&[false, true]),
                level: self.maybe(&[Level::None, Level::Full]),
                policy: self.maybe(&[Policy::Strict, Policy::Lenient]),
                compatibility_group: self.maybe(&["a".to_owned(), "b".to_owned()]),
                default_metadata: self.maybe(&metadata),
                override_metadata: self.maybe(&metadata),
                default_rule_set: self.maybe(&[RuleSet::default()]),
                override_rule_set: self.maybe(&[RuleSet::default()]),
                inheritance: Inheritance::Earlier,
                ..Config::default()
            };
            (self.below(4) > 0).then_some(config)
        }
    }

    /// Returns the configuration from which releases up to 0.13.0 took `option`.
    fn earlier_source(chain: ConfigChain<'_>, option: ConfigOption) -> Option<&Config> {
        let scopes = [chain.subject, chain.context, chain.global].into_iter().flatten();
        let reach = if chain.earlier_rule == EarlierRule::Each { 3 } else { 1 };
        let top_level = chain.subject.and(chain.top_level).filter(|_| option.came_from_top_level());
        scopes.take(reach).chain(top_level).find(|config| config.has(option))
    }

    #[test]
    fn earlier_configurations_keep_their_values_also_once_they_are_changed() {
        let mut draws = Draws(1);
        for round in 0..5_000 {
            let [global, other_context, subject, top_level] = std::array::from_fn(|_| draws.config());
            let chain = ConfigChain {
                global: global.as_ref(),
                context: if draws.below(2) == 0 { top_level.as_ref() } else { other_context.as_ref() },
                subject: subject.as_ref(),
                top_level: top_level.as_ref(),
                earlier_rule: [EarlierRule::Nearest, EarlierRule::Each][draws.below(2)],
            };
            let in_force = chain.in_force();
            for &option in ConfigOption::ALL {
                let expected = earlier_source(chain, option).cloned().unwrap_or_default();
                assert!(in_force.agrees_on(option, &expected), "round {round}: {option:?} of {chain:?}");
            }

            let Some(translation) = chain.subject.and(chain.nearest()) else { continue };
            let changed =
                ConfigUpdate { level: Update::Set(Level::Forward), ..ConfigUpdate::default() }.apply(translation);
            let after = ConfigChain { subject: Some(&changed), ..chain }.in_force();
            assert_eq!(after, Config { level: Some(Level::Forward), ..in_force }, "round {round}");
        }
    }
}
