//! The JSON types for content rules (checks of new schemas), and for the result of a registration's dry run.

use crate::Text;
#[cfg(feature = "schemars")]
use crate::describe::choice;
use registrar_model as model;
use serde::{Deserialize, Serialize};

/// A check that the registry makes on new schemas, such as a size limit or a naming convention.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct ContentRule<'a> {
    /// The rule's unique name: up to 100 letters, digits, `.`, `_` and `-`.
    pub name: Text<'a>,
    /// The kind of check that the rule makes, such as `MaxSize`.
    #[cfg_attr(feature = "schemars", schemars(with = "choice::ContentRuleType"))]
    pub rule_type: Text<'a>,
    /// The parameters of the check, as JSON text. They depend on the rule's type.
    pub config: Text<'a>,
    /// ERROR refuses a schema that breaks the rule; WARN registers it with a warning.
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Severity"))]
    pub level: Text<'a>,
    /// Patterns for the subjects that the rule applies to, in which `*` is any text: `orders-*` in the default context,
    /// `:*:orders-*` in every context. An empty list means all subjects.
    #[serde(default)]
    pub subjects: Vec<Text<'a>>,
    /// The schema types that the rule applies to. An empty list means all types.
    #[serde(default)]
    #[cfg_attr(feature = "schemars", schemars(with = "Vec<choice::SchemaType>"))]
    pub schema_types: Vec<Text<'a>>,
    /// What the rule is for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub description: Option<Text<'a>>,
    /// Whether the rule is applied.
    pub active: bool,
    /// What the rule says about the subjects that a dry run names. Other responses lack it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trials: Option<Vec<RuleTrial>>,
}

/// What a content rule says about the next version of a subject, if that is like its latest.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct RuleTrial {
    /// The subject, with its context unless that is the default one.
    pub subject: String,
    /// The first violation of the rule; absent if the version passes or is not judged.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// `true` if the version is not judged, because it cannot be decrypted or the caller may not read an import.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unjudged: bool,
}

/// The response to a dry run of a registration: the result that a real registration would have now.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Validation {
    /// Whether the registration would succeed.
    pub is_valid: bool,
    /// The error code with which the registration would be refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error_code: Option<u16>,
    /// The message with which the registration would be refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// Whether the registration would create a new version instead of returning an existing one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub is_new: Option<bool>,
    /// The version number that the registration would return; absent if it would fail, or if the caller may not read
    /// the subject.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(range(min = 1)))]
    pub version: Option<u32>,
    /// The schema id of the existing version that the registration would return.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<u32>,
    /// Whether the schema is compatible with earlier versions. It is absent with `force`, and if another error has
    /// ended the checks first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub is_compatible: Option<bool>,
    /// True if the server has taken into account the request's `pending`, the writes that would come first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub used_pending: Option<bool>,
    /// The reasons that were found for refusing the registration: first broken content rules, then failures of other
    /// checks.
    #[serde(default)]
    pub errors: Vec<String>,
    /// The violations of rules of level WARN.
    #[serde(default)]
    pub warnings: Vec<String>,
    /// The violations of content rules of level ERROR or WARN, each with its rule, level, path and message.
    #[serde(default)]
    pub violations: Vec<Violation>,
}

/// A place where a schema breaks a content rule.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Violation {
    /// The name of the rule.
    pub rule: String,
    /// ERROR refuses a schema that breaks the rule; WARN registers it with a warning.
    #[cfg_attr(feature = "schemars", schemars(with = "choice::Severity"))]
    pub level: String,
    /// The path of the field or type that breaks the rule; absent if the schema as a whole does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
    /// What is wrong.
    pub message: String,
    /// The check of a `Lint` rule that is broken, such as `data-loss`; absent if the caller may not see its details.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub check: Option<String>,
    /// How to register an intended change anyway. Only the last violation of a `Lint` rule of level ERROR has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub advice: Option<String>,
}

impl<'a> From<&'a model::ContentRule> for ContentRule<'a> {
    fn from(rule: &'a model::ContentRule) -> Self {
        Self {
            name: rule.name.as_str().into(),
            rule_type: rule.rule_type.name().into(),
            config: Text::from(&rule.config),
            level: rule.severity.name().into(),
            subjects: rule.subjects.iter().map(|glob| Text::from(&*glob.0)).collect(),
            schema_types: rule.schema_types.iter().map(|one| one.name().into()).collect(),
            description: rule.description.as_ref().map(Text::from),
            active: rule.is_active,
            trials: None,
        }
    }
}
