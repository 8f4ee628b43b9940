//! `ScopeConfig`: the options of a configuration that the tools act on, read from any registry's response.

use super::{CheckConfig, ConfigRules, read_in_force};
use crate::calls::Setting;
use crate::{Failure, RegistryClient};
use registrar_model::{Level, Policy, Subject};
use serde::Deserialize;
use serde_json::{Map, Value};

/// The configuration of a subject, a context or the whole registry. An option counts as not set if it has a value that
/// is unknown here, since other products have their own.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(from = "Value")]
pub struct ScopeConfig {
    level: Option<Level>,
    policy: Option<Policy>,
    group_property: Option<String>,
    normalize: Option<bool>,
    validate_new_schemas: Option<bool>,
    allow_misread_values: Option<bool>,
    owner: Option<String>,
    alias: Option<String>,
    alias_for_deks: Option<String>,
    /// The options of [`ConfigRules::OPTIONS`] that are set, as the registry has sent them. They are parsed only on
    /// demand, so that a rule which is unknown here fails no command that ignores rules.
    rule_options: Map<String, Value>,
}

impl From<Value> for ScopeConfig {
    fn from(json: Value) -> Self {
        Self::of(&json)
    }
}

impl ScopeConfig {
    /// Reads a registry's response with a configuration, or the body of a request that sets one.
    pub fn of(json: &Value) -> Self {
        let checks = CheckConfig::read(json);
        let alias = |option: &str| json[option].as_str().filter(|name| !name.is_empty()).map(str::to_owned);
        let set_options = ConfigRules::OPTIONS.into_iter().filter(|option| !json[option].is_null());
        Self {
            level: checks.level,
            policy: json["compatibilityPolicy"].as_str().and_then(Policy::parse),
            group_property: checks.group_property.map(str::to_owned),
            normalize: json["normalize"].as_bool(),
            validate_new_schemas: json["validateNewSchemas"].as_bool(),
            allow_misread_values: json["allowMisreadValues"].as_bool(),
            owner: json["owner"].as_str().map(str::to_owned),
            alias: alias("alias"),
            alias_for_deks: alias("aliasForDeks"),
            rule_options: set_options.map(|option| (option.to_owned(), json[option].clone())).collect(),
        }
    }

    /// Reads the configuration that applies to a subject or context. If the registry shows none, as older ones do for
    /// an inherited configuration, it reads the top-level `/config`.
    pub async fn read(registry: &RegistryClient, scope: &str) -> Result<Self, Failure> {
        Ok(read_in_force(registry, Setting::Config, scope).await?.into())
    }

    /// Returns the options that decide a compatibility check.
    pub fn checks(&self) -> CheckConfig<'_> {
        CheckConfig {
            level: self.level,
            policy: self.policy.unwrap_or(Policy::Strict),
            group_property: self.group_property.as_deref(),
        }
    }

    /// Returns the metadata and rules that the configuration gives to new versions.
    pub fn rules(&self) -> Result<ConfigRules, Failure> {
        self.parse_rules().map_err(|error| format!("the rules of the configuration cannot be read: {error}").into())
    }

    /// Returns the configuration's metadata and rules, or the parser's error for a caller that words it differently.
    pub fn parse_rules(&self) -> Result<ConfigRules, serde_json::Error> {
        ConfigRules::from_json(&self.rule_options.clone().into())
    }

    /// Returns whether the configuration sets `option`, which is one of [`ConfigRules::OPTIONS`].
    pub fn has_rule_option(&self, option: &str) -> bool {
        self.rule_options.contains_key(option)
    }

    /// Gives this configuration the value that `other` has for `option`, which is one of [`ConfigRules::OPTIONS`].
    pub fn copy_rule_option(&mut self, option: &str, other: &Self) {
        if let Some(value) = other.rule_options.get(option) {
            self.rule_options.insert(option.to_owned(), value.clone());
        }
    }

    /// Returns an option with rules or metadata as the registry has sent it, for advice that the user sends back.
    pub(super) fn sent_rule_option(&self, option: &str) -> &Value {
        self.rule_options.get(option).unwrap_or(&Value::Null)
    }

    /// Returns whether the registry normalizes every schema that it is sent.
    pub fn normalizes(&self) -> bool {
        self.normalize.unwrap_or(false)
    }

    /// Returns whether the registry validates new schemas strictly, which it does by default.
    pub fn validates_new_schemas(&self) -> bool {
        self.validate_new_schemas.unwrap_or(true)
    }

    /// Returns whether a new version may read old values as other ones, which it may not by default.
    pub fn allows_misread_values(&self) -> bool {
        self.allow_misread_values.unwrap_or(false)
    }

    /// Returns the option `owner`, which only a registrar has.
    pub fn owner(&self) -> Option<&str> {
        self.owner.as_deref()
    }

    /// Returns the compatibility policy for JSON Schema, if the configuration names one that is known here.
    pub fn policy(&self) -> Option<Policy> {
        self.policy
    }

    /// Returns the subject that this configuration makes `subject` an alias of. An empty alias counts as none.
    pub fn alias_target(&self, subject: &str) -> Option<Subject> {
        self.alias_of(&Subject::parse(subject))
    }

    pub(super) fn alias_of(&self, subject: &Subject) -> Option<Subject> {
        Some(subject.alias_target(self.alias.as_ref()?))
    }

    /// Returns the subject whose data encryption keys `subject` uses: that of `aliasForDeks`, or else that of `alias`.
    pub fn dek_alias_target(&self, subject: &str) -> Option<Subject> {
        Some(Subject::parse(subject).alias_target(self.alias_for_deks.as_ref().or(self.alias.as_ref())?))
    }
}
