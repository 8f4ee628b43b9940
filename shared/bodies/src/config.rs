//! Reads the JSON body of a configuration update (rest-api.md §3.9, §4.5).

use crate::read::{BodyError, Members, boolean, list, string};
use crate::{metadata, rule_set};
use registrar_api as api;
use registrar_formats::json_text::{JsonKind, Value};
use registrar_model::{Config, ConfigOption, ConfigOptions, ConfigUpdate, Level, Policy, Update};

/// Why the body of a configuration update is refused.
#[derive(Debug)]
pub enum ConfigError {
    /// A member has the wrong type, or a value that is not supported.
    Body(BodyError),
    /// The compatibility level does not exist.
    UnknownLevel,
}

impl From<BodyError> for ConfigError {
    fn from(error: BodyError) -> Self {
        Self::Body(error)
    }
}

/// Reads the body of a configuration update. An unknown compatibility level is refused. An unknown
/// `compatibilityPolicy` clears that setting, as in Confluent's server.
pub fn read(value: Value<'_>) -> Result<ConfigUpdate, ConfigError> {
    let members = Members::like::<api::ConfigUpdateRequest<'_>>(value)?;
    if let Update::Set(_) = members.update("provenanceAlgorithm", string)? {
        return Err(BodyError("The option provenanceAlgorithm is not supported; leave it out".to_owned()).into());
    }

    let level = members.update("compatibility", string)?;
    let policy = members.update("compatibilityPolicy", string)?;
    let update = ConfigUpdate {
        alias: members.update("alias", string)?,
        alias_for_deks: members.update("aliasForDeks", string)?,
        normalize: members.update("normalize", boolean)?,
        validate_fields: members.update("validateFields", boolean)?,
        validate_new_schemas: members.update("validateNewSchemas", boolean)?,
        validate_rules: members.update("validateRules", boolean)?,
        allow_misread_values: members.update("allowMisreadValues", boolean)?,
        owner: members.update("owner", owner)?,
        level: Update::Keep,
        policy: parsed(&policy, |name| Policy::parse(name).map_or(Update::Clear, Update::Set)),
        compatibility_group: members.update("compatibilityGroup", string)?,
        default_metadata: members.update("defaultMetadata", metadata::read)?,
        override_metadata: members.update("overrideMetadata", metadata::read)?,
        default_rule_set: members.update("defaultRuleSet", rule_set::read)?,
        override_rule_set: members.update("overrideRuleSet", rule_set::read)?,
        opt_outs: members.update("notInherited", options)?,
    };
    if let Update::Set(name) = &level
        && Level::parse(name).is_none()
    {
        return Err(ConfigError::UnknownLevel);
    }
    Ok(ConfigUpdate { level: parsed(&level, |name| Level::parse(name).map_or(Update::Clear, Update::Set)), ..update })
}

/// Reads the name of an owner.
pub fn owner(value: Value<'_>) -> Result<Option<String>, BodyError> {
    let Some(name) = string(value)? else { return Ok(None) };
    if !Config::is_owner(&name) {
        return Err(BodyError(format!(
            "An owner has at most {} bytes, and no control character",
            Config::MAX_OWNER_BYTES
        )));
    }
    Ok(Some(name))
}

/// Reads a list of the names of options.
fn options(value: Value<'_>) -> Result<Option<ConfigOptions>, BodyError> {
    if value.kind() == JsonKind::Null {
        return Ok(None);
    }
    let option = |name: &String| {
        ConfigOption::parse(name).ok_or_else(|| {
            let known: Vec<_> = ConfigOption::ALL.iter().map(|option| option.name()).collect();
            BodyError(format!("notInherited has the unknown option {name:?}; the options are {}", known.join(", ")))
        })
    };
    list(value, string)?.map(|names| names.iter().map(option).collect()).transpose()
}

fn parsed<T>(update: &Update<String>, parse: impl Fn(&str) -> Update<T>) -> Update<T> {
    match update {
        Update::Keep => Update::Keep,
        Update::Clear => Update::Clear,
        Update::Set(name) => parse(name),
    }
}
