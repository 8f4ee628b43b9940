//! The configuration and the mode that are in force at a scope, whether it has them itself or inherits them.

use super::absence::unless_missing;
use super::{CheckConfig, ConfigRules};
use crate::calls::{self, Setting};
use crate::{Call, Error, Transport, TypedClient};
use registrar_model::{Mode, Policy, Subject};
use serde::Deserialize;
use serde_json::Value;
use std::fmt::Display;

/// The configuration of a subject, a context or the whole registry.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(transparent)]
pub struct ScopeConfig {
    /// The configuration as the registry has sent it, including the options that registrar does not know.
    pub json: Value,
}

impl ScopeConfig {
    /// Reads the configuration that applies to a subject or context. If the registry shows none, as older ones do for
    /// an inherited configuration, it reads the top-level `/config`.
    pub async fn read(registry: TypedClient<'_>, scope: &str) -> Result<Self, Error> {
        Ok(Self { json: read_in_force(registry, Setting::Config, scope).await? })
    }

    /// Returns the options that decide a compatibility check.
    pub fn checks(&self) -> CheckConfig<'_> {
        CheckConfig::read(&self.json)
    }

    /// Returns the metadata and rules that the configuration gives to new versions.
    pub fn rules(&self) -> Result<ConfigRules, Error> {
        ConfigRules::from_json(&self.json)
            .map_err(|error| format!("the rules of the configuration cannot be read: {error}").into())
    }

    /// Returns whether the registry normalizes every schema that it is sent.
    pub fn normalizes(&self) -> bool {
        self.json["normalize"] == true
    }

    /// Returns whether the registry validates new schemas strictly, which it does by default.
    pub fn validates_new_schemas(&self) -> bool {
        self.json["validateNewSchemas"] != false
    }

    /// Returns the compatibility policy for JSON Schema, if the configuration names one that is known here.
    pub fn policy(&self) -> Option<Policy> {
        self.json["compatibilityPolicy"].as_str().and_then(Policy::parse)
    }

    /// Returns the subject that this configuration makes `subject` an alias of.
    pub fn alias_target(&self, subject: &str) -> Option<Subject> {
        alias_in(&self.json, &Subject::parse(subject))
    }
}

/// Returns the request that reads the mode or configuration which applies to a subject or context, even if it is
/// inherited. An empty `scope` means the top level, `/config` or `/mode`.
pub fn in_force(setting: Setting, scope: impl Display) -> Call<Value> {
    calls::setting(setting, scope).flag("defaultToGlobal", true)
}

/// Returns the call that reads the configuration in force at a scope as a [`ScopeConfig`].
pub fn config_in_force(scope: impl Display) -> Call<ScopeConfig> {
    in_force(Setting::Config, scope).read_as()
}

/// Reads the setting in force at a scope. Older registries show no inherited setting, so if the scope has none, this
/// returns the setting of the top level.
pub async fn read_in_force(registry: TypedClient<'_>, setting: Setting, scope: &str) -> Result<Value, Error> {
    match registry.call(in_force(setting, scope)).await {
        Err(error) if error.is_not_found() => registry.call(calls::setting(setting, "")).await,
        response => response,
    }
}

/// Reads the setting in force at a scope, and returns `None` if the registry shows none. Unlike [`read_in_force`], it
/// assumes nothing about inheritance, so it suits a caller that tests whether a setting is inherited.
pub async fn find_in_force(
    registry: TypedClient<'_>,
    setting: Setting,
    scope: &Subject,
) -> Result<Option<Value>, Error> {
    unless_missing(registry.call(in_force(setting, scope)).await)
}

/// Returns the subject that a configuration makes `subject` an alias of. An empty alias counts as none.
pub fn alias_in(config: &Value, subject: &Subject) -> Option<Subject> {
    let name = config["alias"].as_str().filter(|name| !name.is_empty())?;
    Some(subject.alias_target(name))
}

/// Returns the mode in a response or request, or `None` if it has no mode that is known here.
pub fn mode_in(setting: &Value) -> Option<Mode> {
    setting["mode"].as_str().and_then(Mode::parse)
}

/// Returns whether a response or request has a read-only mode.
pub fn is_frozen(setting: &Value) -> bool {
    mode_in(setting).is_some_and(Mode::is_read_only)
}
