//! Metadata and data contract rules, read as a registry stores them and merged as a registration merges them.

use crate::encryption_rules::{EncryptionRule, encryption_rules, has_type, is_encryption};
use registrar_api as api;
use registrar_model::{Config, EnableAt, JavaString, Metadata, Rule, RuleKind, RuleMode, RuleSet};
use serde::de::Error as _;
use serde_json::{Error, Value};

/// The metadata and the data contract rules of a schema version, or of a request that registers one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rules {
    /// The tags and properties. In a request, `None` inherits the metadata of the latest version.
    pub metadata: Option<Metadata>,
    /// The domain, migration and encoding rules. In a request, `None` inherits the rules of the latest version.
    pub rule_set: Option<RuleSet>,
}

/// The metadata and rules that a configuration gives to new versions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ConfigRules {
    /// A configuration's `defaultMetadata` and `defaultRuleSet`. A version's own rule wins over a default of the same
    /// name.
    pub defaults: Rules,
    /// A configuration's `overrideMetadata` and `overrideRuleSet`. An override wins over a version's own rule of the
    /// same name.
    pub overrides: Rules,
}

impl ConfigRules {
    /// The options of a configuration that hold metadata or rules.
    pub const OPTIONS: [&str; 4] = ["defaultMetadata", "overrideMetadata", "defaultRuleSet", "overrideRuleSet"];

    /// Returns the metadata and rules of a stored configuration.
    pub fn of(config: &Config) -> Self {
        Self {
            defaults: Rules { metadata: config.default_metadata.clone(), rule_set: config.default_rule_set.clone() },
            overrides: Rules { metadata: config.override_metadata.clone(), rule_set: config.override_rule_set.clone() },
        }
    }

    /// Reads the metadata and rules of a response with a configuration, or of a request that sets one.
    pub fn from_json(config: &Value) -> Result<Self, Error> {
        Ok(Self {
            defaults: Rules::read(&config["defaultMetadata"], &config["defaultRuleSet"])?,
            overrides: Rules::read(&config["overrideMetadata"], &config["overrideRuleSet"])?,
        })
    }

    /// Returns the configuration's defaults and overrides, labelled `defaultRuleSet` and `overrideRuleSet`.
    pub fn rule_sets(&self) -> [(&'static str, &Rules); 2] {
        [("defaultRuleSet", &self.defaults), ("overrideRuleSet", &self.overrides)]
    }

    /// Returns the metadata and rules that a new version gets: the `requested` ones, or else those of the `previous`
    /// version, merged with the configuration's defaults and overrides.
    pub fn apply(&self, requested: &Rules, previous: Option<&Rules>) -> Rules {
        let metadata = requested.metadata.as_ref().or_else(|| previous?.metadata.as_ref());
        let rule_set = requested.rule_set.as_ref().or_else(|| previous?.rule_set.as_ref());
        let metadata = [self.defaults.metadata.as_ref(), metadata, self.overrides.metadata.as_ref()];
        let rule_sets = [self.defaults.rule_set.as_ref(), rule_set, self.overrides.rule_set.as_ref()];
        Rules {
            metadata: metadata.into_iter().flatten().cloned().reduce(|left, right| left.merged(&right)),
            rule_set: rule_sets.into_iter().flatten().cloned().reduce(|left, right| left.merged(&right)),
        }
    }

    /// Returns the metadata and rules that a new version gets if its request has none. `previous` has those of the
    /// subject's latest version, and is `None` for a new subject.
    pub fn inherited_after(&self, previous: Option<&Rules>) -> Rules {
        self.apply(&Rules::default(), previous)
    }
}

impl Rules {
    /// Reads the members `metadata` and `ruleSet` of a request or a response.
    pub fn from_json(body: &Value) -> Result<Self, Error> {
        Self::read(&body["metadata"], &body["ruleSet"])
    }

    /// Returns whether any domain rule has the type ENCRYPT, which encrypts fields. A disabled rule counts too.
    pub fn has_field_encryption(&self) -> bool {
        self.rule_set.iter().flat_map(|rules| &rules.domain_rules).any(|rule| has_type(rule, "ENCRYPT"))
    }

    /// Returns whether any domain or encoding rule encrypts fields or whole records. A disabled rule counts too.
    pub fn has_encryption(&self) -> bool {
        let mut rules = self.rule_set.iter().flat_map(|rules| rules.domain_rules.iter().chain(&rules.encoding_rules));
        rules.any(is_encryption)
    }

    /// Returns the migration, domain and encoding rules, including disabled ones.
    pub fn all(&self) -> impl Iterator<Item = &Rule> {
        self.rule_set.iter().flat_map(RuleSet::rules)
    }

    /// Returns every rule whose type is about encryption, each with the reason why clients do not run it, if any.
    pub fn encryption_rules(&self) -> Vec<EncryptionRule<'_>> {
        encryption_rules(self.rule_set.as_ref())
    }

    /// Returns the rules with which clients encrypt what they write.
    pub fn client_encryption(&self) -> Vec<&Rule> {
        self.encryption_rules().into_iter().filter(EncryptionRule::runs_in_clients).map(|found| found.rule).collect()
    }

    /// Returns a parameter of `rule` as clients find it: in the rule, or else in the properties of the metadata. An
    /// empty value gives `None`.
    pub fn parameter<'a>(&'a self, rule: &'a Rule, name: &str) -> Option<&'a str> {
        let own = rule.params.as_ref().and_then(|params| params.get(&JavaString::from(name)));
        let value = own.map(String::as_str).or_else(|| self.metadata.as_ref()?.property(name));
        value.filter(|value| !value.is_empty())
    }

    /// Returns the rule in this set that has the same name as `rule`, if any. When rule sets are merged, one of the two
    /// replaces the other.
    pub fn namesake(&self, rule: &Rule) -> Option<&Rule> {
        self.all().find(|other| other.name == rule.name)
    }

    /// Returns whether one of these rules equals `rule` in all its members.
    pub fn contains(&self, rule: &Rule) -> bool {
        self.all().any(|other| other == rule)
    }

    fn read(metadata: &Value, rule_set: &Value) -> Result<Self, Error> {
        let metadata: Option<api::Metadata<'_>> = serde_json::from_value(with_texts(metadata, false))?;
        let rule_set: Option<api::RuleSet<'_>> = serde_json::from_value(with_texts(rule_set, false))?;
        Ok(Self { metadata: metadata.map(Metadata::from), rule_set: rule_set.map(read_rule_set).transpose()? })
    }
}

/// Converts the scalars in metadata or rules as a registry does: numbers and booleans become strings, and the flag
/// `disabled` of a rule becomes a boolean. `is_item` says whether `value` is in a list, where each object is a rule.
fn with_texts(value: &Value, is_item: bool) -> Value {
    let member = |(key, value): (&String, &Value)| {
        let read = with_texts(value, false);
        let is_flag = is_item && key == "disabled";
        let flag = if is_flag { read.as_str().and_then(|text| text.parse().ok()) } else { None };
        (key.clone(), flag.map_or(read, Value::Bool))
    };
    match value {
        Value::Bool(_) | Value::Number(_) => value.to_string().into(),
        Value::Array(items) => items.iter().map(|item| with_texts(item, true)).collect(),
        Value::Object(members) => members.iter().map(member).collect(),
        Value::Null | Value::String(_) => value.clone(),
    }
}

fn read_rule_set(rule_set: api::RuleSet<'_>) -> Result<RuleSet, Error> {
    let read_all = |rules: Vec<api::Rule<'_>>| rules.into_iter().map(read_rule).collect::<Result<Vec<_>, _>>();
    Ok(RuleSet {
        migration_rules: read_all(rule_set.migration_rules)?,
        domain_rules: read_all(rule_set.domain_rules)?,
        encoding_rules: read_all(rule_set.encoding_rules)?,
        enable_at: read_choice(rule_set.enable_at.as_deref(), EnableAt::ALL, EnableAt::name)?,
    })
}

fn read_rule(rule: api::Rule<'_>) -> Result<Rule, Error> {
    let params = rule.params.0.into_iter().map(|(name, value)| (JavaString::from(&*name), value.into_owned()));
    Ok(Rule {
        name: rule.name.map(String::from),
        doc: rule.doc.map(String::from),
        kind: read_choice(rule.kind.as_deref(), RuleKind::ALL, RuleKind::name)?.unwrap_or_default(),
        mode: read_choice(rule.mode.as_deref(), RuleMode::ALL, RuleMode::name)?.unwrap_or_default(),
        rule_type: rule.rule_type.map(String::from),
        tags: Some(rule.tags.iter().map(|tag| JavaString::from(&**tag)).collect()),
        params: Some(params.collect()),
        expr: rule.expr.map(String::from),
        on_success: rule.on_success.map(String::from),
        on_failure: rule.on_failure.map(String::from),
        disabled: rule.disabled,
    })
}

fn read_choice<T: Copy>(given: Option<&str>, choices: &[T], name: fn(T) -> &'static str) -> Result<Option<T>, Error> {
    let Some(given) = given else { return Ok(None) };
    let choice = choices.iter().copied().find(|choice| name(*choice).eq_ignore_ascii_case(given));
    choice.map(Some).ok_or_else(|| {
        let names: Vec<_> = choices.iter().copied().map(name).collect();
        Error::custom(format!("{given} is not one of {}", names.join(", ")))
    })
}
