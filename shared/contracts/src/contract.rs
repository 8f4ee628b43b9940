//! `Contract`, a schema version as a serializer gets it: the schema with its references, metadata and rules.

use crate::encryption_rules::{EncryptionRule, encryption_rules};
use crate::rules::Rules;
use registrar_formats::{NamedText, Schema};
use registrar_model::{EnableAt, Metadata, Rule, RuleSet};

/// A data contract: a schema with its references, metadata and rules, as a serializer gets it.
#[derive(Clone, Copy)]
pub struct Contract<'a> {
    /// The parsed schema of the version.
    pub schema: &'a Schema,
    /// The texts of the schemas that this one refers to, directly or not. A caller may leave the list empty for
    /// Protobuf, or if it only asks about encryption, since the parsed schema already has the referenced types.
    pub references: &'a [NamedText],
    /// The data contract's metadata, such as the tags of its fields. For a version that is not registered yet, it is
    /// the metadata that would be stored.
    pub metadata: Option<&'a Metadata>,
    /// The data contract's rule set. For a version that is not registered yet, it is the rule set that would be stored.
    pub rule_set: Option<&'a RuleSet>,
}

impl<'a> Contract<'a> {
    /// Returns a contract without metadata and rules.
    pub fn new(schema: &'a Schema, references: &'a [NamedText]) -> Self {
        Self { schema, references, metadata: None, rule_set: None }
    }

    /// Returns this contract with its metadata and rule set replaced by those in `rules`.
    #[must_use]
    pub fn with_rules(self, rules: &'a Rules) -> Self {
        Self { metadata: rules.metadata.as_ref(), rule_set: rules.rule_set.as_ref(), ..self }
    }

    pub(crate) fn has_tags_or_rules(self) -> bool {
        self.active_rules().next().is_some()
            || self.metadata.is_some_and(|metadata| !metadata.tags.is_empty())
            || may_have_tags_key(self.schema.text())
            || self.schema.text().contains("confluent.field_meta")
            || self.may_have_inline_rules()
    }

    fn may_have_inline_rules(self) -> bool {
        let has_rules =
            |text: &str| text.contains("confluent:rules") || (text.contains("_meta)") && text.contains("expr"));
        has_rules(self.schema.text()) || self.references.iter().any(|reference| has_rules(&reference.text))
    }

    /// Returns the domain and encoding rules that are not disabled, or none if the rule set has `enableAt` NONE.
    /// Migration rules are left out, because they read the records of other versions.
    pub(crate) fn active_rules(self) -> impl Iterator<Item = &'a Rule> {
        let rule_set = self.rule_set.filter(|rules| rules.enable_at != Some(EnableAt::None));
        let rules = rule_set.into_iter().flat_map(|rules| rules.domain_rules.iter().chain(&rules.encoding_rules));
        rules.filter(|rule| !rule.disabled)
    }

    /// Returns the rules with which clients encrypt what they write.
    pub fn client_encryption(self) -> Vec<&'a Rule> {
        self.encryption_where(EncryptionRule::runs_in_clients)
    }

    /// Returns the rules that encrypt in clients, or else in a gateway or a server.
    pub(crate) fn any_encryption(self) -> Vec<&'a Rule> {
        self.encryption_where(EncryptionRule::runs_anywhere)
    }

    fn encryption_where(self, counts: fn(&EncryptionRule<'a>) -> bool) -> Vec<&'a Rule> {
        encryption_rules(self.rule_set).into_iter().filter(counts).map(|found| found.rule).collect()
    }
}

/// Returns whether a text may have the key `confluent:tags`, or a misspelling of it.
fn may_have_tags_key(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    text.contains("\"confluent") && text.contains("tag")
}
