//! A version as a serializer gets it: the schema with its metadata and rules.

use crate::explanation::Version;
use registrar_api as api;
use registrar_formats::{NamedText, Schema};
use registrar_model::{EnableAt, JavaString, Metadata, Rule, RuleKind, RuleMode, RuleSet};
use serde::de::Error as _;
use serde_json::{Error, Value};

/// A data contract: a schema with its references, metadata and rules, as a serializer gets it.
#[derive(Clone, Copy)]
pub struct Contract<'a> {
    /// The parsed schema of the version.
    pub schema: &'a Schema,
    /// The texts of all schemas that this one refers to, directly or not.
    pub references: &'a [NamedText],
    /// The metadata that the version has or will have.
    pub metadata: Option<&'a Metadata>,
    /// The rules that the version has or will have.
    pub rule_set: Option<&'a RuleSet>,
}

/// The metadata and rules of a version or of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rules {
    /// The tags and properties. In a request, `None` inherits the metadata of the latest version.
    pub metadata: Option<Metadata>,
    /// The domain, migration and encoding rules. In a request, `None` inherits the rules of the latest version.
    pub rule_set: Option<RuleSet>,
}

impl<'a> From<&'a Version> for Contract<'a> {
    fn from(version: &'a Version) -> Self {
        Self::new(&version.schema, &version.references)
    }
}

impl<'a> Contract<'a> {
    /// Returns a contract without metadata and rules.
    pub fn new(schema: &'a Schema, references: &'a [NamedText]) -> Self {
        Self { schema, references, metadata: None, rule_set: None }
    }

    /// Returns the same schema with these metadata and rules.
    #[must_use]
    pub fn with_rules(self, rules: &'a Rules) -> Self {
        Self { metadata: rules.metadata.as_ref(), rule_set: rules.rule_set.as_ref(), ..self }
    }

    pub(super) fn has_tags_or_rules(self) -> bool {
        self.active_rules().next().is_some()
            || self.metadata.is_some_and(|metadata| !metadata.tags.is_empty())
            || self.schema.text().to_ascii_lowercase().contains("\"confluent:tags\"")
            || self.schema.text().contains("confluent.field_meta")
            || self.may_have_inline_rules()
    }

    fn may_have_inline_rules(self) -> bool {
        let has_rules =
            |text: &str| text.contains("confluent:rules") || (text.contains("_meta)") && text.contains("expr"));
        has_rules(self.schema.text()) || self.references.iter().any(|reference| has_rules(&reference.text))
    }

    pub(super) fn encrypts_fields(self) -> bool {
        self.active_rules().any(|rule| has_type(rule, "ENCRYPT"))
    }

    /// Returns the rules that run on the records of this version. Migration rules read those of other versions.
    pub(super) fn active_rules(self) -> impl Iterator<Item = &'a Rule> {
        let rule_set = self.rule_set.filter(|rules| rules.enable_at != Some(EnableAt::None));
        let rules = rule_set.into_iter().flat_map(|rules| rules.domain_rules.iter().chain(&rules.encoding_rules));
        rules.filter(|rule| !rule.disabled)
    }

    pub(super) fn runs_in_clients(self) -> bool {
        matches!(self.rule_set.and_then(|rules| rules.enable_at), None | Some(EnableAt::All | EnableAt::Client))
    }
}

impl Rules {
    /// Reads the members `metadata` and `ruleSet` of a request or a response.
    pub fn from_json(body: &Value) -> Result<Self, Error> {
        Self::read(&body["metadata"], &body["ruleSet"])
    }

    /// Returns whether a rule is about the encryption of fields.
    pub fn has_field_encryption(&self) -> bool {
        self.rule_set.iter().flat_map(|rules| &rules.domain_rules).any(|rule| has_type(rule, "ENCRYPT"))
    }

    /// Returns whether a rule is about the encryption of fields or of whole records.
    pub fn has_encryption(&self) -> bool {
        let mut rules = self.rule_set.iter().flat_map(|rules| rules.domain_rules.iter().chain(&rules.encoding_rules));
        rules.any(is_encryption)
    }

    /// Returns the rules of all categories, also those that are disabled.
    pub fn all(&self) -> impl Iterator<Item = &Rule> {
        self.rule_set.iter().flat_map(RuleSet::rules)
    }

    /// Returns what a registration with these members stores after the version `previous`, under the subject's
    /// configuration (rest-api.md §6.1 C4).
    pub fn effective(&self, previous: Option<&Self>, config: &Value) -> Result<Self, Error> {
        let defaults = Self::read(&config["defaultMetadata"], &config["defaultRuleSet"])?;
        let overrides = Self::read(&config["overrideMetadata"], &config["overrideRuleSet"])?;
        let metadata = self.metadata.clone().or_else(|| previous?.metadata.clone());
        let rule_set = self.rule_set.clone().or_else(|| previous?.rule_set.clone());
        let metadata = [defaults.metadata, metadata, overrides.metadata].into_iter().flatten();
        let rule_sets = [defaults.rule_set, rule_set, overrides.rule_set].into_iter().flatten();
        Ok(Self {
            metadata: metadata.reduce(|left, right| left.merged(&right)),
            rule_set: rule_sets.reduce(|left, right| left.merged(&right)),
        })
    }

    fn read(metadata: &Value, rule_set: &Value) -> Result<Self, Error> {
        let metadata: Option<api::Metadata<'_>> = serde_json::from_value(with_texts(metadata, false))?;
        let rule_set: Option<api::RuleSet<'_>> = serde_json::from_value(with_texts(rule_set, false))?;
        Ok(Self { metadata: metadata.map(Metadata::from), rule_set: rule_set.map(read_rule_set).transpose()? })
    }
}

/// Converts the scalars in metadata or rules as a registry does: numbers and booleans become strings, and the flag
/// `disabled` of a rule becomes a boolean. `is_item` says whether `value` is in a list, where each object is a rule.
fn with_texts(value: &Value, is_item: bool) -> Value {
    let member = |(key, value): (&String, &Value)| {
        let read = with_texts(value, false);
        let is_flag = is_item && key == "disabled";
        let flag = if is_flag { read.as_str().and_then(|text| text.parse().ok()) } else { None };
        (key.clone(), flag.map_or(read, Value::Bool))
    };
    match value {
        Value::Bool(_) | Value::Number(_) => value.to_string().into(),
        Value::Array(items) => items.iter().map(|item| with_texts(item, true)).collect(),
        Value::Object(members) => members.iter().map(member).collect(),
        Value::Null | Value::String(_) => value.clone(),
    }
}

fn read_rule_set(rule_set: api::RuleSet<'_>) -> Result<RuleSet, Error> {
    let read_all = |rules: Vec<api::Rule<'_>>| rules.into_iter().map(read_rule).collect::<Result<Vec<_>, _>>();
    Ok(RuleSet {
        migration_rules: read_all(rule_set.migration_rules)?,
        domain_rules: read_all(rule_set.domain_rules)?,
        encoding_rules: read_all(rule_set.encoding_rules)?,
        enable_at: read_choice(rule_set.enable_at.as_deref(), EnableAt::ALL, EnableAt::name)?,
    })
}

fn read_rule(rule: api::Rule<'_>) -> Result<Rule, Error> {
    let params = rule.params.0.into_iter().map(|(name, value)| (JavaString::from(&*name), value.into_owned()));
    Ok(Rule {
        name: rule.name.map(String::from),
        doc: rule.doc.map(String::from),
        kind: read_choice(rule.kind.as_deref(), RuleKind::ALL, RuleKind::name)?.unwrap_or_default(),
        mode: read_choice(rule.mode.as_deref(), RuleMode::ALL, RuleMode::name)?.unwrap_or_default(),
        rule_type: rule.rule_type.map(String::from),
        tags: Some(rule.tags.iter().map(|tag| JavaString::from(&**tag)).collect()),
        params: Some(params.collect()),
        expr: rule.expr.map(String::from),
        on_success: rule.on_success.map(String::from),
        on_failure: rule.on_failure.map(String::from),
        disabled: rule.disabled,
    })
}

fn read_choice<T: Copy>(given: Option<&str>, choices: &[T], name: fn(T) -> &'static str) -> Result<Option<T>, Error> {
    let Some(given) = given else { return Ok(None) };
    let choice = choices.iter().copied().find(|choice| name(*choice).eq_ignore_ascii_case(given));
    choice.map(Some).ok_or_else(|| {
        let names: Vec<_> = choices.iter().copied().map(name).collect();
        Error::custom(format!("{given} is not one of {}", names.join(", ")))
    })
}

/// Returns whether a rule is about the encryption of fields or of whole records.
pub fn is_encryption(rule: &Rule) -> bool {
    has_type(rule, "ENCRYPT") || has_type(rule, "ENCRYPT_PAYLOAD")
}

/// Returns a rule's name for messages, or "without a name", so that either can follow "the rule".
pub fn rule_name(rule: &Rule) -> &str {
    rule.name.as_deref().unwrap_or("without a name")
}

pub(super) fn rule_tags(rule: &Rule) -> impl Iterator<Item = &str> {
    rule.tags.iter().flatten().map(JavaString::as_str)
}

/// Returns whether a rule has this type. Case is ignored, since serializers look an executor up by the upper-case type.
pub(super) fn has_type(rule: &Rule, rule_type: &str) -> bool {
    rule.rule_type.as_deref().is_some_and(|given| given.eq_ignore_ascii_case(rule_type))
}
