//! The metadata and rules of a version, as a registry stores them or would store them.

use crate::files::text::LinkedSchema;
use registrar_client::Failure;
use registrar_client::view::{Rules, ScopeConfig};
use serde_json::Value;

/// A schema with the metadata and rules that hold for it.
#[derive(Clone, Copy)]
pub(crate) struct RuledSchema<'a> {
    pub(crate) schema: &'a LinkedSchema,
    pub(crate) rules: &'a Rules,
}

/// Reads the metadata and rules in the JSON of a `version`. `label` names it in an error.
pub(crate) fn rules_of(version: &Value, label: &str) -> Result<Rules, Failure> {
    Rules::from_json(version).map_err(|error| format!("the rules of {label} cannot be read: {error}").into())
}

/// Returns the metadata and rules that a registration with the body `given` stores, with all that it inherits.
pub(crate) fn effective_rules(
    given: &Value,
    inherited: Option<&Rules>,
    config: &ScopeConfig,
) -> Result<Rules, Failure> {
    let rules = Rules::from_json(given).and_then(|rules| Ok(config.parse_rules()?.apply(&rules, inherited)));
    rules.map_err(|error| format!("the metadata and rules cannot be read: {error}").into())
}
