//! Lists the data contract rules that a serializer would run when it writes a message, so that a tool which cannot run
//! them can warn or refuse.

use crate::{EnableAt, Rule, RuleMode, SchemaContent};

/// The data contract rules that a serializer runs when it writes a message, each as the text `name (TYPE)`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WriteRules {
    /// The rules that encrypt the message or a field of it.
    pub encrypting: Vec<String>,
    /// The rules that run on writing and do not encrypt.
    pub others: Vec<String>,
}

/// Whether a rule has no tags, or a tag that a field may have. This errs on the safe side: a tag counts if the metadata
/// or any of the `texts` contains it, or if it has a character that a schema's text might write as an escape.
fn may_apply_to_a_field(rule: &Rule, content: &SchemaContent, texts: &[&str]) -> bool {
    let Some(tags) = rule.tags.as_ref().filter(|tags| !tags.is_empty()) else { return true };
    tags.iter().any(|tag| {
        let may_be_escaped = !tag.0.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-. ".contains(&byte));
        let mut metadata_tag_sets = content.metadata.iter().flat_map(|metadata| metadata.tags.values());
        let is_in_metadata = metadata_tag_sets.any(|tag_set| tag_set.contains(tag));
        is_in_metadata || may_be_escaped || texts.iter().any(|text| text.contains(&tag.0))
    })
}

impl WriteRules {
    /// Collects the enabled rules that a serializer runs when it writes a message with this schema. A rule that
    /// encrypts fields is left out if it can apply to none. `referenced` are the texts of the schemas that the content
    /// refers to.
    pub fn of<'a>(content: &'a SchemaContent, referenced: impl IntoIterator<Item = &'a str>) -> Self {
        let mut rules = Self::default();
        let Some(rule_set) = content.rule_set.as_ref().filter(|rule_set| rule_set.enable_at != Some(EnableAt::None))
        else {
            return rules;
        };

        let texts: Vec<&str> = referenced.into_iter().chain([content.text.as_str()]).collect();
        for rule in rule_set.domain_rules.iter().chain(&rule_set.encoding_rules) {
            if rule.disabled || !matches!(rule.mode, RuleMode::Write | RuleMode::WriteRead) {
                continue;
            }

            let rule_type = rule.rule_type.as_deref().unwrap_or_default().to_uppercase();
            let name = format!("{} ({rule_type})", rule.name.as_deref().unwrap_or_default());
            if !rule_type.starts_with("ENCRYPT") {
                rules.others.push(name);
            } else if rule_type != "ENCRYPT" || may_apply_to_a_field(rule, content, &texts) {
                rules.encrypting.push(name);
            }
        }
        rules
    }

    /// Returns the error text for writing a message without running the rules, if one of them would encrypt it.
    pub fn refusal(&self) -> Option<String> {
        let names = self.encrypting.join(", ");
        (!names.is_empty()).then(|| {
            format!("the rule {names} would encrypt the message, and rules are not run here, so it would be clear text")
        })
    }

    /// Returns a warning that these rules are not run, with their names, or `None` if both lists are empty.
    pub fn warning(&self) -> Option<String> {
        let names = [&self.encrypting[..], &self.others].concat().join(", ");
        (!names.is_empty()).then(|| format!("these rules of the schema are not run: {names}"))
    }
}
