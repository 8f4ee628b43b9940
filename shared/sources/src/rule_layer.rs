//! One table `rules` of `registrar.toml`. A list in a narrower table replaces the list of a more general one.

use registrar_client::view::{Rules, has_type};
use registrar_model::Rule;
use serde_json::{Map, Value, json};

/// A table `rules` that is declared for a schema, with its place in `registrar.toml`.
#[derive(Clone)]
pub(crate) struct RuleLayer {
    /// The place in words, such as "the environment production".
    pub(crate) place: String,
    /// The table's lists of rules. It is empty for the schema's `[[subjects]]` entry if that has no rules.
    pub(crate) table: Map<String, Value>,
    /// Whether the table belongs to a matching `[[subjects]]` entry that does not apply, because another comes first.
    pub(crate) is_passed_over: bool,
}

/// Returns the name of the list in which an encryption rule works.
pub(crate) fn list_of(rule: &Rule) -> &'static str {
    if has_type(rule, "ENCRYPT_PAYLOAD") { "encodingRules" } else { "domainRules" }
}

impl RuleLayer {
    /// Returns the table's rules as types.
    pub(crate) fn rules(&self) -> Result<Rules, serde_json::Error> {
        Rules::from_json(&json!({"ruleSet": self.table}))
    }

    /// Returns whether the table has the list in which `rule` stands, and so replaces that list.
    pub(crate) fn replaces(&self, rule: &Rule) -> bool {
        self.table.contains_key(list_of(rule))
    }

    /// Returns whether the table drops a more general rule on purpose: by an empty list, or by disabling its name.
    pub(crate) fn drops_on_purpose(&self, rule: &Rule) -> bool {
        let has_empty_list = self.table.get(list_of(rule)).and_then(Value::as_array).is_some_and(Vec::is_empty);
        has_empty_list || self.rules().is_ok_and(|rules| rules.namesake(rule).is_some_and(|own| own.disabled))
    }
}
