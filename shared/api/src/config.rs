//! The JSON types for configurations and modes (rest-api.md §3.9, §3.10).

#[cfg(feature = "schemars")]
use crate::describe::choice;
use crate::read::present;
use crate::{Metadata, RuleSet, Text};
use registrar_model as model;
use serde::{Deserialize, Serialize};

/// The configuration of a subject, a context or the registry. Members that are not set are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Config<'a> {
    /// The subject to which requests for the configured subject are redirected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alias: Option<Text<'a>>,
    /// The subject to which requests to the key registry for this subject are redirected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alias_for_deks: Option<Text<'a>>,
    /// Whether schemas are normalized.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub normalize: Option<bool>,
    /// Whether new schemas get stricter checks of their fields, such as that no field has a name that the metadata
    /// reserve.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub validate_fields: Option<bool>,
    /// Whether new schemas must follow the strict rules of their language, such as those for default values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub validate_new_schemas: Option<bool>,
    /// An option that is only stored for clients. The server does not act on it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub validate_rules: Option<bool>,
    /// Which earlier versions a new one must be compatible with, and in which direction.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Level"))]
    pub compatibility_level: Option<Text<'a>>,
    /// How strict the compatibility check is. `LENIENT` allows more changes of a JSON Schema than `STRICT`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Policy"))]
    pub compatibility_policy: Option<Text<'a>>,
    /// A metadata property whose value divides versions into groups; only versions of one group are compared.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compatibility_group: Option<Text<'a>>,
    /// Metadata of each new schema, unless its registration sets the same property or path.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_metadata: Option<Metadata<'a>>,
    /// Metadata of each new schema, even if its registration sets the same property or path.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub override_metadata: Option<Metadata<'a>>,
    /// Rules of each new schema, unless its registration has a rule of the same name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_rule_set: Option<RuleSet<'a>>,
    /// Rules of each new schema, which replace rules of the same name in its registration.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub override_rule_set: Option<RuleSet<'a>>,
    /// Whether a new version may read old values as other ones, because all consumers use the writer's schema. This is an
    /// extension.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allow_misread_values: Option<bool>,
    /// The team or person that is responsible, in up to 200 bytes. It changes no version or id. This is an extension.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<Text<'a>>,
    /// The options that are neither set nor inherited, and so have the server's default. Only a request with
    /// `stored=true` gets this extension.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_inherited: Option<Vec<Text<'a>>>,
}

/// An update of a configuration: a missing member stays as it is, and null clears it. The response has the same form,
/// with all members that are set after the update.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "schemars", schemars(extend("nullable" = true)))]
pub struct ConfigUpdateRequest<'a> {
    /// The subject to which requests for the configured subject are redirected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alias: Option<Text<'a>>,
    /// The subject to which requests to the key registry for this subject are redirected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alias_for_deks: Option<Text<'a>>,
    /// Whether schemas are normalized.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub normalize: Option<bool>,
    /// Whether new schemas get stricter checks of their fields, such as that no field has a name that the metadata
    /// reserve.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub validate_fields: Option<bool>,
    /// Whether new schemas must follow the strict rules of their language, such as those for default values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub validate_new_schemas: Option<bool>,
    /// An option that is only stored for clients. The server does not act on it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub validate_rules: Option<bool>,
    /// Which earlier versions a new one must be compatible with, and in which direction.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Level"))]
    pub compatibility: Option<Text<'a>>,
    /// How strict the compatibility check is. `LENIENT` allows more changes of a JSON Schema than `STRICT`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Policy"))]
    pub compatibility_policy: Option<Text<'a>>,
    /// A metadata property whose value divides versions into groups; only versions of one group are compared.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compatibility_group: Option<Text<'a>>,
    /// Metadata of each new schema, unless its registration sets the same property or path.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_metadata: Option<Metadata<'a>>,
    /// Metadata of each new schema, even if its registration sets the same property or path.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub override_metadata: Option<Metadata<'a>>,
    /// Rules of each new schema, unless its registration has a rule of the same name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_rule_set: Option<RuleSet<'a>>,
    /// Rules of each new schema, which replace rules of the same name in its registration.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub override_rule_set: Option<RuleSet<'a>>,
    /// Whether a new version may read old values as other ones, because all consumers use the writer's schema. This is an
    /// extension.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allow_misread_values: Option<bool>,
    /// The team or person that is responsible, in up to 200 bytes. It changes no version or id. This is an extension.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub owner: Option<Text<'a>>,
    /// The options that are not to be inherited, by their names in `GET /config`. With this extension, an upgrade or an
    /// import keeps what was in force. An option leaves the list when it is set or cleared.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_inherited: Option<Vec<Text<'a>>>,
    /// Confluent's option for tracking fields across versions, which is not supported. Any value is refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub provenance_algorithm: Option<Text<'a>>,
}

/// The mode of a subject, a context or the registry; an empty object if no mode is set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Mode<'a> {
    /// The name of the mode, such as `READWRITE` or `IMPORT`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Mode"))]
    pub mode: Option<Text<'a>>,
}

/// The mode to set. The response repeats the request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schemars", schemars(extend("nullable" = true)))]
#[allow(clippy::doc_markdown, reason = "the comment is the description in the OpenAPI document")]
pub struct ModeUpdateRequest<'a> {
    /// READWRITE, READONLY, READONLY_OVERRIDE, IMPORT or FORWARD, in any case; null clears it.
    #[serde(default, deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub mode: Option<Option<Text<'a>>>,
}

impl<'a> From<&'a model::Config> for Config<'a> {
    fn from(config: &'a model::Config) -> Self {
        let text = |value: &'a Option<String>| value.as_deref().filter(|text| !text.is_empty()).map(Text::from);
        Self {
            alias: text(&config.alias),
            alias_for_deks: text(&config.alias_for_deks),
            normalize: config.normalize,
            validate_fields: config.validate_fields,
            validate_new_schemas: config.validate_new_schemas,
            validate_rules: config.validate_rules,
            allow_misread_values: config.allow_misread_values,
            owner: config.owner.as_ref().map(Text::from),
            compatibility_level: config.level.map(|level| level.name().into()),
            compatibility_policy: config.policy.map(|policy| policy.name().into()),
            compatibility_group: text(&config.compatibility_group),
            default_metadata: config.default_metadata.as_ref().map(Metadata::from),
            override_metadata: config.override_metadata.as_ref().map(Metadata::from),
            default_rule_set: config.default_rule_set.as_ref().map(RuleSet::from),
            override_rule_set: config.override_rule_set.as_ref().map(RuleSet::from),
            not_inherited: not_inherited(config),
        }
    }
}

impl<'a> From<&'a model::Config> for ConfigUpdateRequest<'a> {
    fn from(config: &'a model::Config) -> Self {
        let text = |value: &'a Option<String>| value.as_deref().map(Text::from);
        Self {
            alias: text(&config.alias),
            alias_for_deks: text(&config.alias_for_deks),
            normalize: config.normalize,
            validate_fields: config.validate_fields,
            validate_new_schemas: config.validate_new_schemas,
            validate_rules: config.validate_rules,
            allow_misread_values: config.allow_misread_values,
            owner: config.owner.as_ref().map(Text::from),
            compatibility: config.level.map(|level| level.name().into()),
            compatibility_policy: config.policy.map(|policy| policy.name().into()),
            compatibility_group: text(&config.compatibility_group),
            default_metadata: config.default_metadata.as_ref().map(Metadata::from),
            override_metadata: config.override_metadata.as_ref().map(Metadata::from),
            default_rule_set: config.default_rule_set.as_ref().map(RuleSet::from),
            override_rule_set: config.override_rule_set.as_ref().map(RuleSet::from),
            not_inherited: not_inherited(config),
            provenance_algorithm: None,
        }
    }
}

fn not_inherited(config: &model::Config) -> Option<Vec<Text<'static>>> {
    let names: Vec<_> = config.opt_outs().iter().map(|option| option.name().into()).collect();
    (!names.is_empty()).then_some(names)
}

impl From<Option<model::Mode>> for Mode<'_> {
    fn from(mode: Option<model::Mode>) -> Self {
        Self { mode: mode.map(|mode| mode.name().into()) }
    }
}

impl<'a> From<&'a model::Update<String>> for ModeUpdateRequest<'a> {
    fn from(update: &'a model::Update<String>) -> Self {
        let mode = match update {
            model::Update::Keep => None,
            model::Update::Clear => Some(None),
            model::Update::Set(name) => Some(Some(name.into())),
        };
        Self { mode }
    }
}
