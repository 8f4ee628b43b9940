//! Normalizes and compares the configurations that registries return, and builds the request that sets one
//! (rest-api.md §3.9).

use crate::inheritance;
use crate::inventory::LEVEL;
use crate::version::{tidy_metadata, tidy_rules};
use registrar_client::view::NOT_INHERITED;
use serde_json::Value;

pub(crate) const MEMBERS: [&str; 16] = [
    "alias",
    "aliasForDeks",
    "normalize",
    "validateFields",
    "validateNewSchemas",
    "validateRules",
    LEVEL,
    "compatibilityPolicy",
    "compatibilityGroup",
    "defaultMetadata",
    "overrideMetadata",
    "defaultRuleSet",
    "overrideRuleSet",
    "allowMisreadValues",
    "owner",
    NOT_INHERITED,
];

/// The JSON name of the compatibility level in requests, and in the responses of some registries.
const LEVEL_IN_REQUESTS: &str = "compatibility";

/// Returns a configuration in a form that can be compared: only the known members that are neither null nor an empty
/// string, with the level under one name.
pub(crate) fn tidy(config: &Value) -> Value {
    let member = |name: &'static str| {
        let mut value = match config.get(name) {
            Some(value) => value.clone(),
            None if name == LEVEL => config.get(LEVEL_IN_REQUESTS)?.clone(),
            None => return None,
        };
        if name.ends_with("Metadata") {
            tidy_metadata(&mut value);
        } else if name.ends_with("RuleSet") {
            tidy_rules(&mut value);
        }
        (!value.is_null() && value != "").then_some((name, value))
    };
    MEMBERS.into_iter().filter_map(member).collect()
}

/// Returns the names of a configuration's non-null members that this release does not know. `subject` counts as known,
/// because a record of the schemas topic repeats it.
pub(crate) fn unknown_members(config: &Value) -> Vec<String> {
    let is_known = |name: &str| MEMBERS.contains(&name) || [LEVEL_IN_REQUESTS, "subject"].contains(&name);
    let members = config.as_object().into_iter().flatten();
    members.filter(|(name, value)| !is_known(name) && !value.is_null()).map(|(name, _)| name.clone()).collect()
}

/// Returns the body of a `PUT /config` that replaces a whole configuration with `config`. Options that `config` lacks
/// are sent as `null`. The registry keeps its list of opt-outs unless `config` has one.
pub(crate) fn request(config: &Value) -> Value {
    MEMBERS
        .into_iter()
        .filter(|&name| name != NOT_INHERITED || !config[name].is_null())
        .map(|name| (if name == LEVEL { LEVEL_IN_REQUESTS } else { name }, config[name].clone()))
        .collect()
}

/// Returns the names of the members in which two configurations differ: the one that is `set`, and the one that a
/// registry has `answered`. If `set` has no compatibility level, the level is ignored, since a server may fill one in.
/// So are the opt-outs, if it has no list of them.
pub(crate) fn differences(set: &Value, answered: &Value) -> Vec<&'static str> {
    let differs = |&name: &&str| match name {
        LEVEL | NOT_INHERITED if set[name].is_null() => false,
        NOT_INHERITED => inheritance::opt_outs(set) != inheritance::opt_outs(answered),
        _ => set[name] != answered[name],
    };
    MEMBERS.into_iter().filter(differs).collect()
}
