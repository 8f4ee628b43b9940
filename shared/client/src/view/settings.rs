//! Reads the configuration and mode that apply to a subject or context, whether set there or inherited.

use super::ScopeConfig;
use super::absence::unless_missing;
use crate::calls::{self, Setting};
use crate::{Call, Failure, RegistryClient, Transport};
use registrar_model::{Mode, Subject};
use serde_json::Value;
use std::fmt::Display;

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
pub async fn read_in_force(registry: &RegistryClient, setting: Setting, scope: &str) -> Result<Value, Failure> {
    match registry.call(in_force(setting, scope)).await {
        Err(error) if error.is_not_found() => registry.call(calls::setting(setting, "")).await,
        response => response,
    }
}

/// Reads the setting in force at a scope, and returns `None` if the registry shows none. Unlike [`read_in_force`], it
/// assumes nothing about inheritance, so it suits a caller that tests whether a setting is inherited.
pub async fn find_in_force(
    registry: &RegistryClient,
    setting: Setting,
    scope: &Subject,
) -> Result<Option<Value>, Failure> {
    unless_missing(registry.call(in_force(setting, scope)).await)
}

/// Returns the mode in a response or request, or `None` if it has no mode that is known here.
pub fn mode_in(setting: &Value) -> Option<Mode> {
    setting["mode"].as_str().and_then(Mode::parse)
}

/// Returns whether a response or request has a read-only mode.
pub fn is_frozen(setting: &Value) -> bool {
    mode_in(setting).is_some_and(Mode::is_read_only)
}

/// Returns the subject that a response with a configuration makes `subject` an alias of. An empty alias counts as none.
pub fn alias_in(config: &Value, subject: &Subject) -> Option<Subject> {
    ScopeConfig::of(config).alias_of(subject)
}
