//! Holds the data contract rules and metadata that one level of `registrar.toml` declares, such as an environment or a
//! `[[subjects]]` entry. A list of rules or tags at a more specific level replaces the same list of a more general one.

use registrar_client::view::{Rules, has_type};
use registrar_model::Rule;
use serde_json::{Map, Value, json};

/// The tables `rules` and `metadata` that are declared for a schema, with their place in `registrar.toml`.
#[derive(Clone)]
pub struct RuleLayer {
    /// The place in `registrar.toml` that declares these rules and metadata, in words for messages, such as "the
    /// environment production".
    pub place: String,
    /// The data contract rules that this place of `registrar.toml` declares, in lists such as `domainRules`. It is
    /// empty if the place has no table `rules`.
    pub table: Map<String, Value>,
    /// The table `metadata` of this place in `registrar.toml`, if it has one.
    pub metadata: Option<Map<String, Value>>,
    /// Whether these rules and metadata belong to a `[[subjects]]` entry that matches the schema but does not apply,
    /// because another entry comes first.
    pub is_passed_over: bool,
}

/// Returns the list of a rule set in which an encryption rule belongs: `encodingRules` for `ENCRYPT_PAYLOAD`, and
/// otherwise `domainRules`.
pub(super) fn list_of(rule: &Rule) -> &'static str {
    if has_type(rule, "ENCRYPT_PAYLOAD") { "encodingRules" } else { "domainRules" }
}

/// Returns whether `rules` have a disabled rule that stands for `rule`, by its name or by its type and tags.
pub(super) fn disables(rules: &Rules, rule: &Rule) -> bool {
    let stands_for = |own: &Rule| own.name == rule.name || (own.rule_type == rule.rule_type && own.tags == rule.tags);
    rules.all().any(|own| own.disabled && stands_for(own))
}

impl RuleLayer {
    /// Parses the tables `rules` and `metadata` that this place of `registrar.toml` declares.
    pub fn rules(&self) -> Result<Rules, serde_json::Error> {
        Rules::from_json(&json!({"ruleSet": self.table, "metadata": self.metadata}))
    }

    /// Returns whether this place of `registrar.toml` declares the list in which `rule` belongs, such as `domainRules`.
    /// It then replaces that list of the more general places.
    pub fn replaces(&self, rule: &Rule) -> bool {
        self.table.contains_key(list_of(rule))
    }

    /// Returns whether this place of `registrar.toml` drops `rule`, which a more general place declares, on purpose: by
    /// an empty list, or by a disabled rule.
    pub fn drops_on_purpose(&self, rule: &Rule) -> bool {
        let has_empty_list = self.table.get(list_of(rule)).and_then(Value::as_array).is_some_and(Vec::is_empty);
        has_empty_list || self.rules().is_ok_and(|rules| disables(&rules, rule))
    }
}
