//! The rules that a serializer runs before it writes a message, for those who write one without running them.

use crate::{EnableAt, Rule, RuleMode, SchemaContent};

/// The rules of a version that apply to a written message, each as its name and type.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WriteRules {
    /// Those that encrypt the message or a field of it.
    pub encrypting: Vec<String>,
    /// All others.
    pub others: Vec<String>,
}

impl WriteRules {
    /// `referenced` are the texts that the content refers to. A tag counts as used if any text names it, which errs on
    /// the safe side.
    pub fn of<'a>(content: &'a SchemaContent, referenced: impl IntoIterator<Item = &'a str>) -> Self {
        let mut rules = Self::default();
        let Some(set) = content.rule_set.as_ref().filter(|set| set.enable_at != Some(EnableAt::None)) else {
            return rules;
        };

        let texts: Vec<&str> = referenced.into_iter().chain([content.text.as_str()]).collect();
        let in_metadata: Vec<_> =
            content.metadata.iter().flat_map(|metadata| metadata.tags.values().flatten()).collect();
        let may_be_escaped =
            |tag: &str| !tag.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-. ".contains(&byte));
        let reaches_a_field = |rule: &Rule| {
            let mut tags = rule.tags.iter().flatten().peekable();
            tags.peek().is_none()
                || tags.any(|tag| {
                    in_metadata.contains(&tag)
                        || may_be_escaped(&tag.0)
                        || texts.iter().any(|text| text.contains(&tag.0))
                })
        };

        let all = set.domain_rules.iter().chain(&set.encoding_rules);
        for rule in all.filter(|rule| !rule.disabled && matches!(rule.mode, RuleMode::Write | RuleMode::WriteRead)) {
            let kind = rule.rule_type.as_deref().unwrap_or_default().to_uppercase();
            let name = format!("{} ({kind})", rule.name.as_deref().unwrap_or_default());
            if !kind.starts_with("ENCRYPT") {
                rules.others.push(name);
            } else if kind != "ENCRYPT" || reaches_a_field(rule) {
                rules.encrypting.push(name);
            }
        }
        rules
    }

    /// Why no message may be written without the rules.
    pub fn refusal(&self) -> Option<String> {
        let names = self.encrypting.join(", ");
        (!names.is_empty()).then(|| {
            format!("the rule {names} would encrypt the message, and rules are not run here, so it would be clear text")
        })
    }

    /// What a message that is written all the same lacks.
    pub fn warning(&self) -> Option<String> {
        let names = [&self.encrypting[..], &self.others].concat().join(", ");
        (!names.is_empty()).then(|| format!("these rules of the schema are not run: {names}"))
    }
}
