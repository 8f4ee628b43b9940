//! The JSON types for a schema's references, metadata, rules and tags (rest-api.md §3.4 to §3.7). Requests have the
//! same objects.

#[cfg(feature = "schemars")]
use crate::describe::choice;
use crate::read::{latest, or_default, or_latest};
use crate::{Entries, Text};
use registrar_model::{self as model, JavaString};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// A schema's reference to another schema, which is a version of a subject.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schemars", schemars(extend("required" = [])))]
pub struct SchemaReference<'a> {
    /// The name by which the referring schema's text knows the other schema: a type name, a URI or an import path.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "str::is_empty")]
    pub name: Text<'a>,
    /// The subject of the referenced schema.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "str::is_empty")]
    pub subject: Text<'a>,
    /// The version of the referenced schema in its subject; -1 in a request means the latest.
    #[serde(default = "latest", deserialize_with = "or_latest")]
    pub version: i32,
}

/// Information about a schema beside its text. Empty members are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
pub struct Metadata<'a> {
    /// The tags of records and fields, by the path of the record or field.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Entries::is_empty")]
    pub tags: Entries<'a, Vec<Text<'a>>>,
    /// Free-form properties of the schema, such as `owner`, by name.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Entries::is_empty")]
    pub properties: Entries<'a, Text<'a>>,
    /// Names of the properties with secret values.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub sensitive: Vec<Text<'a>>,
}

/// The data contract rules of a schema, which clients run. Empty lists are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct RuleSet<'a> {
    /// The rules that migrate a message from one version of the schema to another.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub migration_rules: Vec<Rule<'a>>,
    /// The rules that check or transform a message's values when it is written or read.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub domain_rules: Vec<Rule<'a>>,
    /// The rules that work on a message's serialized bytes.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub encoding_rules: Vec<Rule<'a>>,
    /// Where the rules run.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::EnableAt"))]
    pub enable_at: Option<Text<'a>>,
}

/// One data contract rule of a schema. Responses leave out empty members.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "schemars", schemars(extend("required" = [])))]
pub struct Rule<'a> {
    /// A name that is unique in the rule set; a request must have it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<Text<'a>>,
    /// The purpose of the rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub doc: Option<Text<'a>>,
    /// Whether the rule transforms a message or checks a condition; TRANSFORM if absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::RuleKind"))]
    pub kind: Option<Text<'a>>,
    /// When the rule runs; WRITEREAD if absent.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schemars", schemars(with = "choice::RuleMode"))]
    pub mode: Option<Text<'a>>,
    /// The engine of the rule, such as CEL; a request must have it.
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub rule_type: Option<Text<'a>>,
    /// Tags of the fields that the rule applies to.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Vec::is_empty")]
    pub tags: Vec<Text<'a>>,
    /// Parameters for the engine that runs the rule.
    #[serde(default, deserialize_with = "or_default", skip_serializing_if = "Entries::is_empty")]
    pub params: Entries<'a, Text<'a>>,
    /// The expression of the rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub expr: Option<Text<'a>>,
    /// The action that a client takes if the rule succeeds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub on_success: Option<Text<'a>>,
    /// The action that a client takes if the rule fails, such as `ERROR` or `DLQ`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub on_failure: Option<Text<'a>>,
    /// Whether the rule is disabled; false if absent.
    #[serde(default, deserialize_with = "or_default")]
    pub disabled: bool,
}

/// The tags of one record or field of a schema.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[cfg_attr(feature = "schemars", schemars(extend("required" = ["schemaEntity"])))]
pub struct SchemaTags<'a> {
    /// The record or field that has the tags.
    pub schema_entity: SchemaEntity<'a>,
    /// The tags of the record or field, such as `PII`.
    #[serde(default, deserialize_with = "or_default")]
    pub tags: Cow<'a, [String]>,
}

/// A record or a field of a schema.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemars", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SchemaEntity<'a> {
    /// The path of the record or field: the names from the outermost record on, separated by dots. A leading dot is
    /// ignored.
    pub entity_path: Text<'a>,
    /// Whether the path names a record (`sr_record`) or a field (`sr_field`).
    #[cfg_attr(feature = "schemars", schemars(extend("enum" = ["sr_record", "sr_field"])))]
    pub entity_type: Text<'a>,
}

impl<'a> From<&'a model::Reference> for SchemaReference<'a> {
    fn from(model::Reference { name, subject, version }: &'a model::Reference) -> Self {
        Self { name: name.into(), subject: subject.into(), version: *version }
    }
}

impl From<SchemaReference<'_>> for model::Reference {
    fn from(SchemaReference { name, subject, version }: SchemaReference<'_>) -> Self {
        Self { name: name.into_owned(), subject: subject.into_owned(), version }
    }
}

impl<'a> From<&'a model::Metadata> for Metadata<'a> {
    fn from(metadata: &'a model::Metadata) -> Self {
        Self {
            tags: metadata.tags.iter().map(|(path, tags)| (path.as_str(), names(tags))).collect(),
            properties: texts(&metadata.properties),
            sensitive: names(&metadata.sensitive),
        }
    }
}

impl From<Metadata<'_>> for model::Metadata {
    fn from(metadata: Metadata<'_>) -> Self {
        let name = |text: Text<'_>| JavaString::from(text.into_owned());
        let set = |names: Vec<Text<'_>>| names.into_iter().map(name).collect();
        Self {
            tags: metadata.tags.0.into_iter().map(|(path, tags)| (name(path), set(tags))).collect(),
            properties: metadata.properties.0.into_iter().map(|(key, text)| (name(key), text.into_owned())).collect(),
            sensitive: set(metadata.sensitive),
        }
    }
}

impl<'a> From<&'a model::RuleSet> for RuleSet<'a> {
    fn from(set: &'a model::RuleSet) -> Self {
        let rules = |rules: &'a [model::Rule]| rules.iter().map(Rule::from).collect();
        Self {
            migration_rules: rules(&set.migration_rules),
            domain_rules: rules(&set.domain_rules),
            encoding_rules: rules(&set.encoding_rules),
            enable_at: set.enable_at.map(|place| place.name().into()),
        }
    }
}

impl<'a> From<&'a model::Rule> for Rule<'a> {
    fn from(rule: &'a model::Rule) -> Self {
        let text = |value: &'a Option<String>| value.as_deref().filter(|text| !text.is_empty()).map(Text::from);
        Self {
            name: text(&rule.name),
            doc: text(&rule.doc),
            kind: Some(rule.kind.name().into()),
            mode: Some(rule.mode.name().into()),
            rule_type: text(&rule.rule_type),
            tags: rule.tags.as_ref().map(names).unwrap_or_default(),
            params: rule.params.as_ref().map(texts).unwrap_or_default(),
            expr: text(&rule.expr),
            on_success: text(&rule.on_success),
            on_failure: text(&rule.on_failure),
            disabled: rule.disabled,
        }
    }
}

fn names(set: &BTreeSet<JavaString>) -> Vec<Text<'_>> {
    set.iter().map(|name| name.as_str().into()).collect()
}

fn texts(map: &BTreeMap<JavaString, String>) -> Entries<'_, Text<'_>> {
    map.iter().map(|(key, text)| (key.as_str(), text.into())).collect()
}
